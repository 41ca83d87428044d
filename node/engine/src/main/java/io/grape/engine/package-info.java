/**
 * The query engine: evaluates filters, queries and updates on the rows of one store.
 *
 * <p>This module does not depend on Raft, and has no notion of replicas or sessions. Query workers call it with a read
 * snapshot, the apply thread calls {@code update}, and the indexing threads maintain the payload indexes.
 *
 * <ul>
 *   <li>{@code filter} tests one point against a filter. Start with {@link io.grape.engine.filter.CompiledFilter}.
 *   <li>{@code text} splits text into tokens.
 *   <li>{@code index} finds the rows that match a filter. Start with {@link io.grape.engine.index.StoreIndex}.
 *   <li>{@code stage} ranks, groups, counts and fetches points.
 *   <li>{@code update} computes the row that results from an update.
 *   <li>{@code trace} records what a request cost.
 * </ul>
 */
@NullMarked
package io.grape.engine;

import org.jspecify.annotations.NullMarked;
