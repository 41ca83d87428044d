/**
 * The replicated state machine: collections, and the writes that change them.
 *
 * <p>The apply thread is the only writer of a group's state. Other threads read snapshots of it. This module does no network
 * I/O.
 *
 * <p>A write passes {@code admission}, then the log, {@code state}, {@code deduplication} and {@code apply}. Start with
 * {@link io.grape.store.apply.DataStateMachine}.
 */
@NullMarked
package io.grape.store;

import org.jspecify.annotations.NullMarked;
