/**
 * Heartbeat coalescing and node failure detection. The core adds heartbeats and responses to a batch, which the
 * pipeline sends as one frame per peer at the end of each duty cycle. Incoming frames are dispatched to their groups.
 *
 * <p>Called on the pipeline thread. Does not depend on logs, roles or {@link io.grape.raft.core.RaftGroup}.
 */
@NullMarked
package io.grape.raft.core.liveness;

import org.jspecify.annotations.NullMarked;
