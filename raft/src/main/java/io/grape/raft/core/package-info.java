/**
 * The Raft protocol as a deterministic state machine. Start reading at {@link io.grape.raft.core.RaftGroup}, which
 * represents one replica of one group.
 *
 * <p>Inputs are messages, ticks, proposals, reads and durability notifications. Outputs are staged log writes and a
 * {@link io.grape.raft.core.RaftOutput}. All calls come from the pipeline's consensus thread. The core uses no
 * threads, clocks, files or sockets; the time and the random seed are injected, so runs are reproducible.
 *
 * <p>"Paper" refers to Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended
 * version), and "thesis" to Ongaro, "Consensus: Bridging Theory and Practice".
 */
@NullMarked
package io.grape.raft.core;

import org.jspecify.annotations.NullMarked;
