/**
 * Writes and verifies the checkpoints of a replica.
 *
 * <p>{@link CheckpointScheduler} captures the state on the apply thread. {@link Checkpointer} syncs the stores and
 * writes the {@link CheckpointManifest} in the background.
 */
@NullMarked
package io.grape.durability.checkpoint;

import org.jspecify.annotations.NullMarked;
