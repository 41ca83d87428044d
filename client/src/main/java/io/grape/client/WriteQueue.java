package io.grape.client;

import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.Splitter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.BoundedBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the writes of a {@link BatchIngestor} until they have an outcome, and decides which of them form the next batch.
 *
 * <p>Batches in flight may be applied in any order, so no two of them ever contain the same id. The writes to one id form a
 * chain, and only its first write is in a lane or starts a run in a batch. A batch takes as much of the chain as fits, and
 * the rest enters a lane when that batch has ended. A hot id thus advances by up to a batch per round trip, and other ids
 * do not wait for it.
 *
 * <p>A batch is formed only when it can be sent, so batches grow while the cluster is slow. Thread-safe.
 */
final class WriteQueue {
    /** The sender ends after this time without writes, so an ingestor that is never closed leaves no thread. */
    private static final long MAX_IDLE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Nothing wakes the sender when the client is closed. */
    private static final long RECHECK_CLIENT_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int KINDS = PendingWrite.Kind.values().length;

    /** The first writes of the chains that have one group and one kind. */
    private static final class Lane {
        final ArrayDeque<PendingWrite> writes = new ArrayDeque<>();
        long bytes;
    }

    /** Counts down the writes that precede one call of {@link #flush}. */
    private static final class Flush {
        long endNumber;
        long remaining;
    }

    private final RequestRouter router;
    private final int batchPoints;
    private final int batchBytes;
    private final long lingerNs;
    private final long maxBytes;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition mayHaveBatch = lock.newCondition();
    private final Condition writesEnded = lock.newCondition();
    private final Int2ObjectHashMap<Lane> lanes = new Int2ObjectHashMap<>();
    private final Long2ObjectHashMap<PendingWrite> lastByOrderKey = new Long2ObjectHashMap<>();
    private final ArrayDeque<PendingWrite> spares = new ArrayDeque<>();
    private final List<Flush> flushes = new ArrayList<>();
    private int freeSlots;
    private long nextNumber;
    private long pendingWrites;
    private long pendingBytes;
    private long spareBytes;
    private boolean hasSender;
    private boolean isClosed;

    WriteQueue(RequestRouter router, int batchPoints, int maxBatchesInFlight, long lingerNs, long maxBytes) {
        this.router = router;
        this.batchPoints = Math.min(batchPoints, router.maxPoints());
        this.batchBytes = new Splitter(router).partBytes();
        this.freeSlots = maxBatchesInFlight;
        this.lingerNs = lingerNs;
        this.maxBytes = maxBytes;
    }

