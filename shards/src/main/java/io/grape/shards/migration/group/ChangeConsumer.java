package io.grape.shards.migration.group;

/** Callback for points that changed while their shard was being exported. */
@FunctionalInterface
public interface ChangeConsumer {
    /** Called for a point that was upserted or deleted. Look the point up to determine which. */
    void onChange(int collectionId, long idHigh, long idLow);
}
