/**
 * The replicated state machine: collections, writes, queries and checkpoints.
 *
 * <p>The apply thread is the only writer of a group's state. The query thread reads from snapshots, and background
 * threads write checkpoints and build indexes. This module does no network I/O.
 *
 * <ul>
 *   <li>A write passes {@code admission}, then the log, {@code state}, {@code deduplication} and {@code apply}. Start
 *       with {@link io.grape.store.apply.DataStateMachine}.
 *   <li>A read passes {@code query}, which calls the query engine. Start with {@link io.grape.store.query.QueryPool}.
 *   <li>The files are maintained by {@code checkpoint}, {@code snapshot}, {@code compaction} and {@code recovery}.
 *       Start with {@link io.grape.store.replica.GroupCheckpoints}.
 * </ul>
 */
@NullMarked
package io.grape.store;

import org.jspecify.annotations.NullMarked;
