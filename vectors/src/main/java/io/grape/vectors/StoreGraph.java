package io.grape.vectors;

import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.unindexed.TailCodes;

/**
 * What a store's searches have beside its rows.
 *
 * @param graph of the rows that are linked
 * @param tail codes of those that are not
 */
record StoreGraph(VectorGraph graph, TailCodes tail) {
}
