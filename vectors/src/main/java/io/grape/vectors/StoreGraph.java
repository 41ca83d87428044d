package io.grape.vectors;

import io.grape.vectors.graph.VectorGraph;

/**
 * The index structures of a dense column.
 *
 * @param graph graph over the indexed rows
 * @param rows the vectors of the column
 * @param copies finds the rows with equal vectors
 */
record StoreGraph(VectorGraph graph, StoreRows rows, CopyIndex copies) {}
