package io.grape.shards.migration.group;

/** Callback for points that changed while their shard was being exported. */
@FunctionalInterface
public interface ChangeConsumer {
    /** Called for a point that was upserted or deleted. Look the point up to determine which. */
    void changed(int collectionId, long idMost, long idLeast);
}
