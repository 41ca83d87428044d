package io.grape.cluster.migration;

import io.grape.platform.HotPath;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Measures how long migrations block writes: from the seal until the destination opens the shard or the source
 * unseals it. The resolution is the poll interval of {@link HandoffDuty}, about one millisecond.
 *
 * <p>A seal is recorded only if this node led the source or destination at some point during it, because writes wait
 * at the leader. A follower may be replaying old entries, so its timings are meaningless.
 *
 * <p>Updated only on the inbound agent's thread, and readable from any thread.
 */
public final class SealTimes {
    private final Int2ObjectHashMap<Open> open = new Int2ObjectHashMap<>();
    private final Map<Integer, Long> last = new ConcurrentHashMap<>();
    private volatile long sumNs;
    private volatile long count;
    private volatile long maxNs;

    private record Open(long migrationId, long sinceNs, boolean hasLed) {}

    /**
     * Records the current state of a migrating shard.
     *
     * @param isWaiting whether the source is sealed, or the destination owns the shard but does not accept writes yet
     * @param leads whether this node leads the source or the destination
     */
    void saw(int shard, long migrationId, boolean isWaiting, boolean leads, long nowNs) {
        Open since = open.get(shard);
        if (since != null && since.migrationId() != migrationId) {
            open.remove(shard);
            since = null;
        }
        if (since == null) {
            if (isWaiting) {
                open.put(shard, new Open(migrationId, nowNs, leads));
            }
        } else if (!isWaiting) {
            open.remove(shard);
            if (since.hasLed()) {
                close(shard, nowNs - since.sinceNs());
            }
        } else if (leads && !since.hasLed()) {
            open.put(shard, new Open(migrationId, since.sinceNs(), true));
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void close(int shard, long durationNs) {
        last.put(shard, durationNs);
        sumNs += durationNs;
        count++;
        maxNs = Math.max(maxNs, durationNs);
    }

    /** Returns the duration of the shard's most recent seal, or 0 if it was never sealed. */
    public long lastNs(int shard) {
        return last.getOrDefault(shard, 0L);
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
