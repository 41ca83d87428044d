package io.grape.client.internal.coordinator;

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

    /** Runs one stage, and returns each group's result. */
    default <R extends StageResult> List<R> send(Stage stage, Class<R> type) {
        return send(List.of(stage)).values().stream()
                .map(results -> type.cast(results.getFirst()))
                .toList();
    }

    /** Returns the transport for a collection name or alias, which is this one if it names the same collection. */
    StageTransport to(String collection);

    /** Returns the latest definition of a named vector, or null if there is none. The first call takes a round trip. */
    @Nullable
    VectorColumn findVector(String name);

    /** Returns whether the collection has custom sharding. */
    boolean hasShardKeys();

    /** Returns whether a stage reads one shard key or the only data group, and so must see atomic writes whole. */
    boolean needsOneSnapshot(Stage stage);

    /** Returns true only if the group of a stage has committed nothing since its first reply. May take a round trip. */
    boolean isUnchanged(Stage stage);

    /** Throws {@code TIMED_OUT} if the call has expired or has been cancelled. */
    void checkDeadline();

    /** Reports hits that the call keeps, before their payloads are parsed. May throw to end the call. */
    void onRetained(List<StageHit> hits);

    /** Reports the estimated heap of anything else that the call keeps. May throw to end the call. */
    void onAllocated(long bytes);
}
