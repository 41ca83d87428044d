package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Principal;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * An admin API key that the operator chose and passed in the environment. It is not a configuration key, so that it is
 * never parsed as YAML, printed, saved or sent to a joining node. Immutable.
 */
public final class ServerKey {
    /** The environment variable that holds the key. */
    public static final String VARIABLE = "GRAPE_SERVER_API_KEY";

    /** No key in a key file can have this name. */
    private static final Principal PRINCIPAL = new Principal("(server)", Role.ADMIN);

    private final byte[] secret;

    private ServerKey(byte[] secret) {
        this.secret = secret;
    }

    /**
     * Returns the key in an environment, without surrounding white space, or null if the variable is not set.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the key is empty, or clients could not send it
     */
    public static @Nullable ServerKey from(Map<String, String> environment) {
        String value = environment.get(VARIABLE);
        if (value == null) {
            return null;
        }
        String key = value.strip();
        if (key.isEmpty()) {
            throw invalid("is empty; set it to a key, or unset it");
        }
        if (key.length() > Authenticator.MAX_CREDENTIALS_LENGTH) {
            throw invalid("has " + key.length() + " characters, but the limit is "
                    + Authenticator.MAX_CREDENTIALS_LENGTH + "; choose a shorter key");
        }
        if (!key.matches("\\p{Print}+")) {
            throw invalid("has a character that gRPC headers cannot carry; use only printable ASCII");
        }
        return new ServerKey(key.getBytes(StandardCharsets.US_ASCII));
    }

    private static GrapeException invalid(String problem) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, VARIABLE + " " + problem);
    }

    /** Returns the credentials that a client presents for the key in an environment; empty if there is no key. */
    public static byte[] credentials(Map<String, String> environment) {
        return environment.getOrDefault(VARIABLE, "").strip().getBytes(StandardCharsets.UTF_8);
    }

    /** Compares in a time that depends only on the length of the credentials. */
    private boolean matches(byte[] credentials) {
        return MessageDigest.isEqual(credentials, secret);
    }

    /** Returns an authenticator that accepts this key and those of {@code others}, which it closes when it is closed. */
    public Authenticator authenticator(@Nullable Authenticator others) {
        return new Authenticator() {
            @Override
            public @Nullable Principal authenticate(byte[] credentials) {
                Principal other = others == null ? null : others.authenticate(credentials);
                return matches(credentials) ? PRINCIPAL : other;
            }

            @Override
            public boolean isValid(Principal principal) {
                return principal.equals(PRINCIPAL) || (others != null && others.isValid(principal));
            }

            @Override
            public long generation() {
                return others == null ? 0 : others.generation();
            }

            @Override
            public void close() {
                CloseHelper.close(others);
            }
        };
    }

    @Override
    public String toString() {
        return "(redacted)";
    }
}
