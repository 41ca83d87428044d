package io.grape.raft.journal;

import io.grape.codecs.FaultException;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.jspecify.annotations.Nullable;

/**
 * Syncs the journal according to the {@link SyncPolicy} and publishes the durable position.
 *
 * <p>Implements group commit without timers: everything written during one sync is covered by the next. Runs on its
 * own agent thread; {@link #durablePosition} and {@link #failure} may be called from any thread.
 */
public final class JournalSyncAgent implements Agent {
    private final Journal journal;
    private final LongSupplier nanoClock;
    private final Listener listener;
    private final SyncPolicy policy;
    private final long asyncSyncIntervalNs;
    private long lastSyncNs;
    private boolean started;
    private volatile long durablePosition;
    private volatile @Nullable FaultException failure;

    /** Receives sync results. Called on the agent's thread; must not block. */
    public interface Listener {
        /** Called when writes before {@code position} may be acknowledged. */
        void onDurable(long position);

        /** Called after each sync with its duration. */
        default void onSynced(long durationNs) {}

        /** Called when a sync fails. The node must stop without acknowledging any pending write. */
        void onSyncFailed(FaultException fault);
    }

    /**
     * @param journal journal to sync; its configuration supplies the policy
     * @param nanoClock monotonic clock, used to schedule {@link SyncPolicy#ASYNC} syncs and to time syncs
     * @param listener notified after {@link #durablePosition} advances
     */
    public JournalSyncAgent(Journal journal, LongSupplier nanoClock, Listener listener) {
        this.journal = journal;
        this.nanoClock = nanoClock;
        this.listener = listener;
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

    /** Returns the failure that stopped this agent, or null if there is none. Thread-safe. */
    public @Nullable FaultException failure() {
        return failure;
    }

    @Override
    public int doWork() {
        long written = journal.writtenPosition();
        int work = 0;
        try {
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
        } catch (FaultException e) {
            failure = e;
            listener.onSyncFailed(e);
            throw new AgentTerminationException(e);
        }
        if (written > durablePosition) {
            durablePosition = written;
            listener.onDurable(written);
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
        listener.onSynced(nanoClock.getAsLong() - startNs);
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
