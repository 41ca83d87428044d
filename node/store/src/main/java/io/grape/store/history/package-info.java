/**
 * Lets a replica read its collections as they were at an earlier time; see docs/design/durability.md#history. History is local to the
 * replica and is not replicated state, so it may be discarded at any time. Start reading at {@link io.grape.store.history.ReplicaHistory}.
 *
 * <p>The apply thread writes the {@link io.grape.store.history.Timeline}, checkpoint threads save it, the thread of the
 * {@link io.grape.store.history.HistoryKeeper} changes the archives, and query workers read both.
 */
@NullMarked
package io.grape.store.history;

import org.jspecify.annotations.NullMarked;
