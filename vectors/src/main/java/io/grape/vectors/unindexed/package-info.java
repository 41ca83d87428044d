/**
 * Codes of the rows that are not linked yet, so that a search need not compare all of them while the builder is behind.
 *
 * <p>{@link io.grape.vectors.unindexed.TailCodes} belongs to the thread that builds; a {@link io.grape.vectors.unindexed.TailScan} to a search.
 * Derived from the rows, in memory only, and gone when the rows are linked. Knows no lists of edges; the finer codes that it has
 * written ahead are the graph's own.
 */
@NullMarked
package io.grape.vectors.unindexed;

import org.jspecify.annotations.NullMarked;
