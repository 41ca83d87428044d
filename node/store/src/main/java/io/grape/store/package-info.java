/**
 * The replicated state machine: collections, writes, queries and checkpoints.
 *
 * <p>The apply thread is the only writer of a group's state. The query thread reads from snapshots, and background
 * threads write checkpoints and build indexes. This module does no network I/O.
 *
 * <p>Start with {@link io.grape.store.state.StateMachine} for writes, {@link io.grape.store.query.QueryPool} for
 * reads and {@link io.grape.store.replica.GroupCheckpoints} for recovery.
 */
@NullMarked
package io.grape.store;

import org.jspecify.annotations.NullMarked;
