package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.Credential;
import io.grape.client.session.ReplyHandler;
import io.grape.client.session.RequestSlot;
import io.grape.client.session.SlotRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.update.Update;
import io.grape.platform.HotPath;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Routes every request of the blocking, future and callback APIs according to its {@link Operation} descriptor.
 *
 * <p>A request for one group is submitted directly. All others go through a pooled {@link ScatterGather}.
 * Thread-safe.
 */
final class RequestRouter {
    static final int METADATA_GROUP = 0;

    private static final int POOLED_REQUESTS = 128;

    private final ClientCore core;
    private final boolean mayWait;
    private final long timeoutNs;
    private final @Nullable Credential credential;
    private final Queue<ClientRequest> pool;
    private final Queue<ScatterGather> scatterPool;

    /** Prevents a deadlock between callers that each hold some slots and wait for more. */
    private final ReentrantLock multiSlotLock;

    /**
     * Creates a router.
     *
     * @param mayWait whether callers wait for free request slots
     * @param timeoutNs the limit on that wait and, separately, on each request
     */
    RequestRouter(ClientCore core, boolean mayWait, long timeoutNs) {
        this.core = core;
        this.mayWait = mayWait;
        this.credential = null;
        this.timeoutNs = timeoutNs;
        // The callback API must not allocate however many of its requests are in flight.
        int capacity = Math.max(POOLED_REQUESTS, mayWait ? 0 : core.maxInFlight());
        this.pool = new ManyToManyConcurrentArrayQueue<>(capacity);
        this.scatterPool = new ManyToManyConcurrentArrayQueue<>(capacity);
        this.multiSlotLock = new ReentrantLock();
    }

    private RequestRouter(RequestRouter shared, long timeoutNs, @Nullable Credential credential) {
        this.credential = credential;
        this.core = shared.core;
        this.mayWait = shared.mayWait;
        this.timeoutNs = timeoutNs;
        this.pool = shared.pool;
        this.scatterPool = shared.scatterPool;
        this.multiSlotLock = shared.multiSlotLock;
    }

    /** Returns a view of this router with another time limit. */
    RequestRouter withTimeout(long limitNs) {
        return new RequestRouter(this, limitNs, credential);
    }

    /** Returns a router that sends an API key with each request, and shares this one's pools. */
    RequestRouter withCredential(@Nullable Credential key) {
        return new RequestRouter(this, timeoutNs, key);
    }

    @Nullable
    Credential credential() {
        return credential;
    }

    /** Returns the number of slots that this router's requests may hold at once. */
    int maxSlots() {
        return credential == null ? core.maxInFlight() : credential.maxSlots();
    }

    long timeoutNs() {
        return timeoutNs;
    }

    /** Returns an empty request. The caller must not use it after passing it back to this router. */
    ClientRequest request() {
        ClientRequest pooled = pool.poll();
        return (pooled == null ? new ClientRequest() : pooled)
                .bulk(core.isBulkLoad())
                .limits(core.maxBatchPoints(), core.maxMessageLength());
    }

    void recycle(ClientRequest request) {
        // The pool would otherwise retain the buffers of large requests.
        if (request.view().buffer().capacity() <= 2 * MessageLimits.PART_BYTES) {
            pool.offer(request);
        }
    }

    void recycle(ScatterGather call) {
        scatterPool.offer(call);
    }

    /** Returns the latest known shard table. */
    ShardTable table() {
        ShardTable table = core.table();
        if (table == null) {
            throw new GrapeException(ErrorCode.NOT_OWNER, "the shard table has not been received yet; retry shortly");
        }
        return table;
    }

    /** Returns the ids of all groups except the metadata group, in ascending order. */
    static IntStream dataGroups(ShardTable table) {
        return table.groups().stream().mapToInt(ShardGroup::groupId).filter(group -> group != METADATA_GROUP);
    }

