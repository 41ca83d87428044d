package io.grape.vectors;

import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.unindexed.UnindexedCodes;

/**
 * The index structures of a dense column.
 *
 * @param graph graph over the indexed rows
 * @param unindexedCodes quantized codes of the unindexed rows
 * @param rows the vectors of the column
 * @param copies finds the rows with equal vectors
 */
record StoreGraph(VectorGraph graph, UnindexedCodes unindexedCodes, StoreRows rows, CopyIndex copies) {}
