package io.grape.store.storage;

import io.grape.vectors.model.Column;
import java.util.List;

/** Creates the store of a new collection. Called on the apply thread, so it must be fast. */
@FunctionalInterface
public interface StoreFactory {
    /** Creates an empty store with the given vector columns. */
    CollectionStore create(int collectionId, List<Column> columns);
}
