package io.grape.server.session;

import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.server.security.Authenticator;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the API key of each request on one shared session.
 *
 * <p>Each valid key has a <em>caller</em>: a {@link Session} object whose id replaces the session id of the key's
 * requests inside the node. Authorization, the audit log and the fair queuing of reads therefore tell keys apart as they
 * do sessions. A caller has no stream or timer, and is not polled. Its id is that of the shared session plus a number
 * that recurs only after tens of millions of other keys, long after every request has ended. A request in progress therefore
 * cannot acquire the rights of another key.
 *
 * <p>Any number of tokens can be valid, so the least recently used callers are forgotten. The client repeats a request that
 * loses its caller, which then gets a new one.
 *
 * <p>Verifying a key that has been seen before takes one hash and two lookups, and does not allocate. Confined to the
 * ingress thread, except for {@link #find}.
 */
final class Callers {
    /** The number of low bits of an id that identify the caller. They are zero in the id of a shared session. */
    static final int NUMBER_BITS = 26;

    private static final int MAX_NUMBER = (1 << NUMBER_BITS) - 1;

    /** Limits the sum of the callers' weights: about 25,000 short tokens, or 500 of the longest. */
    private static final int MAX_WEIGHT = 8 << 20;

    /** A caller weighs this plus the length of its credentials, to which the heap for its scope is proportional. */
    private static final int BASE_WEIGHT = 128;

    private static final int NO_CREDENTIALS = -1;

    private record Entry(Session caller, int weight) {}

    private final Session shared;
    private final Authenticator authenticator;
    private final MessageDigest sha256 = newDigest();
    private final byte[] hashBytes = new byte[sha256.getDigestLength()];
    private final ByteBuffer hash = ByteBuffer.wrap(hashBytes);

    /** Indexed by hash, so that neither this map nor the duration of a lookup reveals a key. */
    private final SequencedMap<ByteBuffer, Entry> byHash = new LinkedHashMap<>(16, 0.75f, true);

    /** Indexed by the low bits of the number, and at most half full. Other threads learn a number only through a queue, which also publishes the element. */
    @SuppressWarnings("VolatileArrayField")
    private volatile @Nullable Session[] byNumber = new Session[16];

    private int lastNumber;
    private int weight;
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

    /** Returns a caller, or null if it has been revoked or forgotten. Thread-safe. */
    @HotPath
    @Nullable
    Session find(long callerId) {
        @Nullable Session[] callers = byNumber;
        Session caller = callers[numberOf(callerId) & (callers.length - 1)];
        return caller != null && caller.id == callerId ? caller : null;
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
        Entry known = byHash.get(hash);
        if (known != null && forgetIfRevoked(known)) {
            byHash.remove(hash);
            known = null;
        }
        return known == null ? addIfValid(length) : known.caller();
    }

    private @Nullable Session addIfValid(int length) {
        Principal principal = authenticator.authenticate(Arrays.copyOf(credentials, length));
        if (principal == null) {
            return null;
        }
        weight += BASE_WEIGHT + length;
        while (weight > MAX_WEIGHT) {
            forget(byHash.pollFirstEntry().getValue());
        }
        if (2 * byHash.size() >= byNumber.length) {
            grow();
        }
        do {
            lastNumber = lastNumber % MAX_NUMBER + 1;
        } while (byNumber[lastNumber & (byNumber.length - 1)] != null);
        Session caller = shared.newCaller(shared.id + lastNumber, principal);
        byNumber[lastNumber & (byNumber.length - 1)] = caller;
        byHash.put(ByteBuffer.wrap(hashBytes.clone()), new Entry(caller, BASE_WEIGHT + length));
        return caller;
    }

    private void grow() {
        @Nullable Session[] larger = new Session[2 * byNumber.length];
        for (Entry entry : byHash.values()) {
            larger[numberOf(entry.caller().id) & (larger.length - 1)] = entry.caller();
        }
        byNumber = larger;
    }

    /** Removes the callers of revoked keys, which stops their reads and replies, and returns whether any others remain. */
    boolean retainValid() {
        byHash.values().removeIf(this::forgetIfRevoked);
        return !byHash.isEmpty();
    }

    private boolean forgetIfRevoked(Entry entry) {
        if (authenticator.isValid(Objects.requireNonNull(entry.caller().principal()))) {
            return false;
        }
        forget(entry);
        return true;
    }

    private void forget(Entry entry) {
        byNumber[numberOf(entry.caller().id) & (byNumber.length - 1)] = null;
        weight -= entry.weight();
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
