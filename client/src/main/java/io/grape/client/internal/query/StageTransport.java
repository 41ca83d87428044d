package io.grape.client.internal.query;

import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The coordinator's access to one collection, with the consistency level and the deadline of one call. */
public interface StageTransport {
    /** Runs stages on groups that together cover the shards they read, and returns each group's results by group id. */
    Map<Integer, List<StageResult>> send(List<Stage> stages);

    /** Returns the transport for a collection name or alias, which is this one if it names the same collection. */
    StageTransport to(String collection);

    /** Returns the latest definition of a named vector, or null if there is none. The first call takes a round trip. */
    default @Nullable VectorColumn findVector(String name) {
        return null;
    }

    /** Returns whether the collection has custom sharding. */
    default boolean hasShardKeys() {
        return false;
    }

    /** Returns whether a stage reads one shard key or the only data group, and so must see atomic writes whole. */
    default boolean needsOneSnapshot(Stage stage) {
        return false;
    }

    /** Returns true only if the group of a stage has committed nothing since its first reply. May take a round trip. */
    default boolean isUnchanged(Stage stage) {
        return false;
    }

    /** Throws {@code TIMED_OUT} if the call has expired or has been cancelled. */
    void checkDeadline();

    /** Reports hits that the call keeps, before their payloads are parsed. May throw to end the call. */
    default void onRetained(List<StageHit> hits) {}

    /** Reports the estimated heap of anything else that the call keeps. May throw to end the call. */
    default void onAllocated(long bytes) {}
}
