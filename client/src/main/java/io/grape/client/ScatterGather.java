package io.grape.client;

import io.grape.client.gather.CollectionsGather;
import io.grape.client.gather.Gather;
import io.grape.client.gather.GetGather;
import io.grape.client.gather.QueryGather;
import io.grape.client.gather.SearchBatchGather;
import io.grape.client.gather.SearchGather;
import io.grape.client.gather.WriteGather;
import io.grape.client.session.ClientCore;
import io.grape.client.session.ReplyHandler;
import io.grape.client.session.RequestSlot;
import io.grape.client.session.SlotRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.model.stage.Ranking;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to several groups and delivers one merged reply. The operation's routing rule selects the groups,
 * and its merge rule selects the {@link Gather}.
 *
 * <p>A read that overlaps a shard migration is retried as a whole with a newer shard table, until the replies cover
 * every shard exactly once or the deadline passes. A write is never retried as a whole, because some parts may have
 * committed: each part has its own sequence number, and the session retries or {@linkplain RequestRouter#resplit
 * splits} it independently.
 *
 * <p>The caller's thread makes the first attempt. Once a part is submitted, only the polling thread accesses the
 * mutable state.
 */
final class ScatterGather implements ReplyHandler {
    /** A migration needs a few milliseconds from its commit to the end of its last step. */
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The parts of one attempt. For a request routed by point, {@code owners} holds each point's group. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Attempt(long tableEpoch, int[] groups, int @Nullable [] owners, IntFunction<ReplyHandler> parts) {}

    private final ClientCore core;
    private final RequestRouter router;
    private final ClientRequest request;
    private final ReplyHandler handler;
    private final boolean isWrite;
    private final int target;
    private final long deadlineNs;
    private final List<Position> positions = new ArrayList<>();
    private boolean isWaitingForSlots;
    private @Nullable String lastRejection;

    ScatterGather(ClientCore core, RequestRouter router, ClientRequest request, ReplyHandler handler, long timeoutNs) {
        this.core = core;
        this.router = router;
        this.request = request;
        this.handler = handler;
        this.isWrite = request.isWrite();
        this.target = request.target();
        this.deadlineNs = core.nanoTime() + timeoutNs;
    }

    /** Makes the first attempt. Returns false, having sent nothing, if too few slots are free. */
    boolean start() {
        boolean isSent = send(plan(), 0);
        if (!isSent) {
            router.recycle(request);
        }
        return isSent;
    }

    /** Schedules an attempt on the polling thread. A read first allows time for a newer shard table to arrive. */
    void scheduleAttempt() {
        if (!isWrite) {
            positions.clear();
            core.requestRoutes();
        }
        core.schedule(isWrite ? 0 : RETRY_DELAY_NS, () -> resume(null, 0));
    }

    private Attempt plan() {
        ShardTable table = router.table();
        RequestView view = request.view();
        boolean isByPoint = request.operation().routing() == Operation.Routing.BY_POINT;
        int[] owners = new int[isByPoint ? view.pointCount() : 0];
        Arrays.setAll(owners, point -> SlotRouter.ownerOf(view, point, table));
        int[] groups = groups(table, owners).distinct().sorted().toArray();
        if (isWrite && groups.length == 1) {
            return new Attempt(table.epoch(), groups, null, part -> handler);
        }
        return new Attempt(table.epoch(), groups, isByPoint ? owners : null, gather(table, groups, owners)::part);
    }

    private IntStream groups(ShardTable table, int[] owners) {
        Operation operation = request.operation();
        return switch (operation.routing()) {
            case BY_POINT -> IntStream.of(owners);
            case ALL_SHARDS -> IntStream.range(0, table.shardCount()).map(table::groupOf);
            case ALL_GROUPS ->
                IntStream.concat(IntStream.of(RequestRouter.METADATA_GROUP), RequestRouter.dataGroups(table));
            case DATA_GROUP, ANY_GROUP, METADATA -> throw new IllegalStateException(operation + " has one group");
        };
    }

    private Gather gather(ShardTable table, int[] groups, int[] owners) {
        int parts = groups.length;
        boolean isLinearizable = request.consistency().kind() == Consistency.Kind.LINEARIZABLE;
        // The parts of a write bypass this handler and its retries.
        ReplyHandler merged = isWrite ? handler : this;
        return switch (request.operation().merge()) {
            case SUM -> new WriteGather(merged, parts);
            case SUM_PER_COLLECTION -> new CollectionsGather(merged, parts);
            case REQUEST_ORDER -> new GetGather(merged, owners, groups);
            case TOP_K -> {
                int k = request.view().decode(new SearchDecoder()).k();
                yield new SearchGather(merged, table, parts, k, isAscending(), isLinearizable);
            }
            case TOP_K_PER_QUERY -> {
                int k = request.view().decode(new SearchBatchDecoder()).k();
                yield new SearchBatchGather(merged, table, parts, k, isAscending(), isLinearizable);
            }
            case CONCATENATE -> new QueryGather(merged, table, parts, isLinearizable);
            case NONE -> throw new IllegalStateException(request.operation() + " has no merge rule");
        };
    }

