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
 * Lets the shards that leave a group be sealed together: while some are sealed the others wait, and then go all at once, as entries do that
 * wait for a force of the disk. Sealed one by one, so many would change their owner at so many moments that whoever reads a whole
 * collection would meet one of them nearly always.
 *
 * <p>A hand-off has some fifteen entries of three logs, whatever the shard holds, so many small shards take the processors from clients where a limit
 * on bytes does nothing. Where there are clients, waves begin small and have pauses between them. They grow as a window of TCP does (Chiu and Jain
 * 1989: additive increase, multiplicative decrease), and the sign of congestion is that clients wait longer than usual, or that the last wave itself was
 * slow. The second needs nothing to compare with, which a node that has just joined does not have.
 *
 * <p>What it keeps is a matter of pace, so nothing is lost with it. Thread: the inbound agent's.
 */
final class SealWaves {
    /** Shards of one wave: an entry of a log seals, reads and deletes them at once. */
    static final int MOST = OwnedShards.MOST_TOGETHER;

    /** The same for the first wave where there are clients, for the smallest, and what a wave grows by. */
    static final int FEW = 2;

    /** A wave is slow if writes to its shards waited longer. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause after a wave is so many times as long as the wave was. */
    static final int PAUSE_FACTOR = 4;

    /** The same with congestion. */
    private static final int LONG_PAUSE_FACTOR = 16;

    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** An older wave says nothing of the room that there is now. */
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
        /** When it was seen last; when it began, until it is. */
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

    /** @param lostNs after which a wave that nothing is seen of was lost */
    SealWaves(long lostNs) {
        this.lostNs = lostNs;
    }

    /** Every shard that is sealed is looked at once more. */
    void look(long nowNs, Clients now) {
        lookNs = nowNs;
        clients = now;
        Set<Integer> spare = sealedBefore;
        spare.clear();
        sealedBefore = sealedNow;
        sealedNow = spare;
    }

    /** A shard that leaves this group is sealed, or does not take writes yet where it went. */
    void saw(int source) {
        sealedNow.add(source);
        Wave wave = waves.get(source);
        if (wave != null) {
            wave.seenNs = lookNs;
        }
    }

    /** Returns whether one more shard of a group may be sealed at this look. */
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
