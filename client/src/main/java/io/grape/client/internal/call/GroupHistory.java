package io.grape.client.internal.call;

import io.grape.client.collection.History;
import io.grape.client.collection.Position;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.HistoryReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionDefinition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One replica's history of a collection. Times are in seconds since the epoch.
 *
 * @param replica the node that answered, or {@code RequestSlot.LEADER}
 * @param marked a position at which the group's history is final up to {@code until}
 * @param isComplete whether no other replica can have an earlier time
 * @param shardsByTime the group's shards, by the first time at which it had them; empty if the replica keeps no history
 * @param definition that at the requested time, if the replica has it
 */
public record GroupHistory(
        int replica,
        Position marked,
        long until,
        boolean isComplete,
        NavigableMap<Long, BitSet> shardsByTime,
        List<History.Changes> changes,
        @Nullable CollectionDefinition definition) {

    /** Decodes a {@code HistoryReply}. */
    public static GroupHistory decode(int replica, Position marked, DirectBuffer buffer, int offset) {
        var reply = new HistoryReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        NavigableMap<Long, BitSet> shardsByTime = new TreeMap<>();
        for (HistoryReplyDecoder.OwnershipDecoder ownership : reply.ownership()) {
            byte[] shards = new byte[ownership.shardsLength()];
            ownership.getShards(shards, 0, shards.length);
            shardsByTime.put(ownership.fromSecond(), BitSet.valueOf(shards));
        }
        ByteBuffer periods = ByteBuffer.allocate(reply.changesLength()).order(ByteOrder.LITTLE_ENDIAN);
        reply.getChanges(periods.array(), 0, periods.capacity());
        List<History.Changes> changes = new ArrayList<>();
        while (periods.hasRemaining()) {
            changes.add(new History.Changes(
                    Instant.ofEpochSecond(periods.getLong()), periods.getLong(), periods.getLong()));
        }
        byte[] definition = new byte[reply.definitionLength()];
        reply.getDefinition(definition, 0, definition.length);
        return new GroupHistory(
                replica,
                marked,
                reply.untilSecond(),
                reply.isComplete() == BooleanType.TRUE,
                shardsByTime,
                changes,
                definition.length == 0 ? null : LogDecoder.definition(definition));
    }

    /** Returns the earliest time that the replica has. */
    public long from() {
        return shardsByTime.isEmpty() ? Long.MAX_VALUE : shardsByTime.firstKey();
    }

    /** Returns the shards that the replica can show at a time. The result must not be modified. */
    public BitSet shardsAt(long second) {
        Map.Entry<Long, BitSet> entry = shardsByTime.floorEntry(second);
        return entry == null ? new BitSet() : entry.getValue();
    }
}
