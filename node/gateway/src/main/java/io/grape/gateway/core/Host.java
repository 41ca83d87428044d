package io.grape.gateway.core;

import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.shards.health.ShardView;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The node that runs a gateway. Implementations are thread-safe, and are called while the node is still starting. */
public interface Host {
    /**
     * A response that the node renders.
     *
     * @param status HTTP status code
     * @param contentType media type of the body
     * @param body the text
     */
    record Page(int status, String contentType, String body) {}

    /** Returns Grape's version. */
    String version();

    /** Returns the id of the node. */
    int nodeId();

    /** Returns the UDP endpoint of each member by node id, or nothing while the node is starting. */
    Map<Integer, String> memberEndpoints();

    /** Returns the node's view of the shards, or null while it is starting. */
    @Nullable
    ShardView shards();

    /**
     * Returns the holder of an API key or token, or null if the key is invalid.
     *
     * @param key the key, or an empty string for none; a node without authentication accepts any value
     */
    @Nullable
    Principal authenticate(String key);

    /** Returns why a token is rejected, without quoting it. Empty for anything else. */
    Optional<GrapeException> explainRejection(String key);

    /**
     * Audits a request that the gateway denied, and that therefore reaches no node.
     *
     * @param request the HTTP method and path, or the gRPC method
     */
    void onDenied(Principal caller, String request, ErrorCode reason);

    /** Audits an operation on the snapshot directory that has succeeded. */
    void onSnapshotOperation(Principal caller, String action, String target);

    /** Returns the directory for collection snapshots, which need not exist. */
    Path snapshotDirectory();

    /** Returns the bundled file of word vectors that the console loads, which need not exist. */
    Path sampleFile();

    /** Returns the free disk space below which the node rejects writes. */
    long minFreeBytes();

    /** Counts a finished request. Only {@code collection}, which may be empty, is chosen by the client. */
    void onRequest(String protocol, String route, String status, String collection, long durationNs);

    /** Counts a read that the gateway rejected because of overload. */
    void onShed();

    /** Returns the settings that connect a client to the node, or null while the node is starting. */
    ClientConfig.@Nullable Builder clientConfig();

    /**
     * Renders a probe, the metrics or a status page.
     *
     * @param path for example {@code /readyz}
     * @param query the query string, or an empty string
     */
    Page page(String path, String query);

    /** Returns whether the readiness probe succeeds. */
    default boolean isReady() {
        return page("/readyz", "").status() == 200;
    }
}
