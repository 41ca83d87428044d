package io.grape.vectors;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.unindexed.TailCodes;

/**
 * What a store's searches have beside its rows.
 *
 * @param graph of the rows that are linked
 * @param tail codes of those that are not
 */
record StoreGraph(VectorGraph graph, TailCodes tail) {
    /** Throws if a store of a shape cannot have such a graph, or has one. */
    static void requireFitting(VectorShape shape, GraphConfig config, boolean hasOne) {
        if (hasOne || config.dimension() != shape.dimension()) {
            throw new IllegalStateException("one graph a store, of the store's dimension");
        }
    }

    /** Opens the graph of a directory, or begins one; see {@link VectorGraph#open}. */
    static StoreGraph open(PointStoreConfig store, GraphConfig config, StoreRows rows, DiskBudget budget) {
        VectorGraph graph = VectorGraph.open(store.directory(), config, rows, budget);
        return new StoreGraph(graph, new TailCodes(graph, rows));
    }
}
