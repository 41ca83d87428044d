/**
 * Journal segment files: preallocation, writing, mapping, syncing and recycling. Start reading at
 * {@link io.grape.raft.journal.segment.SegmentPool}.
 *
 * <p>The pipeline thread writes and rolls, the sync thread syncs, and a background thread preallocates. Any thread
 * may read at a position that was safely published to it. This package does not depend on the record format or Raft.
 */
@NullMarked
package io.grape.raft.journal.segment;

import org.jspecify.annotations.NullMarked;
