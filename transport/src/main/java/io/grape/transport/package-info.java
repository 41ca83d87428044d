/**
 * Aeron messaging between nodes and clients, over separate ingress, egress, Raft and bulk streams.
 *
 * <p>Adapters receive messages and are polled by a single agent thread. Publishers send messages and report the
 * outcome of each offer. Message contents are opaque to this package. Start reading at
 * {@link io.grape.transport.NodeTransport}.
 */
@NullMarked
package io.grape.transport;

import org.jspecify.annotations.NullMarked;
