package io.grape.client.session;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that own a request's points, and reroutes a request that was rejected with {@code NOT_OWNER}.
 *
 * <p>The static methods are thread-safe. Rerouting runs on the polling thread.
 */
public final class SlotRoute {
    /** The request's points belong to several groups now: it cannot be sent as it is. */
    public static final int SEVERAL = -1;


    /** After so many refusals by the group that owns the points by the newest table, that table is not what is old. */
    private static final int MOST_RETURNS = 20;

    private static final int SHARD_COUNT_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + SearchReplyDecoder.shardCountEncodingOffset();

    private final RequestView request = new RequestView();
    private volatile @Nullable Redivider redivider;

    SlotRoute() {}

    void redivider(Redivider by) {
        redivider = by;
    }

    /** Nothing of a request was done: it is sent again in parts, or by its owner. */
    void divide(RequestSlot slot, Requests requests, long nowNs) {
        Runnable parts = parts(slot, nowNs);
        if (parts == null) {
            requests.fail(slot, ErrorCode.NOT_OWNER, "The request's shards have migrated. Retry the request.");
        } else {
            requests.finish(slot);
            parts.run();
        }
    }

    /** Returns what sends the request of a slot in parts, to be run once the slot is free; null if its owner asks again. */
    private @Nullable Runnable parts(RequestSlot slot, long nowNs) {
        ReplyHandler handler = slot.requireHandler();
        Object attachment = slot.attachment;
        Redivider by = handler.asksAgain() ? null : redivider;
        if (by == null || attachment == null) {
            return null;
        }
        byte[] bytes = new byte[slot.length];
        slot.buffer.getBytes(0, bytes);
        int target = slot.target;
        long timeoutNs = slot.deadlineNs - nowNs;
        return () -> by.divide(new UnsafeBuffer(bytes), target, attachment, handler, timeoutNs);
    }

    /** Returns whether a reply answers for as many shards as the slot requires. */
    @HotPath
    static boolean isWhole(RequestSlot slot, int templateId, DirectBuffer reply, int offset) {
        return slot.wholeShards == 0
                || templateId != SearchReplyDecoder.TEMPLATE_ID
                || reply.getInt(offset + SHARD_COUNT_OFFSET, ByteOrder.LITTLE_ENDIAN) == slot.wholeShards;
    }

    /**
     * Returns the group that owns the slot's points by a table; a request without points stays with its group, and one whose
     * owner asks again is for no other.
     */
    int groupOf(RequestSlot slot, @Nullable ShardTable table) {
        ReplyHandler handler = slot.handler;
        if (handler != null && handler.asksAgain()) {
            return SEVERAL;
        }
        if (table == null
                || !request.tryWrap(slot.buffer, 0, slot.length)
                || request.operation().routing() != Operation.Routing.BY_POINT
                || request.pointCount() == 0) {
            return slot.groupId;
        }
        int owner = ownerOfAll(request, table);
        if (request.operation().kind() == Operation.Kind.WRITE) {
            return unlessRefusedForGood(slot, owner);
        }
        if (owner != SEVERAL && owner != slot.groupId) {
            forgetPosition(slot);
        }
        return owner;
    }

    /**
     * A group that did not own a point of a write remembers so, and refuses the same sequence also when it owns the point again. Then the
     * write is one that was not done, and needs a new sequence, as one that is sent in parts. If its caller chose the sequence, only the
     * caller can choose another, and hears NOT_OWNER.
     */
    private int unlessRefusedForGood(RequestSlot slot, int owner) {
        slot.returns = owner == slot.groupId ? slot.returns + 1 : 0;
        return slot.returns > MOST_RETURNS ? SEVERAL : owner;
    }

    /**
     * A position of one group's log says nothing of another's. None is needed: a group owns a shard only from the entry on
     * that brought everything that its predecessor had.
     */
    private static void forgetPosition(RequestSlot slot) {
        RequestFields.putLong(slot.buffer, RequestField.MIN_POSITION, 0);
    }

    /** Returns the group that owns all points of a non-empty request, or {@link #SEVERAL}. */
    @HotPath
    public static int ownerOfAll(RequestView request, ShardTable table) {
        int owner = ownerOf(request, 0, table);
        for (int point = request.pointCount() - 1; point > 0; point--) {
            if (ownerOf(request, point, table) != owner) {
                return SEVERAL;
            }
        }
        return owner;
    }

    /** Returns the group that owns one point of a request. */
    @HotPath
    public static int ownerOf(RequestView request, int point, ShardTable table) {
        return table.groupOf(table.shardOf(request.collectionId(), request.idMost(point), request.idLeast(point)));
    }
}
