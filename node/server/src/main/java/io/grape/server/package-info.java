/**
 * A node's network interfaces: client sessions, request dispatch, authorization, peer connections and metrics.
 *
 * <p>The pipeline thread receives client requests and peer messages. The thread that completes a request sends its
 * response. HTTP requests run on separate threads.
 *
 * <p>Start with {@link io.grape.server.ingress.InboundAgent} for inbound traffic and {@link io.grape.server.PeerLink}
 * for messages to other nodes.
 */
@NullMarked
package io.grape.server;

import org.jspecify.annotations.NullMarked;
