package io.grape.client.internal.call;

import io.grape.client.collection.Consistency;
import io.grape.client.internal.session.RequestSlot;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.strict.SourceRequest;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a view of a collection applies to its reads.
 *
 * @param node the node that serves them, or {@link RequestSlot#ANY_NODE} to choose by the consistency level
 * @param heapListener receives the estimated bytes of each part of a read, or null
 * @param shardKeys the keys of the reads and writes that name none themselves, or null
 * @param source the request from which the reads and writes were translated
 */
public record ReadOptions(
        Consistency consistency,
        int node,
        @Nullable LongConsumer heapListener,
        @Nullable ShardKeySelector shardKeys,
        SourceRequest source) {
    public static final ReadOptions DEFAULT =
            new ReadOptions(Consistency.LINEARIZABLE, RequestSlot.ANY_NODE, null, null, SourceRequest.NONE);
}
