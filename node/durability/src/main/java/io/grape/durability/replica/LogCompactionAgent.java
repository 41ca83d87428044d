package io.grape.durability.replica;

import io.grape.durability.snapshot.GroupSnapshots;
import io.grape.durability.snapshot.SnapshotWorker;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Exposes new checkpoints to the Raft core, compacts the log that they cover, and releases the files that a finished
 * repair makes obsolete. Runs on the pipeline thread.
 */
record LogCompactionAgent(
        RaftGroup group,
        Journal journal,
        GroupLog log,
        GroupSnapshots snapshots,
        DiscardedReplicas discarded,
        SnapshotWorker worker,
        NanoClock clock,
        int minFreeBatchBytes)
        implements Agent {
    @Override
    @HotPath
    public int doWork() {
        discarded.deleteIfRepaired(worker);
        boolean hasCapacity = journal.remainingBatchBytes() > minFreeBatchBytes;
        return snapshots.poll(group, journal, log, hasCapacity, clock.nanoTime());
    }

    @Override
    public String roleName() {
        return "compaction";
    }
}
