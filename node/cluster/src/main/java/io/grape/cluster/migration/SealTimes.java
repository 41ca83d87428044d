package io.grape.cluster.migration;

import io.grape.platform.HotPath;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * For how long writes to shards waited, as this node saw its replicas of both groups: from the seal until the destination took writes, or the
 * source went on. As fine as the looks of {@link HandoffDuty}, a millisecond.
 *
 * <p>A seal counts where the source or the destination was led at some moment of it, because that is where writes wait. Another replica may be reading a log
 * of long ago, at whatever pace.
 *
 * <p>Thread: the inbound agent's writes; any reads.
 */
public final class SealTimes {
    private final Int2ObjectHashMap<Open> open = new Int2ObjectHashMap<>();
    private final Map<Integer, Long> last = new ConcurrentHashMap<>();
    private volatile long sumNs;
    private volatile long count;
    private volatile long maxNs;

    private record Open(long migrationId, long sinceNs, boolean hasLed) {}

    /**
     * Looks at a shard that is being handed over.
     *
     * @param isWaiting whether the source is sealed, or the destination owns the shard and takes no writes yet
     * @param leads     whether this node leads one of the two groups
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

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private void close(int shard, long durationNs) {
        last.put(shard, durationNs);
        sumNs += durationNs;
        count++;
        maxNs = Math.max(maxNs, durationNs);
    }

    /** Returns for how long writes to a shard waited the last time that it was sealed; 0 if it was not. */
    public long lastNs(int shard) {
        return last.getOrDefault(shard, 0L);
    }

    /** Returns the sum of all waits, nanoseconds. */
    @HotPath
    public long sumNs() {
        return sumNs;
    }

    /** Returns how often a shard was sealed and went on. */
    @HotPath
    public long count() {
        return count;
    }

    /** Returns the longest wait, nanoseconds. */
    @HotPath
    public long maxNs() {
        return maxNs;
    }
}
