package io.grape.raft.journal;

import io.grape.common.FaultException;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;

/**
 * Syncs the journal according to the {@link SyncPolicy} and publishes the durable position.
 *
 * <p>Implements group commit without timers: everything written during one sync is covered by the next. Runs on its
 * own agent thread; {@link #durablePosition} may be called from any thread. A failed sync throws a {@link
 * FaultException}, after which the node must stop without acknowledging any pending write.
 */
public final class JournalSyncAgent implements Agent {
    private final Journal journal;
    private final LongSupplier nanoClock;
    private final LongConsumer onSynced;
    private final SyncPolicy policy;
    private final long asyncSyncIntervalNs;
    private long lastSyncNs;
    private boolean started;
    private volatile long durablePosition;

    /**
     * @param journal journal to sync; its configuration supplies the policy
     * @param nanoClock monotonic clock, used to schedule {@link SyncPolicy#ASYNC} syncs and to time syncs
     * @param onSynced receives the duration of each sync in nanoseconds, on the agent's thread; must not block
     */
    public JournalSyncAgent(Journal journal, LongSupplier nanoClock, LongConsumer onSynced) {
        this.journal = journal;
        this.nanoClock = nanoClock;
        this.onSynced = onSynced;
        this.policy = journal.config().syncPolicy();
        this.asyncSyncIntervalNs = journal.config().asyncSyncIntervalNs();
        this.durablePosition = journal.writtenPosition();
    }

    /**
     * Returns the position up to which writes may be acknowledged: the synced position under
     * {@link SyncPolicy#FORCE}, otherwise the written position. Thread-safe.
     */
    public long durablePosition() {
        return durablePosition;
    }

    @Override
    public int doWork() {
        long written = journal.writtenPosition();
        int work = 0;
        if (policy == SyncPolicy.FORCE && written > durablePosition) {
            sync();
            work++;
        } else if (policy == SyncPolicy.ASYNC) {
            work += syncIfDue();
        } else if (policy == SyncPolicy.NONE && journal.needsSync()) {
            // A segment can be recycled only after the data that follows it is on disk.
            sync();
            work++;
        }
        if (written > durablePosition) {
            durablePosition = written;
            work++;
        }
        return work;
    }

    @Override
    public String roleName() {
        return "grape-sync-" + journal.config().pipelineId();
    }

    private void sync() {
        long startNs = nanoClock.getAsLong();
        journal.sync();
        onSynced.accept(nanoClock.getAsLong() - startNs);
    }

    private int syncIfDue() {
        long nowNs = nanoClock.getAsLong();
        if (!started) {
            started = true;
            lastSyncNs = nowNs;
        }
        if (nowNs - lastSyncNs < asyncSyncIntervalNs || journal.syncedPosition() == journal.writtenPosition()) {
            return 0;
        }
        sync();
        lastSyncNs = nowNs;
        return 1;
    }
}
