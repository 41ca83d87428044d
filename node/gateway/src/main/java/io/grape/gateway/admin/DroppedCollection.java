package io.grape.gateway.admin;

import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.CollectionDefinition;
import java.util.Objects;

/** A collection that can be brought back. The times are in the format of RFC 3339. */
record DroppedCollection(String name, long points, long bytes, String droppedAt, String keptUntil) {
    static DroppedCollection of(CollectionInfo info) {
        CollectionDefinition.Drop drop =
                Objects.requireNonNull(info.definition().drop());
        return new DroppedCollection(
                info.name(),
                info.points(),
                info.bytes(),
                drop.time().toString(),
                drop.keptUntil().toString());
    }
}
