/**
 * Connects a replica's state machine and log to its recovery, checkpoints, snapshots and compaction. Start with {@link
 * GroupCheckpoints}, which says which thread runs each part.
 */
@NullMarked
package io.grape.durability.replica;

import org.jspecify.annotations.NullMarked;
