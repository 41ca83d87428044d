package io.grape.cluster.migration;

import io.grape.shards.migration.HandoffThrottle.Clients;
import io.grape.store.group.OwnedShards;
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
final class SealWaves {
    /** Maximum shards per batch, which is the number that one log entry can cover. */
    static final int MOST = OwnedShards.MOST_TOGETHER;

    /** The initial size, minimum size and growth increment of a batch under client load. */
    static final int FEW = 2;

    /** A batch that blocks writes for longer than this signals congestion. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause after a batch, as a multiple of the batch's duration. */
    static final int PAUSE_FACTOR = 4;

    /** The pause multiplier under congestion. */
    private static final int LONG_PAUSE_FACTOR = 16;

    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** The batch size resets to the minimum after this long without a batch. */
    static final long FORGOTTEN_NS = TimeUnit.SECONDS.toNanos(10);

    private final long lostNs;
    private final Map<Integer, Wave> waves = new HashMap<>();
    private Set<Integer> sealedBefore = new HashSet<>();
    private Set<Integer> sealedNow = new HashSet<>();
    private long lookNs;
    private Clients clients = Clients.NONE;

    private static final class Wave {
        private final long begunNs;
        private final int most;
        private int shards;
        /** When a shard of this batch was last observed sealed; initially the start time. */
        private long seenNs;

        Wave(long begunNs, int most) {
            this.most = most;
            this.begunNs = begunNs;
            this.seenNs = begunNs;
        }

        long tookNs() {
            return seenNs - begunNs;
        }
    }

    /** @param lostNs time after which a batch with no observed seal is presumed lost */
    SealWaves(long lostNs) {
        this.lostNs = lostNs;
    }

    /** Starts a poll, during which the caller must report every sealed shard to {@link #saw}. */
    void look(long nowNs, Clients now) {
        lookNs = nowNs;
        clients = now;
        Set<Integer> spare = sealedBefore;
        spare.clear();
        sealedBefore = sealedNow;
        sealedNow = spare;
    }

    /** Records that a shard leaving the group is sealed, or is not yet writable at its destination. */
    void saw(int source) {
        sealedNow.add(source);
        Wave wave = waves.get(source);
        if (wave != null) {
            wave.seenNs = lookNs;
        }
    }

    /** Adds a shard to the group's batch for this poll. Returns false if the shard must wait for a later batch. */
    boolean mayJoin(int source) {
        Wave wave = waves.get(source);
        if (wave == null || wave.begunNs != lookNs) {
            boolean isOnItsWay = wave != null && wave.seenNs == wave.begunNs && lookNs - wave.begunNs < lostNs;
            if (isOnItsWay || sealedBefore.contains(source) || sealedNow.contains(source)) {
                return false;
            }
            if (wave != null && lookNs - wave.seenNs < pauseAfter(wave)) {
                return false;
            }
            wave = new Wave(lookNs, mostAfter(wave));
            waves.put(source, wave);
        }
        if (wave.shards == wave.most) {
            return false;
        }
        wave.shards++;
        return true;
    }

    private long pauseAfter(Wave last) {
        long factor = isCongested(last) ? LONG_PAUSE_FACTOR : PAUSE_FACTOR;
        return clients == Clients.NONE ? 0 : Math.min(LONGEST_PAUSE_NS, factor * last.tookNs());
    }

    private int mostAfter(@Nullable Wave last) {
        if (clients == Clients.NONE) {
            return MOST;
        }
        if (last == null || lookNs - last.seenNs >= FORGOTTEN_NS) {
            return FEW;
        }
        return Math.clamp(isCongested(last) ? last.shards / 2 : last.shards + FEW, FEW, MOST);
    }

    private boolean isCongested(Wave last) {
        return clients == Clients.WAITING || last.tookNs() > SLOW_NS;
    }
}
