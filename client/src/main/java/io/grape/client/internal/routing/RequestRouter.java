package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.Credential;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.RequestResplitter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.client.internal.session.SlotRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupSizeEncodingEncoder;
import io.grape.common.NonBlocking;
import io.grape.platform.HotPath;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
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
 * Routes the requests of every API according to their {@link Operation} descriptors. Thread-safe.
 *
 * <p>A request for one known group is submitted directly. A message that concerns several groups, and every read of points,
 * goes through a pooled {@link ScatterGather}. A write that may need several messages per group is a {@link WriteCall}.
 */
public final class RequestRouter implements RequestResplitter {
    public static final int METADATA_GROUP = 0;

    /** A migration needs a few milliseconds from its commit to the end of its last step. */
    public static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int POOLED_REQUESTS = 128;

    private final ClientCore core;
    private final boolean mayWait;
    private final long timeoutNs;
    private final @Nullable Credential credential;
    private final boolean requiresAtomicWrites;
    private final WaitingReads waitingReads;
    private final Queue<ClientRequest> pool;
    private final Queue<ScatterGather> scatterPool;

    /** Prevents a deadlock between callers that each hold some slots and wait for more. */
    private final ReentrantLock multiSlotLock;

    private volatile boolean allowsPlainMessages = true;

    /**
     * Creates a router.
     *
     * @param mayWait whether callers wait for free request slots
     * @param timeoutNs the limit on that wait and, separately, on each request
     */
    public RequestRouter(ClientCore core, boolean mayWait, long timeoutNs) {
        this.core = core;
        this.mayWait = mayWait;
        this.credential = null;
        this.requiresAtomicWrites = false;
        this.timeoutNs = timeoutNs;
        // The callback API must not allocate however many of its requests are in flight.
        int capacity = Math.max(POOLED_REQUESTS, mayWait ? 0 : core.maxInFlight());
        this.pool = new ManyToManyConcurrentArrayQueue<>(capacity);
        this.scatterPool = new ManyToManyConcurrentArrayQueue<>(capacity);
        this.multiSlotLock = new ReentrantLock();
        this.waitingReads = new WaitingReads(core::nanoTime);
    }

    private RequestRouter(
            RequestRouter shared, long timeoutNs, @Nullable Credential credential, boolean requiresAtomicWrites) {
        this.requiresAtomicWrites = requiresAtomicWrites;
        this.credential = credential;
        this.core = shared.core;
        this.mayWait = shared.mayWait;
        this.timeoutNs = timeoutNs;
        this.pool = shared.pool;
        this.scatterPool = shared.scatterPool;
        this.multiSlotLock = shared.multiSlotLock;
        this.waitingReads = shared.waitingReads;
        this.allowsPlainMessages = shared.allowsPlainMessages;
    }

    /** Returns a view of this router with another time limit. */
    public RequestRouter withTimeout(long limitNs) {
        return new RequestRouter(this, limitNs, credential, requiresAtomicWrites);
    }

    /** Returns a router that sends an API key with each request, and shares this one's pools. */
    public RequestRouter withCredential(@Nullable Credential key) {
        return new RequestRouter(this, timeoutNs, key, requiresAtomicWrites);
    }

    /** Returns a view of this router whose updates are rejected instead of divided. */
    public RequestRouter atomic() {
        return new RequestRouter(this, timeoutNs, credential, true);
    }

    public boolean requiresAtomicWrites() {
        return requiresAtomicWrites;
    }

    public @Nullable Credential credential() {
        return credential;
    }

    /** Returns the number of slots that this router's requests may hold at once. */
    int maxSlots() {
        return credential == null ? core.maxInFlight() : credential.maxSlots();
    }

    public long timeoutNs() {
        return timeoutNs;
    }

    public ClientCore core() {
        return core;
    }

    /** Returns the maximum number of points in a message that lists them. */
    public int maxPoints() {
        return Math.min(core.maxBatchPoints(), GroupSizeEncodingEncoder.numInGroupMaxValue());
    }

    /** Returns the maximum points in a plain upsert or delete. With one group it is atomic, and may exceed the limit. */
    public int maxWritePoints() {
        return hasOneGroup() ? GroupSizeEncodingEncoder.numInGroupMaxValue() : maxPoints();
    }

    private boolean hasOneGroup() {
        return table().soleOwner() != ShardTable.MULTIPLE_OWNERS;
    }

