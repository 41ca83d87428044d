/**
 * Sends checkpoints to other replicas, and receives theirs.
 *
 * <p>{@link GroupSnapshots} serves the Raft core on the pipeline thread, and {@link SnapshotWorker} does the file I/O.
 * This package does not depend on the transport.
 */
@NullMarked
package io.grape.durability.snapshot;

import org.jspecify.annotations.NullMarked;
