package io.grape.gateway.core;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests and connects them to the cluster. Thread-safe.
 *
 * <p>The gateway has no credentials of its own. Callers with the same role share one client, which is opened on first
 * use with that caller's key and replaced if the key is revoked. The nodes therefore enforce the role as well.
 */
public final class Backend implements AutoCloseable {
    /** The release of Qdrant whose API is served. Clients compare it with their own version. */
    public static final String QDRANT_VERSION = "1.19.0";

    /** The product name in the handshake. */
    public static final String TITLE = "grape - vector search engine";

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_IN_FLIGHT = 256;

    private record Connection(String key, Operations operations) {}

    private final Host host;
    private final Admission admission;
    private final Map<Role, Connection> connections = new ConcurrentHashMap<>();
    private boolean isClosed;

    /** Creates a backend without connecting. */
    public Backend(Host host, GatewaySettings.Limits limits) {
        this.host = host;
        this.admission = new Admission(limits);
    }

    /** Returns the node that runs the gateway. */
    public Host host() {
        return host;
    }

    /** Returns the limit on executing requests, which both protocols share. */
    public Admission admission() {
        return admission;
    }

    /** Returns whether requests need an API key. */
    public boolean requiresKeys() {
        return host.authenticate("") == null;
    }

    /** Returns the key in the {@code api-key} or {@code authorization} header, or an empty string. */
    public static String key(@Nullable String apiKey, @Nullable String authorization) {
        String scheme = "Bearer ";
        if (apiKey != null) {
            return apiKey.strip();
        }
        return authorization != null && authorization.regionMatches(true, 0, scheme, 0, scheme.length())
                ? authorization.substring(scheme.length()).strip()
                : "";
    }

    /**
     * Checks a key without blocking, and returns its role.
     *
     * @throws ApiException with 401 if the key is invalid, or 403 if its role is below the required one
     */
    public Role authorize(String key, Role required) {
        Role role = host.authenticate(key);
        if (role == null) {
            throw new ApiException(
                    401,
                    key.isEmpty() ? "Must provide an API key or an Authorization bearer token" : "Invalid API key");
        }
        if (role.compareTo(required) < 0) {
            throw new ApiException(
                    403, "Forbidden: the API key has the role " + role + ", but the operation requires " + required);
        }
        return role;
    }

    /**
     * Returns the operations for one request by the holder of a key. Blocks while connecting.
     *
     * @throws ApiException with 401 if the key is invalid, or 503 while the node is starting or stopping
     */
    public Operations operations(String key) {
        Role role = authorize(key, Role.READ);
        Connection connection = connections.get(role);
        return connection != null && isUsable(connection, role) ? connection.operations() : connect(key, role);
    }

    private boolean isUsable(Connection connection, Role role) {
        return !connection.operations().client().isClosed() && host.authenticate(connection.key()) == role;
    }

    private synchronized Operations connect(String key, Role role) {
        ClientConfig.Builder config = isClosed ? null : host.clientConfig();
        if (config == null) {
            throw ApiException.unavailable("the node is starting or stopping; retry, or use another node");
        }
        Connection old = connections.get(role);
        if (old != null) {
            if (isUsable(old, role)) {
                return old.operations();
            }
            connections.remove(role);
            old.operations().client().close();
        }
        String credentials = requiresKeys() ? key : "";
        config.credentials(credentials.getBytes(StandardCharsets.US_ASCII))
                .requestTimeout(REQUEST_TIMEOUT)
                .maxInFlight(Math.min(MAX_IN_FLIGHT, ClientConfig.MAX_IN_FLIGHT_LIMIT));
        try {
            Operations operations = new Operations(GrapeClient.connect(config.build()));
            connections.put(role, new Connection(credentials, operations));
            return operations;
        } catch (GrapeException ex) {
            throw ApiException.unavailable("the gateway cannot connect to its node: " + ex.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        connections
                .values()
                .forEach(connection -> connection.operations().client().close());
        connections.clear();
    }
}
