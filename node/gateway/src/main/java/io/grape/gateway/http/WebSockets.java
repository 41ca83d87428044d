package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import java.time.Duration;
import java.util.List;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.websocket.core.FrameHandler;
import org.eclipse.jetty.websocket.core.WebSocketComponents;
import org.eclipse.jetty.websocket.core.server.Handshaker;
import org.eclipse.jetty.websocket.core.server.WebSocketNegotiator;

/** The WebSocket handshake. Jetty's classes for it load with the first one, and not at startup. Thread-safe. */
final class WebSockets {
    private static final Handshaker HANDSHAKER = Handshaker.newInstance();
    private static final int BUFFER_BYTES = 32 << 10;

    private WebSockets() {}

    /** Throws with 426 unless a request asks for a WebSocket. */
    static void requireUpgrade(Request request) {
        if (!HANDSHAKER.isWebSocketUpgradeRequest(request)) {
            throw new ApiException(
                    426,
                    "Upgrade required: the request does not ask for a WebSocket; a proxy must use HTTP/1.1 and pass the headers Upgrade and Connection");
        }
    }

    /** Answers a request that has passed {@link #requireUpgrade}, and completes the callback. */
    static void accept(
            FrameHandler handler, Duration idleTimeout, Request request, Response response, Callback callback) {
        Server server = request.getConnectionMetaData().getConnector().getServer();
        var components =
                new WebSocketComponents(null, null, server.getByteBufferPool(), null, null, server.getThreadPool());
        WebSocketNegotiator negotiator = (_, upgrade, _) -> {
            // Compression would let a short message take much memory.
            upgrade.setExtensions(List.of());
            return handler;
        };
        boolean isAnswered = HANDSHAKER.upgradeRequest(negotiator, request, response, callback, components, config -> {
            config.setIdleTimeout(idleTimeout);
            config.setInputBufferSize(BUFFER_BYTES);
        });
        if (!isAnswered) {
            Response.writeError(request, response, callback, 400, "invalid WebSocket handshake");
        }
    }
}
