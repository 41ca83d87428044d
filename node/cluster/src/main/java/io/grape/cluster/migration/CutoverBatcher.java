package io.grape.cluster.migration;

import io.grape.store.capacity.ClientPressure.ClientLoad;
import io.grape.store.ownership.OwnedShards;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Batches the cutover of shards that leave the same group, in the manner of group commit: while one batch is sealed,
 * other shards wait for the next. Sealing shards one by one would change ownership so often that almost every
 * collection-wide read would overlap a change.
 *
 * <p>A migration costs about fifteen entries across three logs regardless of shard size, so a byte rate limit does
 * not stop many small shards from taking CPU time away from clients. Under client load, batches therefore start small
 * and are separated by pauses. Their size follows additive increase, multiplicative decrease (Chiu and Jain, 1989).
 * Congestion is signalled by elevated client latency or by a slow previous batch. The second signal also works on a
 * new node that has no latency baseline.
 *
 * <p>The state affects only pacing and is not persisted. Confined to the inbound agent's thread.
 */
final class CutoverBatcher {
    /** Maximum shards per batch, which is the number that one log entry can cover. */
    static final int MAX_BATCH_SIZE = OwnedShards.MAX_COMMANDS_PER_ENTRY;

    /** The initial size, minimum size and growth increment of a batch under client load. */
    static final int MIN_BATCH_SIZE = 2;

    /** A batch that blocks writes for longer than this signals congestion. */
    static final long SLOW_BATCH_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause after a batch, as a multiple of the batch's duration. */
    static final int PAUSE_FACTOR = 4;

    /** The pause multiplier under congestion. */
    private static final int CONGESTED_PAUSE_FACTOR = 16;

    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** The batch size resets to the minimum after this long without a batch. */
    static final long RESET_AFTER_NS = TimeUnit.SECONDS.toNanos(10);

    private final long timeoutNs;
    private final Map<Integer, Batch> batches = new HashMap<>();
    private Set<Integer> sealedLastPoll = new HashSet<>();
    private Set<Integer> sealedThisPoll = new HashSet<>();
    private long pollNs;
    private ClientLoad clientLoad = ClientLoad.NONE;

    private static final class Batch {
        private final long startNs;
        private final int capacity;
        private int size;
        /** When a shard of this batch was last observed sealed; initially the start time. */
        private long lastSealedNs;

        Batch(long startNs, int capacity) {
            this.capacity = capacity;
            this.startNs = startNs;
            this.lastSealedNs = startNs;
        }

        long durationNs() {
            return lastSealedNs - startNs;
        }
    }

    /** @param timeoutNs time after which a batch with no observed seal is presumed lost */
    CutoverBatcher(long timeoutNs) {
        this.timeoutNs = timeoutNs;
    }

    /** Starts a poll, during which the caller must report every sealed shard to {@link #onSealed}. */
    void startPoll(long nowNs, ClientLoad currentLoad) {
        pollNs = nowNs;
        clientLoad = currentLoad;
        Set<Integer> spare = sealedLastPoll;
        spare.clear();
        sealedLastPoll = sealedThisPoll;
        sealedThisPoll = spare;
    }

    /** Records that a shard leaving the group is sealed, or is not yet writable at its destination. */
    void onSealed(int source) {
        sealedThisPoll.add(source);
        Batch batch = batches.get(source);
        if (batch != null) {
            batch.lastSealedNs = pollNs;
        }
    }

    /** Adds a shard to the group's batch for this poll. Returns false if the shard must wait for a later batch. */
    boolean tryAdd(int source) {
        Batch batch = batches.get(source);
        if (batch == null || batch.startNs != pollNs) {
            boolean isInFlight =
                    batch != null && batch.lastSealedNs == batch.startNs && pollNs - batch.startNs < timeoutNs;
            if (isInFlight || sealedLastPoll.contains(source) || sealedThisPoll.contains(source)) {
                return false;
            }
            if (batch != null && pollNs - batch.lastSealedNs < pauseAfterNs(batch)) {
                return false;
            }
            batch = new Batch(pollNs, nextCapacity(batch));
            batches.put(source, batch);
        }
        if (batch.size == batch.capacity) {
            return false;
        }
        batch.size++;
        return true;
    }

    private long pauseAfterNs(Batch last) {
        long factor = isCongested(last) ? CONGESTED_PAUSE_FACTOR : PAUSE_FACTOR;
        return clientLoad == ClientLoad.NONE ? 0 : Math.min(MAX_PAUSE_NS, factor * last.durationNs());
    }

    private int nextCapacity(@Nullable Batch last) {
        if (clientLoad == ClientLoad.NONE) {
            return MAX_BATCH_SIZE;
        }
        if (last == null || pollNs - last.lastSealedNs >= RESET_AFTER_NS) {
            return MIN_BATCH_SIZE;
        }
        return Math.clamp(
                isCongested(last) ? last.size / 2 : last.size + MIN_BATCH_SIZE, MIN_BATCH_SIZE, MAX_BATCH_SIZE);
    }

    private boolean isCongested(Batch last) {
        return clientLoad == ClientLoad.DEGRADED || last.durationNs() > SLOW_BATCH_NS;
    }
}
