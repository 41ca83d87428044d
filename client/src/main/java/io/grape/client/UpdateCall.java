package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.UpdateReplyDecoder;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteFilters;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of one update and collects their outcomes.
 *
 * <p>A lane sends the parts for a set of shards one after another, and lanes run concurrently. No two lanes share a
 * shard, so each point receives each operation once and in order. The session retries a part with the same sequence
 * number in the same group. {@code NOT_OWNER} proves that no attempt was or will be applied, so the lane then divides
 * its remaining work among the new owners.
 *
 * <p>The caller's thread sends each lane's first part, and the polling thread sends the others. Thread-safe.
 */
final class UpdateCall {
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ClientCore core;
    private final RequestRouter router;
    private final CollectionInfo collection;
    private final long timeoutNs;
    private final CompletableFuture<UpdateResult> future = new CompletableFuture<>();
    private final AtomicInteger activeLanes = new AtomicInteger(1);
    private final Queue<UpdateException.Part> outcomes = new ConcurrentLinkedQueue<>();
    private final AtomicReference<UpdateResult> total = new AtomicReference<>(UpdateResult.EMPTY);
    private final AtomicReference<@Nullable GrapeException> firstError = new AtomicReference<>();
    /** Lanes whose group rejected the name, waiting for the outcome of the other lanes. */
    private final Queue<Lane> staleLanes = new ConcurrentLinkedQueue<>();
    /** Cleared once a part is applied, because the rest of the update must then go to the same collection. */
    private volatile long nameHash;

    /** @param timeoutNs limit on the wait to send one part to its owner */
    UpdateCall(ClientCore core, RequestRouter router, CollectionInfo collection, long nameHash, long timeoutNs) {
        this.core = core;
        this.router = router;
        this.collection = collection;
        this.nameHash = nameHash;
        this.timeoutNs = timeoutNs;
    }

    /** Starts sending. Throws {@link GrapeException}, having sent nothing, if any operation is invalid. */
    CompletableFuture<UpdateResult> start(List<Update> operations) {
        for (Update operation : operations) {
            Updates.checkVectors(operation, collection.schema());
            Updates.checkPayloads(operation);
            WriteFilters.check(operation, collection.schema(), null);
        }
        UpdateCost.check(operations);
        BitSet allShards = new BitSet();
        allShards.set(0, router.table().shardCount());
        startLanes(operations, allShards, core.nanoTime() + timeoutNs);
        return future;
    }

    /** Replaces one active lane, or the initial count, with a lane for each group. */
    private void startLanes(List<Update> operations, BitSet shards, long deadlineNs) {
        ShardTable table = router.table();
        var parts = UpdateSplitter.split(operations, shards, collection.id(), table, core.maxMessageLength());
        activeLanes.addAndGet(parts.size());
        parts.forEach((group, queue) -> new Lane(group, queue, deadlineNs).sendNext());
        endLane();
    }

    /**
     * An alias switch reaches the groups one by one. If any part was applied before it, the whole update precedes the
     * switch. Otherwise the update fails with {@code STALE_CATALOG} and without effect.
     */
    private void resumeStaleLanes() {
        if (nameHash != CollectionBinding.BY_ID) {
            firstError.compareAndSet(
                    null,
                    new GrapeException(
                            ErrorCode.STALE_CATALOG,
                            "the name no longer refers to collection '" + collection.name()
                                    + "'; nothing was written, so retry"));
        }
        List<Lane> lanes = List.copyOf(staleLanes);
        staleLanes.clear();
        activeLanes.addAndGet(lanes.size());
        for (Lane lane : lanes) {
            lane.deadlineNs = core.nanoTime() + timeoutNs;
            lane.sendNext();
        }
    }

    private void endLane() {
        if (activeLanes.decrementAndGet() > 0) {
            return;
        }
        if (!staleLanes.isEmpty()) {
            resumeStaleLanes();
            return;
        }
        GrapeException error = firstError.get();
        UpdateResult result = Objects.requireNonNull(total.get());
        if (error == null) {
            future.complete(result);
        } else {
            future.completeExceptionally(new UpdateException(error, List.copyOf(outcomes), result));
        }
    }

    /** Has at most one request in flight, and is used by one thread at a time. */
    private final class Lane implements ReplyHandler {
        private final int group;
        private final Queue<UpdateSplitter.Part> parts;
        private long deadlineNs;
        private boolean isOutcomeUnknown;

        Lane(int group, Queue<UpdateSplitter.Part> parts, long deadlineNs) {
            this.group = group;
            this.parts = parts;
            this.deadlineNs = deadlineNs;
        }

        void sendNext() {
            if (parts.isEmpty() || firstError.get() != null || future.isCancelled()) {
                stop();
                return;
            }
            try {
                core.yieldToRetries();
                router.send(
                        router.request()
                                .update(collection, nameHash, parts.element())
                                .toGroup(group),
                        this);
            } catch (GrapeException notSent) {
                // The polling thread cannot wait for a request slot.
                if (notSent.code() == ErrorCode.BACK_PRESSURE && core.isPollingThread() && hasTime()) {
                    core.addWaitingRetries(1);
                    core.schedule(RETRY_DELAY_NS, () -> {
                        core.addWaitingRetries(-1);
                        sendNext();
                    });
                } else {
                    fail(notSent);
                }
            }
        }

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            if (templateId != UpdateReplyDecoder.TEMPLATE_ID) {
                onOutcomeUnknown();
                onError(ErrorCode.INTERNAL, "expected an UpdateReply, but got template " + templateId);
                return;
            }
            var reply = new UpdateReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            List<Position> positions = List.of(new Position(reply.groupId(), reply.index()));
            total.accumulateAndGet(
                    new UpdateResult(reply.changed(), reply.inserted(), reply.replaced(), positions),
                    UpdateResult::plus);
            nameHash = CollectionBinding.BY_ID;
            completePart(UpdateException.Status.APPLIED, null);
            deadlineNs = core.nanoTime() + timeoutNs;
            sendNext();
        }

        @Override
        public void onOutcomeUnknown() {
            isOutcomeUnknown = true;
        }

        @Override
        public void onError(ErrorCode code, String message) {
            if (code == ErrorCode.STALE_CATALOG) {
                staleLanes.add(this);
                endLane();
                return;
            }
            if (code != ErrorCode.NOT_OWNER || !hasTime()) {
                fail(new GrapeException(code, message));
                return;
            }
            // The session has requested a newer shard table and allowed some time for it to arrive.
            BitSet shards = new BitSet();
            parts.forEach(part -> shards.or(part.shards));
            startLanes(parts.stream().flatMap(part -> part.operations.stream()).toList(), shards, deadlineNs);
        }

        @Override
        public boolean handlesRerouting() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        private boolean hasTime() {
            return deadlineNs - core.nanoTime() > 0;
        }

        private void fail(GrapeException error) {
            firstError.compareAndSet(null, error);
            completePart(isOutcomeUnknown ? UpdateException.Status.UNKNOWN : UpdateException.Status.REJECTED, error);
            stop();
        }

        private void stop() {
            while (!parts.isEmpty()) {
                completePart(UpdateException.Status.NOT_SENT, null);
            }
            endLane();
        }

        private void completePart(UpdateException.Status status, @Nullable GrapeException error) {
            UpdateSplitter.Part part = parts.remove();
            outcomes.add(new UpdateException.Part(group, part.shards, List.copyOf(part.operations), status, error));
        }
    }
}
