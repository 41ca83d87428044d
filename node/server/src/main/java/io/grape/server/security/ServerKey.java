package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * The admin key, the read-only key, or both, that the operator passed in the environment. They are not configuration
 * keys, so that they are never parsed as YAML, printed, saved or sent to a joining node. Immutable.
 */
public final class ServerKey {
    /** The environment variable that holds the admin key. */
    public static final String VARIABLE = "GRAPE_SERVER_API_KEY";

    /** Qdrant's variable for the admin key, which applies unless {@link #VARIABLE} is set. */
    public static final String QDRANT_VARIABLE = "QDRANT__SERVICE__API_KEY";

    /** Qdrant's variable for a key with the read role. */
    public static final String QDRANT_READ_ONLY_VARIABLE = "QDRANT__SERVICE__READ_ONLY_API_KEY";

    /** Qdrant's variable that makes the admin key a secret for signing tokens. */
    public static final String QDRANT_JWT_VARIABLE = "QDRANT__SERVICE__JWT_RBAC";

    private static final int MAX_KEY_LENGTH = 1024;

    // No key in a key file can have these names.
    private static final Principal PRINCIPAL = new Principal("(server)", Role.ADMIN);
    private static final Principal READER = new Principal("(server-read-only)", Role.READ);

    // Each is empty if its variable is not set.
    private final byte[] adminSecret;
    private final byte[] readSecret;

    private final List<SigningSecret> signing;

    private ServerKey(byte[] adminSecret, byte[] readSecret, boolean signsTokens) {
        this.signing = signsTokens
                ? List.of(new SigningSecret(new String(adminSecret, StandardCharsets.US_ASCII)))
                : List.of();
        this.adminSecret = adminSecret;
        this.readSecret = readSecret;
    }

    /**
     * Returns the keys in an environment, without surrounding white space, or null if it has none.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a key is empty, or clients could not send it
     */
    public static @Nullable ServerKey from(Map<String, String> environment) {
        byte[] admin = secret(environment, adminVariable(environment));
        byte[] read = secret(environment, QDRANT_READ_ONLY_VARIABLE);
        return admin.length == 0 && read.length == 0 ? null : new ServerKey(admin, read, signsTokens(environment));
    }

    /** Returns whether an environment has an admin key, and lets it sign tokens. */
    public static boolean signsTokens(Map<String, String> environment) {
        return environment.containsKey(adminVariable(environment))
                && environment.getOrDefault(QDRANT_JWT_VARIABLE, "").strip().matches("(?i)true|yes|on|1");
    }

    private static String adminVariable(Map<String, String> environment) {
        return environment.containsKey(VARIABLE) ? VARIABLE : QDRANT_VARIABLE;
    }

    private static byte[] secret(Map<String, String> environment, String variable) {
        String value = environment.get(variable);
        if (value == null) {
            return new byte[0];
        }
        String key = value.strip();
        if (key.isEmpty()) {
            throw invalid(variable, "is empty; set it to a key, or unset it");
        }
        if (key.length() > MAX_KEY_LENGTH) {
            throw invalid(
                    variable,
                    "has " + key.length() + " characters, but the limit is " + MAX_KEY_LENGTH
                            + "; choose a shorter key");
        }
        if (!key.matches("\\p{Print}+")) {
            throw invalid(variable, "has a character that gRPC headers cannot carry; use only printable ASCII");
        }
        return key.getBytes(StandardCharsets.US_ASCII);
    }

    private static GrapeException invalid(String variable, String problem) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, variable + " " + problem);
    }

    /** Returns the credentials that a client presents for the strongest key in an environment, or none. */
    public static byte[] credentials(Map<String, String> environment) {
        String readOnly = environment.getOrDefault(QDRANT_READ_ONLY_VARIABLE, "");
        return environment
                .getOrDefault(adminVariable(environment), readOnly)
                .strip()
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Compares in a time that depends only on the length of the credentials. */
    private static boolean matches(byte[] credentials, byte[] secret) {
        return secret.length > 0 && MessageDigest.isEqual(credentials, secret);
    }

    /** Returns an authenticator that accepts these keys and those of {@code others}, which it closes when it is closed. */
    public Authenticator authenticator(@Nullable Authenticator others) {
        return new Authenticator() {
            @Override
            public @Nullable Principal authenticate(byte[] credentials) {
                Principal other = others == null ? null : others.authenticate(credentials);
                if (matches(credentials, adminSecret)) {
                    return PRINCIPAL;
                }
                return matches(credentials, readSecret) ? READER : other;
            }

            @Override
            public boolean isValid(Principal principal) {
                return principal.equals(PRINCIPAL)
                        || principal.equals(READER)
                        || (others != null && others.isValid(principal));
            }

            @Override
            public List<SigningSecret> signingSecrets() {
                List<SigningSecret> more = others == null ? List.of() : others.signingSecrets();
                return more.isEmpty()
                        ? signing
                        : Stream.concat(signing.stream(), more.stream()).toList();
            }

            @Override
            public long generation() {
                return others == null ? 0 : others.generation();
            }

            @Override
            public long keysDigest() {
                return others == null ? 0 : others.keysDigest();
            }

            @Override
            public Optional<String> reloadFailure() {
                return others == null ? Optional.empty() : others.reloadFailure();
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
