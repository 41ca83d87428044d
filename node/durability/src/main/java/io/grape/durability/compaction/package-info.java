/**
 * Reclaims the space of overwritten and deleted points. Start with {@link CompactionScheduler}, which runs on the apply
 * thread.
 */
@NullMarked
package io.grape.durability.compaction;

import org.jspecify.annotations.NullMarked;
