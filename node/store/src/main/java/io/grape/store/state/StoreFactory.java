package io.grape.store.state;

import io.grape.codecs.sbe.Metric;

/** Creates the store of a new collection. Called on the apply thread, so it must be fast. */
@FunctionalInterface
public interface StoreFactory {
    /** Creates an empty store. */
    CollectionStore create(int collectionId, int dimension, Metric metric);
}
