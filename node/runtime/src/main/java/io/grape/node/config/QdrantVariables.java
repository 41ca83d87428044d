package io.grape.node.config;

import io.grape.server.security.ServerKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The environment variables of a Qdrant deployment. Those for its ports and {@linkplain ServerKey keys} apply unless
 * Grape's own setting is given.
 */
public final class QdrantVariables {
    static final String HTTP_PORT = "QDRANT__SERVICE__HTTP_PORT";
    static final String GRPC_PORT = "QDRANT__SERVICE__GRPC_PORT";

    private static final String PREFIX = "QDRANT__";
    private static final String SERVICE_TLS = "QDRANT__SERVICE__ENABLE_TLS";
    private static final String PEER_TLS = "QDRANT__CLUSTER__P2P__ENABLE_TLS";
    private static final String STORAGE_PATH = "QDRANT__STORAGE__STORAGE_PATH";
    private static final String SNAPSHOTS_PATH = "QDRANT__STORAGE__SNAPSHOTS_PATH";

    private QdrantVariables() {}

    /** Returns the configured port, or that of the variable if the configured one is unset or automatic. */
    static @Nullable Object port(@Nullable Object configured, String variable, Map<String, String> environment) {
        String value = environment.get(variable);
        if (value == null || (configured != null && !configured.equals(HttpSettings.AUTOMATIC))) {
            return configured;
        }
        String digits = value.strip();
        if (!digits.matches("[0-9]{1,5}") || Integer.parseInt(digits) > 65_535) {
            throw NodeConfig.invalid(variable + ": '" + value + "' is not a port between 0 and 65535");
        }
        return Integer.parseInt(digits);
    }

    /** Rejects a configuration that would send plain text where a variable asks for TLS. */
    static void checkTls(OperationSettings settings, Map<String, String> environment) {
        environment.forEach((name, value) -> {
            boolean isService = name.equalsIgnoreCase(SERVICE_TLS);
            if (!(isService || name.equalsIgnoreCase(PEER_TLS)) || isOff(value)) {
                return;
            }
            if (settings.security().tls() == null
                    && !(isService && settings.security().httpTls() != null)) {
                throw NodeConfig.invalid(name + " asks for TLS, but none is configured;"
                        + " set tls.certificate, tls.key and tls.ca, or unset the variable");
            }
            if (isService && settings.http().plainText()) {
                throw NodeConfig.invalid(name + " asks for TLS, but http.plain-text is true; remove one of them");
            }
        });
    }

    private static boolean isOff(String value) {
        return value.strip().matches("(?i)(false|no|off|0)?");
    }

    /** Rejects the default data directory if a variable says that the persistent volume is elsewhere. */
    static void checkDefaultDirectory(Map<String, String> environment) {
        environment.forEach((name, value) -> {
            if ((name.equalsIgnoreCase(STORAGE_PATH) || name.equalsIgnoreCase(SNAPSHOTS_PATH)) && !value.isBlank()) {
                throw NodeConfig.invalid(
                        name + " is set, but Grape would store its data elsewhere;"
                                + " choose a directory with --data, data.directory or GRAPE_DATA_DIRECTORY, or unset the variable");
            }
        });
    }

    /** Returns a warning for each variable that has no effect on a configuration. No warning contains a value. */
    public static List<String> warnings(NodeConfig config, Map<String, String> environment) {
        List<String> warnings = new ArrayList<>();
        for (String name : new TreeSet<>(environment.keySet())) {
            String advice = name.toUpperCase(Locale.ROOT).startsWith(PREFIX)
                    ? adviceIfIgnored(name, config.operation().http(), environment)
                    : null;
            if (advice != null) {
                warnings.add(name + " is ignored; " + advice);
            }
        }
        return warnings;
    }

    private static @Nullable String adviceIfIgnored(String name, HttpSettings http, Map<String, String> environment) {
        String value = environment.getOrDefault(name, "").strip();
        return switch (name) {
            case ServerKey.QDRANT_READ_ONLY_VARIABLE -> null;
            case ServerKey.QDRANT_VARIABLE ->
                value.equals(environment.getOrDefault(ServerKey.VARIABLE, value).strip())
                        ? null
                        : ServerKey.VARIABLE + " takes precedence";
            case ServerKey.QDRANT_JWT_VARIABLE ->
                isOff(value) || ServerKey.signsTokens(environment)
                        ? null
                        : "it needs the value true and an admin key in the environment; for a key file, see 'grape keys secret'";
            case HTTP_PORT ->
                value.equals(Integer.toString(http.port())) ? null : "http.port and http.enabled take precedence";
            case GRPC_PORT ->
                value.equals(Integer.toString(http.grpcPort()))
                        ? null
                        : "http.grpc-port and http.enabled take precedence";
            case "QDRANT__SERVICE__HOST" -> "set http.host";
            case "QDRANT__SERVICE__ENABLE_CORS" -> "set http.allowed-origins";
            case SERVICE_TLS, PEER_TLS -> isOff(value) ? "tls.certificate, tls.key and tls.ca enable TLS" : null;
            case STORAGE_PATH, SNAPSHOTS_PATH -> "data.directory takes precedence";
            default -> "'grape serve --print-config' lists Grape's settings";
        };
    }
}
