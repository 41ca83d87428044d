package io.grape.simulation.node;

import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalSyncAgent;
import java.util.SplittableRandom;

/**
 * Runs the journal sync agent with simulated disk latency. Data becomes durable at either the start or the end of a
 * sync, chosen at random, but the pipeline observes it only at the end.
 */
final class SimJournalSync {
    private static final long MIN_LATENCY_NS = 100_000;
    private static final long MAX_LATENCY_NS = 2_000_000;

    private final Journal journal;
    private final JournalSyncAgent agent;
    private final SplittableRandom random;
    private final Runnable onSynced;
    private boolean isRunning;
    private boolean isPersisted;
    private long endNs;
    private long visiblePosition;
    private long extraLatencyNs;

    /**
     * Creates the driver.
     *
     * @param onSynced called when all written data has become durable
     */
    SimJournalSync(Journal journal, JournalSyncAgent agent, SplittableRandom random, Runnable onSynced) {
        this.journal = journal;
        this.agent = agent;
        this.random = random;
        this.onSynced = onSynced;
        this.visiblePosition = agent.durablePosition();
    }

    /** Sets the additional latency of every sync, including one that is running. */
    void setExtraLatency(long latencyNs) {
        extraLatencyNs = latencyNs;
    }

    /** Returns the durable position that is visible to the pipeline. */
    long visiblePosition() {
        return visiblePosition;
    }

    void doWork(long nowNs) {
        if (!isRunning) {
            startSync(nowNs);
        } else if (nowNs - endNs >= extraLatencyNs) {
            if (!isPersisted) {
                sync();
            }
            visiblePosition = agent.durablePosition();
            isRunning = false;
        }
    }

    private void startSync(long nowNs) {
        if (journal.writtenPosition() <= agent.durablePosition()) {
            return;
        }
        isRunning = true;
        endNs = nowNs + MIN_LATENCY_NS + random.nextLong(MAX_LATENCY_NS - MIN_LATENCY_NS);
        isPersisted = random.nextBoolean();
        if (isPersisted) {
            sync();
        }
    }

    private void sync() {
        agent.doWork();
        onSynced.run();
    }
}