    /** Returns a write to fill and add, reusing one that had no future. */
    PendingWrite spare() {
        lock.lock();
        try {
            PendingWrite write = spares.pollLast();
            spareBytes -= write == null ? 0 : write.heapBytes();
            return write == null ? new PendingWrite() : write;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds a write, after waiting for memory if necessary.
     *
     * @param startSender starts a thread that calls {@link #take} until it returns null
     */
    void add(PendingWrite write, long maxWaitNs, Runnable startSender) {
        lock.lock();
        try {
            for (long remainingNs = maxWaitNs; pendingBytes >= maxBytes && !isClosed; ) {
                if (remainingNs <= 0) {
                    throw new GrapeException(
                            ErrorCode.BACK_PRESSURE,
                            "the point was not added, because " + pendingWrites + " earlier writes still fill the "
                                    + maxBytes + " bytes of maxBufferedBytes after "
                                    + TimeUnit.NANOSECONDS.toMillis(maxWaitNs)
                                    + " ms; add it again later, or raise that limit or maxBlock");
                }
                remainingNs = awaitEndedWrites(remainingNs, "the point was not added");
            }
            if (isClosed || router.core().isClosed()) {
                throw new GrapeException(
                        ErrorCode.CLIENT_CLOSED,
                        "the point was not added, because the " + (isClosed ? "ingestor" : "client") + " is closed");
            }
            if (!hasSender) {
                startSender.run();
                hasSender = true;
            }
            append(write);
        } finally {
            lock.unlock();
        }
    }

    private void append(PendingWrite write) {
        write.number = nextNumber++;
        write.addedNs = System.nanoTime();
        write.maxBatchPoints = Integer.MAX_VALUE;
        pendingWrites++;
        pendingBytes += write.heapBytes();
        PendingWrite previous = lastByOrderKey.put(write.orderKey(), write);
        if (previous == null) {
            enterLane(write);
        } else {
            previous.successor = write;
        }
        if (pendingBytes >= maxBytes) {
            wakeSender();
        }
    }

    @SuppressWarnings("EnumOrdinal") // indexes a private map
    private void enterLane(PendingWrite write) {
        int index = router.table().groupOf(write.shard) * KINDS + write.kind.ordinal();
        Lane lane = lanes.computeIfAbsent(index, (int unused) -> new Lane());
        PendingWrite first = lane.writes.peekFirst();
        lane.bytes += write.messageBytes;
        if (first == null || write.number < first.number) {
            lane.writes.addFirst(write);
            wakeSender();
        } else {
            lane.writes.addLast(write);
            if (isFull(lane)) {
                wakeSender();
            }
        }
    }

    private boolean isFull(Lane lane) {
        return lane.bytes >= batchBytes
                || lane.writes.size() >= Math.min(batchPoints, lane.writes.getFirst().maxBatchPoints);
    }

    private void wakeSender() {
        if (freeSlots > 0) {
            mayHaveBatch.signal();
        }
    }

    /**
     * Waits until a batch is due and a slot is free. The caller must pass the batch to {@link #end}.
     *
     * @param maxPoints a further limit on the size of the batch
     * @return the writes in the order in which they must be applied, or null if the caller's thread must end
     */
    @Nullable
    List<PendingWrite> take(int maxPoints) {
        lock.lock();
        try {
            long idleSinceNs = System.nanoTime();
            while (pendingWrites > 0 || (!isClosed && System.nanoTime() - idleSinceNs < MAX_IDLE_NS)) {
                Lane lane = freeSlots == 0 ? null : nextLane();
                long delayNs = lane == null ? MAX_IDLE_NS : delayNs(lane, System.nanoTime());
                if (lane != null && delayNs == 0) {
                    freeSlots--;
                    return drain(lane, Math.min(maxPoints, batchPoints));
                }
                awaitBatch(Math.min(delayNs, RECHECK_CLIENT_NS));
            }
            hasSender = false;
            return null;
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The caller loops.
    private void awaitBatch(long delayNs) {
        try {
            mayHaveBatch.awaitNanos(delayNs);
        } catch (InterruptedException ignored) {
            // Only the ingestor may end its sender, because the pending writes would otherwise get no outcome.
        }
    }

    /** Returns the lane with the oldest write among those that are due, or else among all. */
    private @Nullable Lane nextLane() {
        long nowNs = System.nanoTime();
        Lane next = null;
        for (Lane lane : lanes.values()) {
            if (!lane.writes.isEmpty() && (next == null || precedes(lane, next, nowNs))) {
                next = lane;
            }
        }
        return next;
    }

    private boolean precedes(Lane lane, Lane other, long nowNs) {
        int byDelay = Long.compare(delayNs(lane, nowNs), delayNs(other, nowNs));
        return byDelay == 0 ? lane.writes.getFirst().number < other.writes.getFirst().number : byDelay < 0;
    }

    private long delayNs(Lane lane, long nowNs) {
        boolean isUrgent =
                isFull(lane) || isClosed || router.core().isClosed() || !flushes.isEmpty() || pendingBytes >= maxBytes;
        return isUrgent ? 0 : Math.max(0, lingerNs - (nowNs - lane.writes.getFirst().addedNs));
    }

    private List<PendingWrite> drain(Lane lane, int maxPoints) {
        var batch = new BoundedBatch<PendingWrite>(maxPoints, batchBytes);
        while (!lane.writes.isEmpty() && tryAdd(batch, lane.writes.getFirst())) {
            PendingWrite write = lane.writes.removeFirst();
            lane.bytes -= write.messageBytes;
            do {
                write = write.successor;
            } while (write != null && tryAdd(batch, write));
        }
        return batch.items();
    }

    private static boolean tryAdd(BoundedBatch<PendingWrite> batch, PendingWrite write) {
        batch.limitTo(write.maxBatchPoints);
        boolean fits = batch.fits(write.messageBytes);
        if (fits) {
            batch.add(write, write.messageBytes);
        }
        return fits;
    }

    /**
     * Frees the slot of a batch. The writes to one shard must all be in the same list, in their order in the batch.
     *
     * @param settled the writes whose outcome has been reported
     * @param retried the writes to send again
     */
    void end(List<PendingWrite> settled, List<PendingWrite> retried) {
        lock.lock();
        try {
            freeSlots++;
            for (int i = retried.size() - 1; i >= 0; i--) {
                if (i == 0 || !retried.get(i).equals(retried.get(i - 1).successor)) {
                    enterLane(retried.get(i));
                }
            }
            for (int i = 0; i < settled.size(); i++) {
                PendingWrite write = settled.get(i);
                if (write.successor == null) {
                    lastByOrderKey.remove(write.orderKey());
                } else if (i + 1 == settled.size() || !write.successor.equals(settled.get(i + 1))) {
                    enterLane(write.successor);
                }
                release(write);
            }
            if (freeSlots == 1 || (isClosed && pendingWrites == 0)) {
                mayHaveBatch.signal();
            }
            writesEnded.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void release(PendingWrite write) {
        pendingWrites--;
        pendingBytes -= write.heapBytes();
        for (int i = 0; i < flushes.size(); i++) {
            flushes.get(i).remaining -= write.number < flushes.get(i).endNumber ? 1 : 0;
        }
        write.successor = null;
        write.error = null;
        if (write.future == null && pendingBytes + spareBytes < maxBytes) {
            spares.addLast(write);
            spareBytes += write.heapBytes();
        }
    }

    /**
     * Waits for the outcome of the writes that were added before this call.
     *
     * @param closes whether to reject all later writes
     */
    void flush(boolean closes) {
        Flush flush = new Flush();
        lock.lock();
        try {
            isClosed |= closes;
            flush.endNumber = nextNumber;
            flush.remaining = pendingWrites;
            flushes.add(flush);
            mayHaveBatch.signal();
            writesEnded.signalAll();
            while (flush.remaining > 0) {
                awaitEndedWrites(Long.MAX_VALUE, "they are still being sent, so call this method again");
            }
        } finally {
            flushes.remove(flush);
            lock.unlock();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    private long awaitEndedWrites(long maxWaitNs, String consequence) {
        try {
            return writesEnded.awaitNanos(maxWaitNs);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "interrupted while waiting for " + pendingWrites + " writes; " + consequence,
                    interrupted);
        }
    }
}