    private boolean isAscending() {
        return Ranking.isAscending(request.collection().metric());
    }

    /**
     * Submits the parts from {@code first} on. A read with more parts than the client has slots is sent in several
     * rounds.
     */
    private boolean send(Attempt attempt, int first) {
        int[] groups = attempt.groups();
        int count = isWrite ? groups.length : Math.min(groups.length - first, core.maxInFlight());
        long timeoutNs = remainingNs();
        RequestSlot[] slots = router.acquireSlots(count);
        if (slots == null) {
            return false;
        }
        setWaitingForSlots(false);
        int[] lengths = new int[count];
        for (int i = 0; i < count; i++) {
            lengths[i] = request.writeTo(slots[i].buffer(), groups[first + i], attempt.tableEpoch(), attempt.owners());
            if (isWrite) {
                slots[i].attach(request.collection());
            }
        }
        if (isWrite) {
            router.recycle(request);
        }
        for (int i = 0; i < count; i++) {
            ReplyHandler part = attempt.parts().apply(first + i);
            core.submit(slots[i], lengths[i], isWrite, target, groups[first + i], part, timeoutNs);
        }
        if (first + count < groups.length) {
            core.schedule(RETRY_DELAY_NS, () -> resume(attempt, first + count));
        }
        return true;
    }

    /** Sends the remaining parts of an attempt, or makes a new attempt if {@code partial} is null. */
    private void resume(@Nullable Attempt partial, int first) {
        try {
            if (remainingNs() <= 0) {
                throw deadlineExceeded(partial != null);
            }
            if (send(partial == null ? plan() : partial, first)) {
                return;
            }
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.BACK_PRESSURE) {
                abort(partial, first, failure.code(), String.valueOf(failure.getMessage()));
                return;
            }
        }
        setWaitingForSlots(true);
        core.schedule(RETRY_DELAY_NS, () -> resume(partial, first));
    }

    private GrapeException deadlineExceeded(boolean isPartlySent) {
        if (isPartlySent) {
            return new GrapeException(ErrorCode.TIMED_OUT, "the deadline passed before all groups could be queried");
        }
        String message = "the request could not be resent before its deadline after a shard migration; retry it";
        return new GrapeException(ErrorCode.NOT_OWNER, lastRejection == null ? message : lastRejection);
    }

    private void abort(@Nullable Attempt partial, int first, ErrorCode code, String message) {
        setWaitingForSlots(false);
        if (partial == null) {
            fail(code, message);
            return;
        }
        // Other parts may be in flight. The gather reports the failure once they have completed.
        for (int part = first; part < partial.groups().length; part++) {
            partial.parts().apply(part).onError(code, message);
        }
    }

    /** While a retry waits for slots, new requests yield to it so that it does not starve. */
    private void setWaitingForSlots(boolean isWaiting) {
        if (isWaiting != isWaitingForSlots) {
            isWaitingForSlots = isWaiting;
            core.addWaitingRetries(isWaiting ? 1 : -1);
        }
    }

    private long remainingNs() {
        return deadlineNs - core.nanoTime();
    }

    @Override
    public void onPart(int groupId, long index) {
        positions.add(new Position(groupId, index));
    }

    @Override
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        router.recycle(request);
        positions.forEach(position -> handler.onPart(position.groupId(), position.index()));
        handler.onReply(templateId, buffer, offset, length);
    }

    @Override
    public void onError(ErrorCode code, String message) {
        boolean isMigration = code == ErrorCode.NOT_OWNER || code == ErrorCode.MIGRATING;
        if (isMigration && remainingNs() > RETRY_DELAY_NS && !isCancelled()) {
            lastRejection = message;
            scheduleAttempt();
        } else if (code == ErrorCode.TIMED_OUT && lastRejection != null) {
            fail(code, message + "; an earlier attempt was rejected: " + lastRejection);
        } else {
            fail(code, message);
        }
    }

    private void fail(ErrorCode code, String message) {
        router.recycle(request);
        handler.onError(code, message);
    }

    @Override
    public boolean handlesRerouting() {
        return true;
    }

    @Override
    public boolean isCancelled() {
        return handler.isCancelled();
    }

    @Override
    public void onCancelled() {
        router.recycle(request);
        handler.onCancelled();
    }
}
