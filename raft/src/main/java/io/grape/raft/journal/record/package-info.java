/**
 * The journal's binary format: records, and the frames that make a batch of records atomic. Start reading at
 * {@link io.grape.raft.journal.record.RecordDescriptor}.
 *
 * <p>Used on the pipeline thread for writing, and by recovery and the inspector for reading. Works only with buffers,
 * offsets and salts, and does not depend on files or Raft logic.
 */
@NullMarked
package io.grape.raft.journal.record;

import org.jspecify.annotations.NullMarked;
