package io.grape.client.internal.session;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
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

    private final RequestView request = new RequestView();

    SlotRouter() {}

    /**
     * Splits and resubmits a request that has had no effect, or fails it with {@code NOT_OWNER} if its submitter must
     * retry it.
     */
    void resplit(RequestSlot slot, RequestTracker requests, long nowNs) {
        RequestResplitter resplitter = slot.resplitter;
        if (resplitter == null) {
            requests.fail(slot, ErrorCode.NOT_OWNER, "the request's shards have migrated; retry the request");
            return;
        }
        ReplyHandler handler = slot.requireHandler();
        long timeoutNs = slot.deadlineNs - nowNs;
        byte[] frame = new byte[slot.length];
        slot.buffer.getBytes(0, frame);
        requests.finish(slot);
        resplitter.resplit(new UnsafeBuffer(frame), handler, timeoutNs);
    }

    /**
     * Returns the group to resend a request to, or {@link #MULTIPLE_GROUPS} if its submitter must route it again. Only a
     * write whose points have moved together is resent here, because it keeps its sequence number.
     */
    int groupOf(RequestSlot slot, @Nullable ShardTable table) {
        ReplyHandler handler = slot.handler;
        if (handler != null && handler.handlesRerouting()) {
            return MULTIPLE_GROUPS;
        }
        if (table == null
                || !request.tryWrap(slot.buffer, 0, slot.length)
                || !request.operation().routing().isSharded()) {
            return slot.groupId;
        }
        if (request.operation().kind() != Operation.Kind.WRITE
                || request.operation().routing() != Operation.Routing.BY_POINT) {
            return MULTIPLE_GROUPS;
        }
        return request.pointCount() == 0 ? slot.groupId : routeWrite(slot, ownerOfAll(request, table));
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
