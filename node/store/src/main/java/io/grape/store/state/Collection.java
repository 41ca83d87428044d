package io.grape.store.state;

import io.grape.codecs.sbe.Metric;
import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.model.Column;

/**
 * A collection's definition and the store that holds this replica's points.
 *
 * @param id collection id, never reused even after a drop
 * @param name name, unique among existing collections
 * @param dimension vector dimension
 * @param metric distance metric
 * @param store the local store
 * @param defaultColumn the column of the unnamed vector
 */
public record Collection(
        int id, String name, int dimension, Metric metric, CollectionStore store, Column defaultColumn) {
    /** Creates a collection with one dense vector. */
    public Collection(int id, String name, int dimension, Metric metric, CollectionStore store) {
        this(id, name, dimension, metric, store, Column.dense(0, dimension, WireConversions.metric(metric)));
    }

    /** Returns the committed schema. */
    public CollectionSchema schema() {
        return CollectionSchema.of(dimension, metric);
    }

    /** Returns a copy with the given name. */
    Collection withName(String newName) {
        return new Collection(id, newName, dimension, metric, store);
    }
}
