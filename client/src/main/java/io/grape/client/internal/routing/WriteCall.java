package io.grape.client.internal.routing;

import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.UnappliedWriteTimeout;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of one {@link Write} and collects their outcomes.
 *
 * <p>A lane sends the parts for a set of shards one after another, and lanes run concurrently. No two lanes share a
 * shard, so each point receives each operation once and in order. The session retries a part with the same sequence
 * number in the same group. {@code NOT_OWNER} proves that no attempt was or will be applied, so the lane then divides
 * its remaining work among the new owners.
 *
 * <p>The caller's thread sends each lane's first part, and the polling thread sends the others. Thread-safe.
 */
public final class WriteCall {

    private final ClientCore core;
    private final RequestRouter router;
    private final BooleanSupplier isAbandoned;
    private final long timeoutNs;
    private final CompletableFuture<WriteResult> future = new CompletableFuture<>();
    private final AtomicInteger activeLanes = new AtomicInteger(1);
    private final Queue<UpdateException.Part> outcomes = new ConcurrentLinkedQueue<>();
    private final AtomicReference<WriteResult> total = new AtomicReference<>(WriteResult.EMPTY);
    private final AtomicReference<@Nullable GrapeException> firstError = new AtomicReference<>();
    /** Lanes whose group rejected the name or lacked tokens, waiting for the outcome of the other lanes. */
    private final Queue<Lane> staleLanes = new ConcurrentLinkedQueue<>();
    /** The error of a lane that lacked tokens, which is reported only if no part is applied. */
    private volatile @Nullable GrapeException rateLimited;
    /** Cleared once a part is applied, because the rest of the update must then go to the same collection. */
    private volatile long nameHash;

    private volatile boolean hasStaleVector;

    /**
     * Creates a call in which each part has the router's time limit.
     *
     * @param nameHash the name that the collection must still have, or {@link RequestView#ANY_NAME}
     * @param isAbandoned tells whether the caller has cancelled the write
     */
    public WriteCall(RequestRouter router, long nameHash, BooleanSupplier isAbandoned) {
        this.core = router.core();
        this.router = router;
        this.nameHash = nameHash;
        this.isAbandoned = isAbandoned;
        this.timeoutNs = router.timeoutNs();
    }

    /**
     * Encodes all parts and starts sending them.
     *
     * @return a future that fails with an {@link UpdateException}
     * @throws GrapeException if the write is invalid, in which case nothing was sent
     */
    public CompletableFuture<WriteResult> start(Write write) {
        startLanes(write.split(new Splitter(router)), core.nanoTime() + timeoutNs);
        return future;
    }

    /** Returns whether a group lacked the dense vector for which the cached schema made a part an {@code Upsert}. */
    public boolean hasStaleVector() {
        return hasStaleVector;
    }

    /** Replaces one active lane, or the initial count, with a lane for each group or unordered part. */
    private void startLanes(List<Write.Part> parts, long deadlineNs) {
        Map<Integer, Lane> lanes = new TreeMap<>();
        for (Write.Part part : parts) {
            int group = part.request().groupId();
            int key = part.contents().isOrdered() ? group : lanes.size();
            lanes.computeIfAbsent(key, unused -> new Lane(group, deadlineNs))
                    .parts
                    .add(part);
        }
        activeLanes.addAndGet(lanes.size());
        lanes.values().forEach(Lane::sendNext);
        endLane();
    }

