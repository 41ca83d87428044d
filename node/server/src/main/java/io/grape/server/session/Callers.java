package io.grape.server.session;

import io.grape.codecs.Principal;
import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.platform.HotPath;
import io.grape.server.security.Authenticator;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the API key of each request on one shared session.
 *
 * <p>Each valid key has a <em>caller</em>: a {@link Session} object whose id replaces the session id of the key's
 * requests inside the node. Authorization, the audit log and the fair queuing of reads therefore tell keys apart as they
 * do sessions. A caller has no stream or timer, and is not polled. Its id is that of the shared session plus a number
 * that is never reused, so a request in progress cannot acquire the rights of another key.
 *
 * <p>Verifying a key that has been seen before takes one hash and two lookups, and does not allocate. Confined to the
 * ingress thread, except for {@link #find}.
 */
final class Callers {
    /** The number of low bits of an id that identify the caller. They are zero in the id of a shared session. */
    static final int NUMBER_BITS = 18;

    private static final int MAX_NUMBER = (1 << NUMBER_BITS) - 1;
    private static final int NO_CREDENTIALS = -1;

    private final Session shared;
    private final Authenticator authenticator;
    private final MessageDigest sha256 = newDigest();
    private final byte[] hashBytes = new byte[sha256.getDigestLength()];
    private final ByteBuffer hash = ByteBuffer.wrap(hashBytes);

    /** Indexed by hash, so that neither this map nor the duration of a lookup reveals a key. */
    private final Map<ByteBuffer, Session> byHash = new HashMap<>();

    /** Other threads learn a number only through a queue, which also publishes the element. */
    @SuppressWarnings("VolatileArrayField")
    private volatile @Nullable Session[] byNumber = new Session[16];

    private int lastNumber;
    private final byte[] credentials = new byte[Authenticator.MAX_CREDENTIALS_LENGTH];
    private int credentialsLength = NO_CREDENTIALS;
    private long credentialsCorrelationId;

    Callers(Session shared, Authenticator authenticator) {
        this.shared = shared;
        this.authenticator = authenticator;
    }

    /** Returns the id of the shared session to which a caller belongs. */
    @HotPath
    static long sessionIdOf(long callerId) {
        return callerId - numberOf(callerId);
    }

    private static int numberOf(long callerId) {
        return (int) (callerId & MAX_NUMBER);
    }

    /** Returns a caller, or null if its key has been revoked. Thread-safe. */
    @HotPath
    @Nullable
    Session find(long callerId) {
        @Nullable Session[] callers = byNumber;
        int number = numberOf(callerId);
        return number < callers.length ? callers[number] : null;
    }

    /** Keeps the key for the request that follows. */
    @HotPath
    void onCredentials(SessionCredentialsDecoder message) {
        credentialsCorrelationId = message.correlationId();
        credentialsLength = message.credentialsLength() > credentials.length
                ? NO_CREDENTIALS
                : message.getCredentials(credentials, 0, credentials.length);
    }

    /** Returns whether a key was sent for a request, and has not been used yet. */
    @HotPath
    boolean hasCredentials(long correlationId) {
        return credentialsLength != NO_CREDENTIALS && credentialsCorrelationId == correlationId;
    }

    /** Consumes the key that was sent last, and returns its caller, or null if it is invalid. */
    @HotPath
    @Nullable
    Session authenticate() {
        int length = credentialsLength;
        credentialsLength = NO_CREDENTIALS;
        computeHash(length);
        Session known = byHash.get(hash);
        return known == null || forgetIfRevoked(known) ? addIfValid(length) : known;
    }

    private @Nullable Session addIfValid(int length) {
        Principal principal = authenticator.authenticate(Arrays.copyOf(credentials, length));
        if (principal == null || isExhausted()) {
            return null;
        }
        if (++lastNumber == byNumber.length) {
            byNumber = Arrays.copyOf(byNumber, 2 * lastNumber);
        }
        Session caller = shared.newCaller(shared.id() + lastNumber, principal);
        byNumber[lastNumber] = caller;
        byHash.put(ByteBuffer.wrap(hashBytes.clone()), caller);
        return caller;
    }

    /** Returns whether all numbers have been used, so that the client needs a new session. */
    @HotPath
    boolean isExhausted() {
        return lastNumber == MAX_NUMBER;
    }

    /** Removes the callers of revoked keys, which stops their reads and replies, and returns whether any others remain. */
    boolean retainValid() {
        byHash.values().removeIf(this::forgetIfRevoked);
        return !byHash.isEmpty();
    }

    private boolean forgetIfRevoked(Session caller) {
        if (authenticator.isValid(Objects.requireNonNull(caller.principal()))) {
            return false;
        }
        byNumber[numberOf(caller.id())] = null;
        return true;
    }

    private void computeHash(int length) {
        try {
            sha256.update(credentials, 0, length);
            sha256.digest(hashBytes, 0, hashBytes.length);
        } catch (DigestException ex) {
            throw new AssertionError(ex);
        }
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("SHA-256 is not available", ex);
        }
    }
}
