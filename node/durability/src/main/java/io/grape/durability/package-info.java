/**
 * Maintains the files of a replica, so that its state survives a restart and can be sent to another node.
 *
 * <p>The apply thread captures the state, and background threads write it. {@code checkpoint} saves it, {@code snapshot}
 * transfers it, {@code compaction} frees the space of deleted rows, and {@code recovery} loads it. Start with
 * {@link io.grape.durability.replica.GroupCheckpoints}.
 */
@NullMarked
package io.grape.durability;

import org.jspecify.annotations.NullMarked;
