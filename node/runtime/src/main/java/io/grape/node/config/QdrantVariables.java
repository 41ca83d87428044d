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

    private QdrantVariables() {}

    /** Returns the configured port, or that of the variable if the configured one is automatic. */
    static int port(int configured, String variable, Map<String, String> environment) {
        String value = environment.get(variable);
        if (value == null || configured != HttpSettings.AUTOMATIC) {
            return configured;
        }
        String digits = value.strip();
        if (!digits.matches("[0-9]{1,5}") || Integer.parseInt(digits) > 65_535) {
            throw NodeConfig.invalid(variable + ": '" + value + "' is not a port between 0 and 65535");
        }
        return Integer.parseInt(digits);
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
            case HTTP_PORT ->
                value.equals(Integer.toString(http.port())) ? null : "http.port and http.enabled take precedence";
            case GRPC_PORT ->
                value.equals(Integer.toString(http.grpcPort()))
                        ? null
                        : "http.grpc-port and http.enabled take precedence";
            case "QDRANT__SERVICE__HOST" -> "set http.host";
            case "QDRANT__SERVICE__ENABLE_CORS" -> "set http.allowed-origins";
            case "QDRANT__SERVICE__ENABLE_TLS" ->
                "traffic is plain text unless tls.certificate, tls.key and tls.ca are set";
            case "QDRANT__STORAGE__STORAGE_PATH", "QDRANT__STORAGE__SNAPSHOTS_PATH" -> "set data.directory";
            default -> "'grape serve --print-config' lists Grape's settings";
        };
    }
}
