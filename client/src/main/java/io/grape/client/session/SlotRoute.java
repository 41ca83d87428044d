package io.grape.client.session;

import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group of a request anew after a node said that the shard has another owner. Polling thread; not a hot path.
 */
final class SlotRoute {
    /** The request's points belong to several groups now: it cannot be sent as it is. */
    static final int SEVERAL = -1;

    private static final int NO_POINT = -2;

    /** After so many refusals by the group that owns the points by the newest table, that table is not what is old. */
    private static final int MOST_RETURNS = 20;

    private static final int SHARD_COUNT_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + SearchReplyDecoder.shardCountEncodingOffset();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UpsertDecoder upsert = new UpsertDecoder();
    private final DeleteDecoder delete = new DeleteDecoder();
    private final GetDecoder get = new GetDecoder();

    private volatile @Nullable Redivider redivider;

    void redivider(Redivider by) {
        redivider = by;
    }

    /** Nothing of a request was done: it is sent again in parts, or by its owner. */
    void divide(RequestSlot slot, Requests requests, long nowNs) {
        Runnable parts = parts(slot, nowNs);
        if (parts == null) {
            requests.fail(slot, ErrorCode.NOT_OWNER, RequestTexts.MOVED);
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
        if (table == null) {
            return slot.groupId;
        }
        return switch (header.wrap(slot.buffer, 0).templateId()) {
            case UpsertDecoder.TEMPLATE_ID -> {
                upsert.wrapAndApplyHeader(slot.buffer, 0, header);
                int collectionId = upsert.collectionId();
                int owner = NO_POINT;
                for (UpsertDecoder.PointsDecoder point : upsert.points()) {
                    owner = join(owner, groupOf(table, collectionId, point.id()));
                }
                yield owner == NO_POINT ? slot.groupId : unlessRefusedForGood(slot, owner);
            }
            case DeleteDecoder.TEMPLATE_ID -> {
                delete.wrapAndApplyHeader(slot.buffer, 0, header);
                int collectionId = delete.collectionId();
                int owner = NO_POINT;
                for (DeleteDecoder.PointsDecoder point : delete.points()) {
                    owner = join(owner, groupOf(table, collectionId, point.id()));
                }
                yield owner == NO_POINT ? slot.groupId : unlessRefusedForGood(slot, owner);
            }
            case GetDecoder.TEMPLATE_ID -> {
                get.wrapAndApplyHeader(slot.buffer, 0, header);
                int collectionId = get.collectionId();
                int owner = NO_POINT;
                for (GetDecoder.PointsDecoder point : get.points()) {
                    owner = join(owner, groupOf(table, collectionId, point.id()));
                }
                if (owner >= 0 && owner != slot.groupId) {
                    forgetPosition(slot);
                }
                yield owner == NO_POINT ? slot.groupId : owner;
            }
            default -> slot.groupId;
        };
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
        int offset = MessageHeaderDecoder.ENCODED_LENGTH + GetDecoder.minPositionEncodingOffset();
        slot.buffer.putLong(offset, 0, ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the owner of the points so far and of one more. */
    private static int join(int soFar, int group) {
        return soFar == NO_POINT || soFar == group ? group : SEVERAL;
    }

    private static int groupOf(ShardTable table, int collectionId, PointIdDecoder id) {
        return table.groupOf(table.shardOf(collectionId, id.most(), id.least()));
    }
}
