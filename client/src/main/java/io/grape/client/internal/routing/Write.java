package io.grape.client.internal.routing;

import io.grape.model.update.Update;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents of a write of any size, which a {@link WriteCall} sends. */
@FunctionalInterface
public interface Write {
    /**
     * One message, which its group applies atomically.
     *
     * @param request the encoded message, addressed to its group
     * @param shards the shards that it concerns
     * @param contents its share of the write, to be divided again if the shards migrate
     */
    record Part(ClientRequest request, BitSet shards, Write contents) {}

    /** Divides and encodes the write. Returns each group's parts in the order in which they must be applied. */
    List<Part> split(Splitter splitter);

    /** Returns whether a part must wait for the previous part of its group, because they may share a point. */
    default boolean isOrdered() {
        return true;
    }

    /** Returns the operations to report in an {@link io.grape.client.collection.UpdateException}. */
    default List<Update> operations() {
        return List.of();
    }

    /** Returns the write that creates the shard keys under which this one inserts points, or null if there are none. */
    default @Nullable Write keyCreation() {
        return null;
    }
}
