/**
 * Approximate search over rows that are not yet in the graph, which avoids a brute-force scan while indexing is
 * behind.
 *
 * <p>The builder thread maintains {@link UnindexedCodes}, and each searcher owns a {@link UnindexedScanner}. The
 * binary codes are held only in memory and are dropped once their rows are indexed. The 4-bit codes are written early
 * to the graph's own files.
 */
@NullMarked
package io.grape.vectors.unindexed;

import org.jspecify.annotations.NullMarked;