    /** Sends a request and returns its decoded reply. Requires a router that may wait. */
    <T> CompletableFuture<T> call(ClientRequest request, FutureReply.Decoder<T> decoder) {
        FutureReply<T> reply = new FutureReply<>(request.operation().replyTemplateId(), decoder);
        send(request, reply);
        return reply;
    }

    /** Validates and sends general write operations. Requires a router that may wait. */
    CompletableFuture<UpdateResult> update(CollectionInfo collection, long nameHash, List<Update> operations) {
        return new UpdateCall(core, this, collection, nameHash, timeoutNs).start(operations);
    }

    /** Sends a write with a caller-assigned sequence number. Such a write is never split. */
    CompletableFuture<WriteResult> callSequenced(ClientRequest request, long sequence) {
        request.checkFitsOneMessage();
        ShardTable table = table();
        int group = SlotRouter.ownerOfAll(request.view(), table);
        if (group == SlotRouter.MULTIPLE_GROUPS) {
            throw new GrapeException(
                    ErrorCode.NOT_OWNER,
                    "a sequenced write must target one group, but its points span several; split them by group");
        }
        var reply = new FutureReply<WriteResult>(request.operation().replyTemplateId(), ReplyDecoder::write);
        sendSequenced(request, table, group, sequence, reply);
        return reply;
    }

    /** Sends a write with a caller-assigned sequence number to the group that owns its points in {@code table}. */
    void sendSequenced(ClientRequest request, ShardTable table, int group, long sequence, ReplyHandler reply) {
        RequestSlot slot = Objects.requireNonNull(acquireSlot());
        int length = request.writeTo(slot.buffer(), group, table.epoch(), null);
        recycle(request);
        core.submitWrite(slot, length, group, sequence, reply, timeoutNs);
    }

    /** Sends a request. Returns false, having sent nothing, if this router may not wait and too few slots are free. */
    @HotPath
    boolean send(ClientRequest request, ReplyHandler handler) {
        if (request.needsSplit()) {
            return split(request, handler);
        }
        ShardTable table = table();
        Operation.Routing routing = request.operation().routing();
        boolean isRouted = request.groupId() == ClientRequest.NO_GROUP;
        int group = isRouted ? singleGroup(request, table) : request.groupId();
        if (isRouted && group == SlotRouter.MULTIPLE_GROUPS) {
            return scatter(request, handler, timeoutNs).start();
        }
        RequestSlot slot = acquireSlot();
        if (slot != null) {
            if (isRouted && routing.isSharded()) {
                // Lets the session call resplit() if the table turns out to be stale.
                slot.attach(request.collection());
                slot.requireShards(routing == Operation.Routing.ALL_SHARDS ? table.shardCount() : 0);
            }
            int length = request.writeTo(slot.buffer(), group, table.epoch(), null);
            core.submit(slot, length, request.isWrite(), request.target(), group, handler, timeoutNs);
        }
        recycle(request);
        return slot != null;
    }

    /**
     * Returns the group that the request can be sent to directly, or {@link SlotRouter#MULTIPLE_GROUPS} if it needs
     * scatter-gather.
     */
    private static int singleGroup(ClientRequest request, ShardTable table) {
        // A rerouted at-least read needs the new group's position, which only ScatterGather retains.
        boolean canReroute = request.consistency().kind() != Consistency.Kind.AT_LEAST_POSITION;
        // The session verifies shard coverage only for top-k replies.
        boolean isTopK = request.operation().merge() == Operation.Merge.TOP_K;
        return switch (request.operation().routing()) {
            case BY_POINT -> canReroute ? SlotRouter.ownerOfAll(request.view(), table) : SlotRouter.MULTIPLE_GROUPS;
            case ALL_SHARDS -> canReroute && isTopK ? table.soleOwner() : SlotRouter.MULTIPLE_GROUPS;
            case ALL_GROUPS -> SlotRouter.MULTIPLE_GROUPS;
            case METADATA, ANY_GROUP -> METADATA_GROUP;
            case DATA_GROUP -> throw new IllegalArgumentException(request.operation() + " requires a group");
        };
    }

