package io.grape.durability.checkpoint;

import io.grape.store.storage.CollectionStore;
import java.nio.file.Path;

/** Opens checkpointed stores. Thread-safe. */
@FunctionalInterface
public interface StoreOpener {
    /** Opens the store in a directory, in the state that the section describes. */
    CollectionStore open(Path directory, StoreSection section);
}
