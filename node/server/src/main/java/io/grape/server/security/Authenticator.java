package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.common.security.Principal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients by their credentials. Called on the ingress thread, so it must not block. The set of valid
 * credentials may be updated by other threads.
 */
public interface Authenticator extends AutoCloseable {
    /** Maximum length of credentials in bytes; longer ones are rejected. A token of this length names about 200 collections. */
    int MAX_CREDENTIALS_LENGTH = 16 << 10;

    /** Disables authentication: every client has the admin role. */
    Authenticator NONE = new Authenticator() {
        @Override
        public Principal authenticate(byte[] credentials) {
            return Principal.ANONYMOUS;
        }

        @Override
        public boolean isValid(Principal principal) {
            return true;
        }

        @Override
        public long generation() {
            return 0;
        }
    };

    /** Returns the principal for the credentials, or null if they are invalid. Both cases must take the same time. */
    @Nullable
    Principal authenticate(byte[] credentials);

    /** Returns why a token is rejected, without quoting it. Empty for anything else. Thread-safe. */
    default Optional<GrapeException> explainRejection(byte[] credentials) {
        return Optional.empty();
    }

    /** Returns the secrets that may sign tokens. Thread-safe. */
    default List<SigningSecret> signingSecrets() {
        return List.of();
    }

    /** Returns whether a previously authenticated principal is still valid with the same permissions. */
    boolean isValid(Principal principal);

    /** Returns a counter that changes whenever the results of {@link #isValid} may have changed, except by expiry. */
    long generation();

    /** Returns a digest of the loaded key file that ignores its order and layout, or 0 if there is none. Thread-safe. */
    default long keysDigest() {
        return 0;
    }

    /** Returns why the credentials in effect are outdated, if they are. Thread-safe. */
    default Optional<String> reloadFailure() {
        return Optional.empty();
    }

    /** Stops updating the credentials. */
    @Override
    default void close() {}
}
