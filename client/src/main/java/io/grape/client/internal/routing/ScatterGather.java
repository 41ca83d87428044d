package io.grape.client.internal.routing;

import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Sends one message to the groups that it concerns, following a {@link ScatterPlan}, and delivers one merged reply.
 *
 * <p>A read that overlaps a shard migration is retried as a whole with a newer shard table, until the replies cover
 * every shard exactly once or the deadline passes. A write is never retried as a whole, because some parts may have
 * committed: each part has its own sequence number, and the session retries or {@linkplain RequestRouter#resplit
 * splits} it independently.
 *
 * <p>The caller's thread makes the first attempt. Once a part is submitted, only the polling thread accesses the
 * mutable state. After a successful reply, the instance returns to its router's pool.
 */
final class ScatterGather implements ReplyHandler {

    private final ClientCore core;
    private final ScatterPlan plan = new ScatterPlan(this);

    /** The group id and log index of each reply to the current attempt of a read, alternating. */
    private final LongArrayList positions = new LongArrayList();

    private RequestSlot[] slots = new RequestSlot[0];
    private int[] lengths = new int[0];
    private RequestRouter router;

    /** Null once it has been recycled, which for a write is as soon as its parts are encoded. */
    private @Nullable ClientRequest request;

    private @Nullable ReplyHandler handler;
    private boolean isWrite;
    private long deadlineNs;

    private @Nullable String lastRejection;

    ScatterGather(ClientCore core, RequestRouter router) {
        this.core = core;
        this.router = router;
    }

    /** Takes ownership of a request, and returns this instance. */
    ScatterGather reset(RequestRouter router, ClientRequest request, ReplyHandler handler, long timeoutNs) {
        this.router = router;
        this.request = request;
        this.handler = handler;
        isWrite = request.isWrite();
        deadlineNs = core.nanoTime() + timeoutNs;
        lastRejection = null;
        positions.clear();
        return this;
    }

    /** Makes the first attempt. Returns false, having sent nothing, if too few slots are free. */
    @HotPath
    boolean start() {
        boolean isSent = send(0);
        if (!isSent) {
            recycleRequest();
            recycle();
        }
        return isSent;
    }

    /**
     * Submits the parts from {@code first} on, planning a new attempt if that is 0. A read with more parts than the
     * client has slots is sent in several rounds.
     */
    private boolean send(int first) {
        ClientRequest whole = Objects.requireNonNull(request);
        if (first == 0) {
            plan.route(whole, router.table());
        }
        int parts = plan.partCount();
        int count = isWrite ? parts : Math.min(parts - first, router.maxSlots());
        int target = whole.target();
        long timeoutNs = remainingNs();
        if (slots.length < count) {
            slots = new RequestSlot[count];
            lengths = new int[count];
        }
        boolean isNewRead = first == 0
                && lastRejection == null
                && !whole.isContinuation()
                && whole.operation().isSheddable();
        boolean hasSlots = isNewRead ? router.admitRead(slots, count) : router.acquireSlots(slots, count);
        if (!hasSlots) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            lengths[i] = plan.write(whole, first + i, slots[i].buffer());
            if (isWrite) {
                slots[i].resplitter(router);
            }
        }
        if (isWrite) {
            recycleRequest();
        }
        for (int i = 0; i < count; i++) {
            int part = first + i;
            core.submit(slots[i], lengths[i], isWrite, target, plan.groupOf(part), plan.handlerOf(part), timeoutNs);
        }
        // If all parts are submitted, this instance may already serve another request.
        if (first + count < parts) {
            core.schedule(RequestRouter.RETRY_DELAY_NS, () -> resume(first + count));
        }
        return true;
    }

    /** Calls {@link #send} until it succeeds or the deadline passes. */
    private void resume(int first) {
        try {
            if (remainingNs() <= 0) {
                throw deadlineExceeded(first > 0);
            }
            if (send(first)) {
                return;
            }
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.BACK_PRESSURE) {
                abort(first, failure);
                return;
            }
        }
        core.scheduleWithPriority(RequestRouter.RETRY_DELAY_NS, () -> resume(first));
    }

    private GrapeException deadlineExceeded(boolean isPartlySent) {
        if (isPartlySent) {
            return new GrapeException(ErrorCode.TIMED_OUT, "the deadline passed before all groups could be queried");
        }
        String message = "the request could not be resent before its deadline after a shard migration; retry it";
        return new GrapeException(ErrorCode.NOT_OWNER, lastRejection == null ? message : lastRejection);
    }

    private void abort(int first, GrapeException error) {
        if (first == 0) {
            fail(error);
            return;
        }
        // Other parts may be in flight. The gather reports the failure once they have completed.
        for (int part = first, parts = plan.partCount(); part < parts; part++) {
            plan.handlerOf(part).onError(error);
        }
    }

    private long remainingNs() {
        return deadlineNs - core.nanoTime();
    }

    @Override
    public void onPart(int groupId, long index) {
        if (isWrite) {
            handler().onPart(groupId, index);
        } else {
            positions.addLong(groupId);
            positions.addLong(index);
        }
    }

    @Override
    @HotPath
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        recycleRequest();
        for (int i = 0; i < positions.size(); i += 2) {
            handler().onPart((int) positions.getLong(i), positions.getLong(i + 1));
        }
        handler().onReply(templateId, buffer, offset, length);
        // The pool would otherwise retain the buffers of large replies.
        if (length <= MessageLimits.PART_BYTES) {
            recycle();
        }
    }

    @Override
    public void onError(GrapeException error) {
        if (!isWrite && !isCancelled() && router.mayReroute(error.code(), false, deadlineNs)) {
            lastRejection = error.getMessage();
            positions.clear();
            ClientRequest whole = Objects.requireNonNull(request);
            whole.within(whole.scope().afterMismatch());
            core.requestRoutes();
            core.schedule(RequestRouter.RETRY_DELAY_NS, () -> resume(0));
        } else if (error.code() == ErrorCode.TIMED_OUT && lastRejection != null) {
            fail(error.withMessage(error.getMessage() + "; an earlier attempt was rejected: " + lastRejection));
        } else {
            fail(error);
        }
    }

    private void fail(GrapeException error) {
        recycleRequest();
        handler().onError(error);
    }

    @Override
    public boolean handlesRerouting() {
        return !isWrite;
    }

    @Override
    public boolean isContinuation() {
        return request != null && request.isContinuation();
    }

    @Override
    public boolean isCancelled() {
        return handler().isCancelled();
    }

    @Override
    public void onCancelled() {
        recycleRequest();
        handler().onCancelled();
    }

    private ReplyHandler handler() {
        return Objects.requireNonNull(handler);
    }

    private void recycleRequest() {
        if (request != null) {
            router.recycle(request);
            request = null;
        }
    }

    private void recycle() {
        handler = null;
        router.recycle(this);
    }
}
