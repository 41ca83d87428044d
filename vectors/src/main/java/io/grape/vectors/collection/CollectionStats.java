package io.grape.vectors.collection;

import io.grape.vectors.PointStoreStats;

/**
 * Approximate statistics of a collection.
 *
 * @param points statistics of the point store
 * @param index state of the graph index
 * @param indexedRows number of rows covered by the graph, including deleted rows
 * @param backlogRows number of rows waiting to be indexed; 0 unless a graph is being built
 * @param graphNodes number of nodes in the graph
 */
public record CollectionStats(
        PointStoreStats points, IndexState index, long indexedRows, long backlogRows, long graphNodes) {}
