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
public final class SlotRouter {
    /** Returned instead of a group id when a request must be split before it can be sent. */
    public static final int MULTIPLE_GROUPS = -1;

    /** After this many rejections from the listed owner, the cause is assumed not to be a stale shard table. */
    private static final int MAX_OWNER_REJECTIONS = 20;

    private static final int SHARD_COUNT_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + SearchReplyDecoder.shardCountEncodingOffset();

    private final RequestView request = new RequestView();
    private volatile @Nullable RequestResplitter resplitter;

    SlotRouter() {}

    void resplitter(RequestResplitter splitter) {
        resplitter = splitter;
    }

    /**
     * Splits and resubmits a request that has had no effect, or fails it with {@code NOT_OWNER} if its submitter must
     * retry it.
     */
    void resplit(RequestSlot slot, RequestTracker requests, long nowNs) {
        Runnable task = resplitTask(slot, nowNs);
        if (task == null) {
            requests.fail(slot, ErrorCode.NOT_OWNER, "the request's shards have migrated; retry the request");
        } else {
            requests.finish(slot);
            task.run();
        }
    }

    /**
     * Returns a task that splits the request, to be run after the slot is released, or null if the submitter must
     * retry it.
     */
    private @Nullable Runnable resplitTask(RequestSlot slot, long nowNs) {
        ReplyHandler handler = slot.requireHandler();
        Object attachment = slot.attachment;
        RequestResplitter splitter = handler.handlesRerouting() ? null : resplitter;
        if (splitter == null || attachment == null) {
            return null;
        }
        byte[] bytes = new byte[slot.length];
        slot.buffer.getBytes(0, bytes);
        int target = slot.target;
        Credential credential = slot.credential;
        long timeoutNs = slot.deadlineNs - nowNs;
        return () -> splitter.resplit(new UnsafeBuffer(bytes), target, attachment, credential, handler, timeoutNs);
    }

    /** Returns whether a reply covers the number of shards that the slot requires. */
    @HotPath
    static boolean coversRequiredShards(RequestSlot slot, int templateId, DirectBuffer reply, int offset) {
        return slot.requiredShards == 0
                || templateId != SearchReplyDecoder.TEMPLATE_ID
                || reply.getInt(offset + SHARD_COUNT_OFFSET, ByteOrder.LITTLE_ENDIAN) == slot.requiredShards;
    }

    /**
     * Returns the group to resend a request to, or {@link #MULTIPLE_GROUPS} if it must be split or its handler does the
     * rerouting. A request without points keeps its group.
     */
    int groupOf(RequestSlot slot, @Nullable ShardTable table) {
        ReplyHandler handler = slot.handler;
        if (handler != null && handler.handlesRerouting()) {
            return MULTIPLE_GROUPS;
        }
        if (table == null
                || !request.tryWrap(slot.buffer, 0, slot.length)
                || request.operation().routing() != Operation.Routing.BY_POINT
                || request.pointCount() == 0) {
            return slot.groupId;
        }
        int owner = ownerOfAll(request, table);
        if (request.operation().kind() == Operation.Kind.WRITE) {
            return routeWrite(slot, owner);
        }
        if (owner != MULTIPLE_GROUPS && owner != slot.groupId) {
            clearMinPosition(slot);
        }
        return owner;
    }

    /**
     * Returns the owner, or {@link #MULTIPLE_GROUPS} if it has permanently rejected the write's sequence number.
     *
     * <p>A group records a {@code NOT_OWNER} outcome for deduplication, and repeats it even after the shard migrates
     * back. The write was not applied and needs a new sequence number, which resplitting assigns. If the caller chose
     * the number, the write fails with {@code NOT_OWNER} instead.
     */
    private int routeWrite(RequestSlot slot, int owner) {
        slot.ownerRejections = owner == slot.groupId ? slot.ownerRejections + 1 : 0;
        return slot.ownerRejections > MAX_OWNER_REJECTIONS ? MULTIPLE_GROUPS : owner;
    }

    /**
     * Clears a read's minimum position, which is meaningless in another group's log. This is safe because a group
     * owns a shard only after it has applied all of the previous owner's data.
     */
    private static void clearMinPosition(RequestSlot slot) {
        RequestFields.putLong(slot.buffer, RequestField.MIN_POSITION, 0);
    }

    /** Returns the group that owns all points of a non-empty request, or {@link #MULTIPLE_GROUPS}. */
    @HotPath
    public static int ownerOfAll(RequestView request, ShardTable table) {
        int owner = ownerOf(request, 0, table);
        for (int point = request.pointCount() - 1; point > 0; point--) {
            if (ownerOf(request, point, table) != owner) {
                return MULTIPLE_GROUPS;
            }
        }
        return owner;
    }

    /** Returns the group that owns one point of a request. */
    @HotPath
    public static int ownerOf(RequestView request, int point, ShardTable table) {
        return table.groupOf(table.shardOf(request.collectionId(), request.idHigh(point), request.idLow(point)));
    }
}
