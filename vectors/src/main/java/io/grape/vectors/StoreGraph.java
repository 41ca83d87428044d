package io.grape.vectors;

import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.unindexed.UnindexedCodes;

/**
 * The index structures of a store.
 *
 * @param graph graph over the indexed rows
 * @param unindexedCodes quantized codes of the unindexed rows
 */
record StoreGraph(VectorGraph graph, UnindexedCodes unindexedCodes) {}
