package io.grape.store.state;

import io.grape.codecs.sbe.Metric;

/**
 * The definition of a collection.
 *
 * @param id collection id, never reused even after a drop
 * @param name name, unique among existing collections
 * @param dimension vector dimension
 * @param metric distance metric
 */
public record CollectionSchema(int id, String name, int dimension, Metric metric) {
    /** Returns a collection with this schema and the given store. */
    Collection withStore(CollectionStore store) {
        return new Collection(id, name, dimension, metric, store);
    }

    /** Returns the schema of a collection. */
    static CollectionSchema of(Collection collection) {
        return new CollectionSchema(collection.id(), collection.name(), collection.dimension(), collection.metric());
    }
}
