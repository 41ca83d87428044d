package io.grape.durability.replica;

import io.grape.durability.checkpoint.OnDemandPool;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotBlockCache;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.platform.CpuAffinity;
import io.grape.platform.RateLimiter;
import io.grape.store.capacity.ClientPressure;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Threads and buffers that a node's groups share for checkpoints and snapshots. Sharing bounds resource use when many
 * groups checkpoint at once, as they do on shutdown.
 *
 * <p>Thread-safe. Close it after the groups.
 */
public final class CheckpointResources implements AutoCloseable {
    /** Maximum number of concurrent checkpoint writes, and separately of verifications. */
    static final int CONCURRENCY = 4;

    /** Rate at which all groups together verify their recovered checkpoints: an eighth of what a slow cloud disk reads. */
    private static final long VERIFIED_BYTES_PER_SECOND = 16 << 20;

    private final RateLimiter verificationRate =
            new RateLimiter(VERIFIED_BYTES_PER_SECOND, TimeUnit.MILLISECONDS.toNanos(250));
    private final SnapshotSendLimiter sendLimiter;
    private final ClientPressure pressure;
    private final LogRetention.Budget retention;
    private final Map<Integer, SnapshotBlockCache> blockCaches = new ConcurrentHashMap<>();
    private final ExecutorService writers;
    private final ExecutorService verifiers;

    /**
     * @param sendLimiter node-wide limits on sending snapshots
     * @param pressure slows checkpoints and compaction
     * @param retention limits the log that is kept for missing replicas
     * @param name prefix for thread names
     */
    public CheckpointResources(
            SnapshotSendLimiter sendLimiter, ClientPressure pressure, LogRetention.Budget retention, String name) {
        this.sendLimiter = sendLimiter;
        this.pressure = pressure;
        this.retention = retention;

        // Keep these threads alive, because starting one would block the apply thread that submits the task.
        this.writers = Executors.newFixedThreadPool(CONCURRENCY, CpuAffinity.unboundThreads(name + "-checkpoints"));
        this.verifiers = OnDemandPool.create(CONCURRENCY, name + "-verifier");
    }

    LogRetention.Budget retention() {
        return retention;
    }

    ClientPressure pressure() {
        return pressure;
    }

    SnapshotSendLimiter sendLimiter() {
        return sendLimiter;
    }

    /** Returns the block cache of a pipeline, which only that pipeline's thread may use. */
    SnapshotBlockCache blockCache(int pipelineId) {
        return blockCaches.computeIfAbsent(pipelineId, _ -> new SnapshotBlockCache(sendLimiter.maxStreams()));
    }

    Executor writers() {
        return writers;
    }

    /** Returns how long a verifier must pause after reading the bytes. */
    long verificationPauseNs(int bytes, long nowNs) {
        return verificationRate.reserve(bytes, nowNs);
    }

    Executor verifiers() {
        return verifiers;
    }

    /** Shuts the pools down without waiting, since each group has already awaited its own tasks. */
    @Override
    public void close() {
        writers.shutdown();
        verifiers.shutdown();
    }
}
