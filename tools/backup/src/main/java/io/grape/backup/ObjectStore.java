package io.grape.backup;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The storage under a {@link BackupRepository}. A key has the form {@code folder/name}. Thread-safe. Failures are
 * reported as a {@code GrapeException} with {@code IO_FAILURE}.
 */
interface ObjectStore extends AutoCloseable {
    /** Writes an object atomically and durably. */
    void put(String key, byte[] content);

    /** Returns an object, or null if it does not exist. */
    byte @Nullable [] get(String key);

    /** Returns the size in bytes of each object in a folder, by key. Reflects all completed writes and deletions. */
    Map<String, Long> list(String folder);

    /** Like {@link #list}, without the objects that are archived and cannot be read at once. */
    default Map<String, Long> listReadable(String folder) {
        return list(folder);
    }

    /** Durably deletes an object, if it exists. */
    void delete(String key);

    /** Returns whether the storage itself detects and repairs the decay of stored objects. */
    default boolean protectsContent() {
        return false;
    }

    @Override
    default void close() {}

    /** Closes an existing folder to other local users, if the store has such permissions. */
    default void restrict(String folder) {}
}
