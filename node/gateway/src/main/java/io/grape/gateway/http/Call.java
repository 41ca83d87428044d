package io.grape.gateway.http;

import io.grape.common.security.Principal;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.RequestBudget;
import io.grape.gateway.core.SnapshotOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.jetty.websocket.core.FrameHandler;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An authorized HTTP request, as a route sees it. Confined to the request's thread. */
public interface Call {
    /** Returns the path as the client sent it. */
    String rawPath();

    /** Returns the decoded path segment that matched {@code {name}}. */
    String path(String name);

    /** Returns a query parameter, or null if it is absent. */
    @Nullable
    String query(String name);

    /** Returns the names of the query parameters. */
    Set<String> queryNames();

    /** Returns the JSON body, or a missing node if there is none. */
    JsonNode body();

    /** Returns the holder of the request's key, without contacting the cluster. */
    Principal caller();

    /** Returns access to the cluster with the caller's key. */
    Operations operations();

    /** Like {@link Operations#snapshots}, but leaves the body unread, and takes no share of the request limits. */
    SnapshotOperations snapshots(String collection);

    /** Streams a field of a multipart body, to which the size limit does not apply. Excludes {@link #body}. */
    void receiveFile(String field, OutputStream out) throws IOException;

    /** Returns the request's share of the limits, once it has been admitted. */
    RequestBudget.Permit permit();

    /**
     * Turns the connection into a WebSocket. The route must return the result.
     *
     * @param handler called only if the request asks for a WebSocket; may throw to refuse it
     * @throws io.grape.gateway.core.ApiException with 426 if it does not
     */
    Reply upgrade(Supplier<FrameHandler> handler);

    /** Returns the time since the request arrived. */
    double elapsedSeconds();
}