    /** Returns the maximum size of a write that is sent as one message. */
    public int maxEntryBytes() {
        return Math.min(MessageLimits.MAX_ENTRY_BYTES, core.maxMessageLength());
    }

    /** Returns whether the collection API sends simple writes as plain messages. */
    public boolean allowsPlainMessages() {
        return allowsPlainMessages;
    }

    /** Makes the collection API send only general messages, so that tests can compare the two forms. */
    public void disablePlainMessages() {
        allowsPlainMessages = false;
    }

    public void checkNotPollingThread() {
        if (core.isPollingThread()) {
            throw new IllegalStateException(
                    "a blocking call on the client's polling thread would deadlock; use the asynchronous method instead");
        }
        if (NonBlocking.isCurrent()) {
            throw new IllegalStateException("this thread must not wait for a reply");
        }
    }

    /** Returns an empty request. The caller must not use it after passing it back to this router. */
    public ClientRequest request() {
        ClientRequest pooled = pool.poll();
        return (pooled == null ? new ClientRequest() : pooled).bulk(core.isBulkLoad());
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
    public ShardTable table() {
        ShardTable table = core.table();
        if (table == null) {
            throw new GrapeException(ErrorCode.NOT_OWNER, "the shard table has not been received yet; retry shortly");
        }
        return table;
    }

    /** Returns the ids of all groups except the metadata group, in ascending order. */
    public static IntStream dataGroups(ShardTable table) {
        return table.groups().stream().mapToInt(ShardGroup::groupId).filter(group -> group != METADATA_GROUP);
    }

    /** Sends a request and returns its decoded reply. Requires a router that may wait. */
    public <T> CompletableFuture<T> call(ClientRequest request, FutureReply.Decoder<T> decoder) {
        FutureReply<T> reply = new FutureReply<>(request.operation().replyTemplateId(), decoder);
        send(request, reply);
        return reply;
    }

    /** Sends a request and waits for its decoded reply. */
    public <T> T await(ClientRequest request, FutureReply.Decoder<T> decoder) {
        checkNotPollingThread();
        return FutureReply.await(call(request, decoder));
    }

    /** Sends a write with a caller-assigned sequence number. Such a write is never split. */
    public CompletableFuture<WriteResult> callSequenced(ClientRequest request, long sequence) {
        ShardTable table = table();
        int group = singleGroup(request, table);
        RequestValidator.checkOneGroup(group != SlotRouter.MULTIPLE_GROUPS);
        var reply =
                new FutureReply<>(request.operation().replyTemplateId(), ReplyDecoder.forWrite(request.operation()));
        RequestSlot slot = Objects.requireNonNull(acquireSlot());
        int length = request.writeTo(slot.buffer(), group, table.epoch(), null);
        recycle(request);
        core.submitWrite(slot, length, group, sequence, reply, timeoutNs);
        return reply;
    }

    /** Sends a batch of any size, like {@link #send}. Allocates only if it exceeds one message. */
    @HotPath
    public boolean upsert(CollectionInfo collection, PointBatch batch, ReplyHandler handler) {
        RequestValidator.checkBatch(collection, batch);
        return fitsOneMessage(batch.size(), batch.encodedLength())
                ? send(request().upsert(collection, batch, null), handler)
                : sendInParts(PlainWrites.upsert(collection, batch), handler);
    }

    /** Deletes any number of points, like {@link #upsert}; unconditionally if {@code versions} is null. */
    @HotPath
    public boolean delete(CollectionInfo collection, long[] ids, long @Nullable [] versions, ReplyHandler handler) {
        RequestValidator.checkIds(ids);
        return fitsOneMessage(ids.length, PlainWrites.deleteLength(ids.length))
                ? send(request().delete(collection, ids, versions), handler)
                : sendInParts(PlainWrites.delete(collection, ids, versions), handler);
    }

    private boolean fitsOneMessage(int points, long bytes) {
        // With one data group, a write that fits a log entry is atomic.
        if (hasOneGroup() && points <= maxWritePoints() && bytes <= maxEntryBytes()) {
            return true;
        }
        return points == 1
                || (points <= maxPoints() && bytes <= Math.min(MessageLimits.PART_BYTES, core.maxMessageLength()));
    }

    private boolean sendInParts(Write write, ReplyHandler handler) {
        boolean isAccepted = mayWait || core.inFlight() < maxSlots();
        if (isAccepted) {
            PlainWrites.send(this, write, handler);
        }
        return isAccepted;
    }

    /** Sends a request. Returns false, having sent nothing, if this router may not wait and too few slots are free. */
    @HotPath
    public boolean send(ClientRequest request, ReplyHandler handler) {
        int group = singleGroup(request, table());
        if (group == SlotRouter.MULTIPLE_GROUPS) {
            return scatterGather().reset(this, request, handler, timeoutNs).start();
        }
        boolean isSent = submit(request, group, handler);
        recycle(request);
        return isSent;
    }

    /** Sends a copy of a request to one group, like {@link #send}. The caller keeps the request. */
    @HotPath
    boolean submit(ClientRequest request, int group, ReplyHandler handler) {
        long tableEpoch = table().epoch();
        if (mayWait && request.isWrite()) {
            core.yieldToRetries();
        }
        RequestSlot slot = acquireSlot();
        if (slot == null) {
            return false;
        }
        if (request.groupId() == ClientRequest.NO_GROUP
                && request.operation().routing().isSharded()) {
            slot.resplitter(this);
        }
        int length = request.writeTo(slot.buffer(), group, tableEpoch, null);
        core.submit(slot, length, request.isWrite(), request.target(), group, handler, timeoutNs);
        return true;
    }

    private ScatterGather scatterGather() {
        ScatterGather pooled = scatterPool.poll();
        return pooled == null ? new ScatterGather(core, this) : pooled;
    }

    /**
     * Returns the group that the request can be sent to directly, or {@link SlotRouter#MULTIPLE_GROUPS} if it needs
     * scatter-gather.
     */
    private static int singleGroup(ClientRequest request, ShardTable table) {
        if (request.groupId() != ClientRequest.NO_GROUP) {
            return request.groupId();
        }
        return switch (request.operation().routing()) {
            case BY_POINT ->
                request.isWrite() ? SlotRouter.ownerOfAll(request.view(), table) : SlotRouter.MULTIPLE_GROUPS;
            case ALL_SHARDS, ALL_GROUPS -> SlotRouter.MULTIPLE_GROUPS;
            case METADATA, ANY_GROUP -> METADATA_GROUP;
            case DATA_GROUP -> throw new IllegalArgumentException(request.operation() + " requires a group");
        };
    }

    /** The group has rejected the write without effect, so its parts can safely use new sequence numbers. */
    @Override
    public void resplit(DirectBuffer frame, ReplyHandler handler, long remainingNs) {
        PlainWrites.send(withTimeout(remainingNs), PlainWrites.encoded(request().restore(frame)), handler);
    }

    /**
     * Decides whether a rejected request is routed again with a newer shard table. A write needs {@code NOT_OWNER}, which
     * alone proves that no attempt was or will be applied.
     */
    boolean mayReroute(ErrorCode code, boolean isWrite, long deadlineNs) {
        boolean isMigration = code == ErrorCode.NOT_OWNER || (code == ErrorCode.MIGRATING && !isWrite);
        return isMigration && deadlineNs - core.nanoTime() > RETRY_DELAY_NS;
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

    /** Like {@link #acquireSlots} for a new read, which overload can reject in the same ways. */
    boolean admitRead(RequestSlot[] slots, int count) {
        boolean isWithheld = count > 1 && core.shouldWithholdRead();
        if (!mayWait) {
            return !isWithheld && acquireSlots(slots, count);
        }
        if (isWithheld) {
            throw WaitingReads.overloaded();
        }
        long enteredNs = waitingReads.enter();
        boolean isAdmitted;
        try {
            acquireSlots(slots, count);
        } finally {
            isAdmitted = waitingReads.leave(enteredNs);
        }
        if (!isAdmitted) {
            for (int i = 0; i < count; i++) {
                core.abandon(slots[i]);
            }
            throw WaitingReads.overloaded();
        }
        return true;
    }

    private boolean awaitSlots(RequestSlot[] slots, int count) {
        core.yieldToRetries();
        // The lock and the slots share one deadline, so that the waits of queued callers do not add up.
        long deadlineNs = core.nanoTime() + timeoutNs;
        // The polling thread never waits for a slot, so it cannot deadlock with callers that do.
        boolean needsLock = count > 1 && !core.isPollingThread();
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
