/**
 * Reads checkpoints before a replica runs: {@link CheckpointRecovery} at startup, and {@link StoredCheckpoints} for the
 * inspection and salvage of a stopped node.
 */
@NullMarked
package io.grape.durability.recovery;

import org.jspecify.annotations.NullMarked;