    private boolean split(ClientRequest request, ReplyHandler handler) {
        return new SplitCall(core, this, request, handler, timeoutNs).start();
    }

    private ScatterGather scatter(ClientRequest request, ReplyHandler handler, long limitNs) {
        ScatterGather pooled = scatterPool.poll();
        return (pooled == null ? new ScatterGather(core, this) : pooled).reset(this, request, handler, limitNs);
    }

    /**
     * Splits a single-group request again after a migration. Called on the polling thread.
     *
     * <p>A write arrives here only after its group has rejected it without effect, so its parts can safely use new
     * sequence numbers.
     */
    void resplit(
            DirectBuffer frame,
            int target,
            Object collection,
            @Nullable Credential key,
            ReplyHandler handler,
            long remainingNs) {
        ClientRequest request = request().restore(frame, (CollectionInfo) collection);
        withCredential(key)
                .scatter(request.toNode(target), handler, remainingNs)
                .scheduleAttempt();
    }

    /** Like {@link #acquireSlots} for one slot, and returns null instead of false. */
    @HotPath
    private @Nullable RequestSlot acquireSlot() {
        if (!reserveQuota(1)) {
            return null;
        }
        RequestSlot slot = null;
        try {
            slot = mayWait ? core.acquire(timeoutNs) : core.tryAcquire();
            return slot;
        } finally {
            assignQuota(slot);
        }
    }

    private boolean reserveQuota(int count) {
        if (credential == null || credential.reserve(count, mayWait && !core.isPollingThread() ? timeoutNs : 0)) {
            return true;
        }
        if (mayWait) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "the API key is using its " + credential.maxSlots()
                            + " request slots, so nothing was sent; retry later");
        }
        return false;
    }

    /** Passes the key and one reservation to a slot, or cancels the reservation if there is no slot. */
    private void assignQuota(@Nullable RequestSlot slot) {
        if (slot != null) {
            slot.credential(credential);
        } else if (credential != null) {
            credential.release(1);
        }
    }

    /**
     * Fills {@code slots} with {@code count} slots, acquiring all of them or none.
     *
     * @return false if too few are free and this router may not wait
     * @throws GrapeException with {@code BACK_PRESSURE} if the wait times out
     */
    boolean acquireSlots(RequestSlot[] slots, int count) {
        if (count > maxSlots()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "request spans " + count + " groups, but maxInFlight is " + core.maxInFlight()
                            + "; increase maxInFlight");
        }
        if (!reserveQuota(count)) {
            return false;
        }
        boolean isAcquired = false;
        try {
            isAcquired = mayWait ? awaitSlots(slots, count) : core.tryAcquire(slots, count);
            return isAcquired;
        } finally {
            for (int i = 0; i < count; i++) {
                assignQuota(isAcquired ? slots[i] : null);
            }
        }
    }

    private boolean awaitSlots(RequestSlot[] slots, int count) {
        core.yieldToRetries();
        // The lock and the slots share one deadline, so that the waits of queued callers do not add up.
        long deadlineNs = core.nanoTime() + timeoutNs;
        // The polling thread never waits for a slot, so it cannot deadlock with callers that do.
        boolean needsLock = !core.isPollingThread();
        if (needsLock && !tryLock()) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "no request slot is free, so nothing was sent; retry later or increase maxInFlight");
        }
        int acquired = 0;
        try {
            for (; acquired < count; acquired++) {
                slots[acquired] = core.acquire(deadlineNs - core.nanoTime());
            }
            return true;
        } finally {
            for (int i = 0; acquired < count && i < acquired; i++) {
                core.abandon(slots[i]);
            }
            if (needsLock) {
                multiSlotLock.unlock();
            }
        }
    }

    private boolean tryLock() {
        try {
            return multiSlotLock.tryLock(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
