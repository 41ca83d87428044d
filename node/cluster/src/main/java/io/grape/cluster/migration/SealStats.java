package io.grape.cluster.migration;

import io.grape.platform.HotPath;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Measures how long migrations block writes: from the seal until the destination opens the shard or the source
 * unseals it. The resolution is the poll interval of {@link MigrationDriver}, about one millisecond.
 *
 * <p>A seal is recorded only if this node led the source or destination at some point during it, because writes wait
 * at the leader. A follower may be replaying old entries, so its timings are meaningless.
 *
 * <p>Updated only on the inbound agent's thread, and readable from any thread.
 */
public final class SealStats {
    private final Int2ObjectHashMap<ActiveSeal> activeSeals = new Int2ObjectHashMap<>();
    private final Map<Integer, Long> lastDurationsNs = new ConcurrentHashMap<>();
    private volatile long sumNs;
    private volatile long count;
    private volatile long maxNs;

    private record ActiveSeal(long migrationId, long startNs, boolean wasLeader) {}

    /**
     * Records the current state of a migrating shard.
     *
     * @param blocksWrites whether the source is sealed, or the destination owns the shard but does not accept writes
     *     yet
     * @param isLeader whether this node leads the source or the destination
     */
    void observe(int shard, long migrationId, boolean blocksWrites, boolean isLeader, long nowNs) {
        ActiveSeal seal = activeSeals.get(shard);
        if (seal != null && seal.migrationId() != migrationId) {
            activeSeals.remove(shard);
            seal = null;
        }
        if (seal == null) {
            if (blocksWrites) {
                activeSeals.put(shard, new ActiveSeal(migrationId, nowNs, isLeader));
            }
        } else if (!blocksWrites) {
            activeSeals.remove(shard);
            if (seal.wasLeader()) {
                recordDuration(shard, nowNs - seal.startNs());
            }
        } else if (isLeader && !seal.wasLeader()) {
            activeSeals.put(shard, new ActiveSeal(migrationId, seal.startNs(), true));
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void recordDuration(int shard, long durationNs) {
        lastDurationsNs.put(shard, durationNs);
        sumNs += durationNs;
        count++;
        maxNs = Math.max(maxNs, durationNs);
    }

    /** Returns the duration of the shard's most recent seal, or 0 if it was never sealed. */
    public long lastNs(int shard) {
        return lastDurationsNs.getOrDefault(shard, 0L);
    }

    /** Returns the total duration of all completed seals. */
    @HotPath
    public long sumNs() {
        return sumNs;
    }

    /** Returns the number of completed seals. */
    @HotPath
    public long count() {
        return count;
    }

    /** Returns the duration of the longest seal. */
    @HotPath
    public long maxNs() {
        return maxNs;
    }
}
