package io.grape.store.checkpoint;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/** Exposes new checkpoints to the Raft core and compacts the log that they cover. Runs on the pipeline thread. */
final class LogCompactionAgent implements Agent {
    private final RaftGroup group;
    private final Journal journal;
    private final GroupLog log;
    private final GroupSnapshots snapshots;
    private final NanoClock clock;
    private final int minFreeBatchBytes;

    LogCompactionAgent(RaftGroup group, Journal journal, GroupLog log, GroupSnapshots snapshots, NanoClock clock) {
        this.group = group;
        this.journal = journal;
        this.log = log;
        this.snapshots = snapshots;
        this.clock = clock;
        // The snapshot marker is small, but the batch must keep enough space for the next Raft event.
        this.minFreeBatchBytes = journal.remainingBatchBytes() / 2;
    }

    @Override
    @HotPath
    public int doWork() {
        boolean hasCapacity = journal.remainingBatchBytes() > minFreeBatchBytes;
        return snapshots.poll(group, journal, log, hasCapacity, clock.nanoTime());
    }

    @Override
    public String roleName() {
        return "compaction";
    }
}
