package io.grape.client.internal.coordinator;

import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transport for tests that has no shard keys, recorded models, snapshots or heap limit. */
interface UnkeyedTransport extends StageTransport {
    @Override
    default @Nullable VectorColumn findVector(String name) {
        return null;
    }

    @Override
    default boolean hasShardKeys() {
        return false;
    }

    @Override
    default boolean needsOneSnapshot(Stage stage) {
        return false;
    }

    @Override
    default boolean isUnchanged(Stage stage) {
        return false;
    }

    @Override
    default void onRetained(List<StageHit> hits) {}

    @Override
    default void onAllocated(long bytes) {}
}