    /**
     * An alias switch reaches the groups one by one. If any part was applied before it, the whole update precedes the
     * switch. Otherwise the update fails with {@code STALE_CATALOG} and without effect.
     *
     * <p>Groups also run out of tokens one by one, and a repeated update might never find all of them ready. A group
     * therefore makes a part without a name hash wait for tokens.
     */
    private void resumeStaleLanes() {
        if (nameHash != RequestView.ANY_NAME) {
            firstError.compareAndSet(null, rateLimited);
            firstError.compareAndSet(
                    null,
                    new GrapeException(
                            ErrorCode.STALE_CATALOG,
                            "the name no longer refers to the same collection; nothing was written, so retry"));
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
        WriteResult result = Objects.requireNonNull(total.get());
        if (error == null) {
            future.complete(result);
        } else {
            if (error instanceof UnappliedWriteTimeout timeout && result.changed() > 0) {
                error = timeout.asPart();
            }
            future.completeExceptionally(new UpdateException(error, List.copyOf(outcomes), result));
        }
    }

    /** Has at most one request in flight, and is used by one thread at a time. */
    private final class Lane implements ReplyHandler {
        private final int group;
        private final Queue<Write.Part> parts = new ArrayDeque<>();
        private long deadlineNs;
        private boolean isOutcomeUnknown;
        private long sentNameHash;
        private boolean hasCreatedKeys;

        Lane(int group, long deadlineNs) {
            this.group = group;
            this.deadlineNs = deadlineNs;
        }

        void sendNext() {
            if (parts.isEmpty() || firstError.get() != null || isCancelled()) {
                stop();
                return;
            }
            try {
                sentNameHash = nameHash;
                if (router.submit(parts.element().request().withNameHash(sentNameHash), group, this)) {
                    return;
                }
            } catch (GrapeException notSent) {
                if (notSent.code() != ErrorCode.BACK_PRESSURE || !core.isPollingThread()) {
                    fail(notSent);
                    return;
                }
            }
            // Neither the polling thread nor the callback API can wait for a request slot.
            if (deadlineNs - core.nanoTime() > 0) {
                core.scheduleWithPriority(RequestRouter.RETRY_DELAY_NS, this::sendNext);
            } else {
                fail(new GrapeException(
                        ErrorCode.BACK_PRESSURE,
                        "all " + core.maxInFlight()
                                + " request slots stayed in use; retry later or increase maxInFlight"));
            }
        }

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            Operation operation = parts.element().request().operation();
            if (templateId != operation.replyTemplateId()) {
                onOutcomeUnknown();
                onError(new GrapeException(
                        ErrorCode.INTERNAL, "unexpected reply template " + templateId + " for " + operation));
                return;
            }
            WriteResult part = ReplyDecoder.forWrite(operation).decode(buffer, offset, List.of());
            // The session's own retry is not a duplicate for the caller.
            total.accumulateAndGet(
                    new WriteResult(part.changed(), part.inserted(), part.replaced(), false, part.positions()),
                    WriteResult::plus);
            nameHash = RequestView.ANY_NAME;
            completePart(UpdateException.Status.APPLIED, null);
            deadlineNs = core.nanoTime() + timeoutNs;
            sendNext();
        }

        @Override
        public void onOutcomeUnknown() {
            isOutcomeUnknown = true;
        }

        @Override
        public void onError(GrapeException error) {
            ErrorCode code = error.code();
            if (code == ErrorCode.STALE_CATALOG) {
                staleLanes.add(this);
                endLane();
            } else if (code == ErrorCode.RATE_LIMITED && sentNameHash != RequestView.ANY_NAME && !isOutcomeUnknown) {
                rateLimited = error;
                staleLanes.add(this);
                endLane();
            } else if (router.mayReroute(code, true, deadlineNs)) {
                // The session has requested a newer shard table and allowed some time for it to arrive.
                splitAgain();
            } else if (code == ErrorCode.UNKNOWN_SHARD_KEY && !hasCreatedKeys) {
                createKeys(error);
            } else {
                boolean isVectorError = code == ErrorCode.UNKNOWN_VECTOR || code == ErrorCode.DIMENSION_MISMATCH;
                if (isVectorError && parts.element().request().operation() == Operation.UPSERT) {
                    hasStaleVector = true;
                }
                fail(error);
            }
        }

        /** Repeats the rejected part once its keys exist. A separate write keeps them out of the counts, and has its own permission. */
        @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only continues this lane.
        private void createKeys(GrapeException unknownKey) {
            Write creation = parts.element().contents().keyCreation();
            // The rejection is recorded, so no earlier attempt was applied.
            isOutcomeUnknown = false;
            if (creation == null) {
                fail(unknownKey);
                return;
            }
            try {
                new WriteCall(router, sentNameHash, isAbandoned).start(creation).whenComplete((created, failure) -> {
                    hasCreatedKeys = failure == null;
                    if (!(failure instanceof GrapeException error)) {
                        sendNext();
                    } else if (error.code() == ErrorCode.FORBIDDEN) {
                        fail(unknownKey);
                    } else {
                        onError(error);
                    }
                });
            } catch (GrapeException invalid) {
                fail(invalid);
            }
        }

        private void splitAgain() {
            Splitter splitter = new Splitter(router);
            List<Write.Part> divided = new ArrayList<>();
            try {
                parts.forEach(part -> divided.addAll(part.contents().split(splitter)));
            } catch (GrapeException invalid) {
                fail(invalid);
                return;
            }
            startLanes(divided, deadlineNs);
        }

        @Override
        public boolean handlesRerouting() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            if (!future.isDone() && isAbandoned.getAsBoolean()) {
                future.cancel(false);
            }
            return future.isCancelled();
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
            Write.Part part = parts.remove();
            hasCreatedKeys = false;
            outcomes.add(new UpdateException.Part(
                    group, part.shards(), part.contents().operations(), status, error));
            // The pool would otherwise retain every buffer of a large write.
            if (parts.isEmpty() && part.contents().isOrdered()) {
                router.recycle(part.request());
            }
        }
    }
}
