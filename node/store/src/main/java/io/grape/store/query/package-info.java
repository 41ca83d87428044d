/**
 * Executes reads on the query thread, after the Raft pipeline has confirmed that the replica satisfies the requested
 * consistency level.
 *
 * <p>Handlers use an immutable catalog snapshot and store readers that never block the writer.
 */
@NullMarked
package io.grape.store.query;

import org.jspecify.annotations.NullMarked;
