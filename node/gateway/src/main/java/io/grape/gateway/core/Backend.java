package io.grape.gateway.core;

import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests and connects them to the cluster. Thread-safe.
 *
 * <p>The gateway has no credentials of its own. It sends the caller's key with each request, so the nodes enforce the
 * role as well, and decide which collections the caller may access.
 */
public final class Backend implements AutoCloseable {
    /** The release of Qdrant whose API is served. Clients compare it with their own version. */
    public static final String QDRANT_VERSION = "1.21.0";

    /** Limits the headers of a request, in bytes: a token of the maximum length, and the usual 8 KiB for the others. */
    public static final int MAX_HEADER_BYTES = (16 + 8) << 10;

    /** The product name in the handshake. */
    public static final String TITLE = "grape - vector search engine";

    /** Keeps a snapshot from taking the node to the point where it rejects writes. */
    private static final long SNAPSHOT_HEADROOM_BYTES = 256L << 20;

    private final Host host;
    private final RequestBudget budget;
    private final ConnectionLimit connections;
    private final RequestLog requests;
    private final SharedClient client;
    private final SnapshotJobs snapshotJobs = new SnapshotJobs();
    private final ExecutorService grpcThreads = RequestExecutors.create(
            Thread.ofPlatform().name(RequestExecutors.THREAD_NAME).daemon().factory());
    private @Nullable SnapshotDirectory snapshotDirectory;

    /** Creates a backend without connecting. */
    public Backend(Host host, GatewaySettings.Limits limits) {
        this.host = host;
        this.client = new SharedClient(host, (caller, view) -> new Operations(this, caller, view));
        this.connections = new ConnectionLimit(limits.maxConnections());
        this.requests = new RequestLog(host);
        this.budget = new RequestBudget(limits, System::nanoTime, () -> host.onShed());
    }

    /** Returns the node that runs the gateway. */
    public Host host() {
        return host;
    }

    /** Returns the limit on executing requests, which both protocols share. */
    public RequestBudget budget() {
        return budget;
    }

    /** Returns the limit on connections, which both protocols share. */
    public ConnectionLimit connections() {
        return connections;
    }

    /** Returns the observer of requests, which both protocols share. */
    public RequestLog requests() {
        return requests;
    }

    /** Returns the threads that execute gRPC calls. */
    public Executor grpcThreads() {
        return grpcThreads;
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
     * Checks a key without contacting the cluster, and audits a denial.
     *
     * @param request the HTTP method and path, or the gRPC method
     * @throws ApiException with 401 if the key is invalid, or 403 if its role or scope is insufficient
     */
    public void authorize(String key, Access access, String request) {
        Role required = access.role();
        if (required == null) {
            return;
        }
        Principal caller = host.authenticate(key);
        if (caller == null) {
            host.onDenied(Principal.UNKNOWN, request, ErrorCode.AUTHENTICATION_FAILED);
            throw rejection(key);
        }
        if (caller.token() != null && caller.role().compareTo(Objects.requireNonNull(access.tokenRole())) < 0) {
            throw forbid(caller, request, caller.describeDenial(request));
        }
        if (caller.token() == null && caller.role().compareTo(required) < 0) {
            throw forbid(
                    caller,
                    request,
                    "the API key has the role " + caller.role() + ", but the operation requires " + required);
        }
        if (!access.allowsScopeOf(caller)) {
            throw forbid(caller, request, caller.describeDenial(request));
        }
    }

    /** Like Qdrant, answers 403 to a token that has expired or has the wrong signature. */
    private ApiException rejection(String key) {
        String otherwise =
                key.isEmpty() ? "Must provide an API key or an Authorization bearer token" : "Invalid API key";
        return host.explainRejection(key)
                .map(reason -> new ApiException(
                        reason.code() == ErrorCode.FORBIDDEN ? 403 : 401, String.valueOf(reason.getMessage())))
                .orElseGet(() -> new ApiException(401, otherwise));
    }

    ApiException forbid(Principal caller, String request, String reason) {
        host.onDenied(caller, request, ErrorCode.FORBIDDEN);
        return new ApiException(403, "Forbidden: " + reason);
    }

    /**
     * Returns access to the cluster for an authorized request, with the rights of its key. Blocks while connecting.
     *
     * @throws ApiException with 401 if the key has been revoked since, or 503 while the node is starting or stopping
     */
    public Operations operations(String key) {
        return client.view(caller(key), key);
    }

    /**
     * Returns the holder of the key of an authorized request.
     *
     * @throws ApiException with 401 if the key has been revoked since
     */
    public Principal caller(String key) {
        Principal caller = host.authenticate(key);
        if (caller == null) {
            throw rejection(key);
        }
        return caller;
    }

    SnapshotJobs snapshotJobs() {
        return snapshotJobs;
    }

    /** Opens the directory on first use, when the node has locked its data directory. */
    synchronized SnapshotDirectory snapshotDirectory() throws IOException {
        if (snapshotDirectory == null) {
            snapshotDirectory =
                    SnapshotDirectory.open(host.snapshotDirectory(), host.minFreeBytes() + SNAPSHOT_HEADROOM_BYTES);
        }
        return snapshotDirectory;
    }

    @Override
    public void close() {
        grpcThreads.shutdown();
        snapshotJobs.close();
        client.close();
    }
}
