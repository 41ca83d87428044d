/**
 * Checkpoints of a group's state. They are written while the node runs, memory-mapped at startup, and streamed to
 * lagging followers as snapshots. Start with {@link GroupCheckpoints}.
 *
 * <p>{@link CheckpointRecovery} runs first, at startup. {@link CheckpointAgent} captures the state on the apply
 * thread. {@link Checkpointer} syncs the stores and writes the manifest in the background. {@link GroupSnapshots}
 * serves the Raft core on the pipeline thread. This package does not depend on the transport.
 */
@NullMarked
package io.grape.store.checkpoint;

import org.jspecify.annotations.NullMarked;
