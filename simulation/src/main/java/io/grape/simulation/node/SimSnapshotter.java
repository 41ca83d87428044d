package io.grape.simulation.node;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.StoreFactory;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Takes in-memory snapshots at random intervals and compacts the log. This exercises the
 * production log compaction and segment recycling code without checkpoint files.
 */
final class SimSnapshotter implements EntryApplier, Agent {
    private static final int MIN_INTERVAL_ENTRIES = 30;
    private static final int MAX_INTERVAL_ENTRIES = 120;
    private static final int TRAILING_ENTRIES = 10;

    private final Journal journal;
    private final NanoClock clock;
    private final GroupLog log;
    private final RaftGroup raft;
    private final StateMachine stateMachine;
    private final SimSnapshotStore snapshots;
    private final Sequence applied;
    private final EntryApplier delegate;
    private final StoreFactory stores;
    private final SplittableRandom random;
    private final int minFreeBatchBytes;
    private Membership members;
    private long nextSnapshotIndex;

    /**
     * Creates a snapshotter.
     *
     * @param initialMembership membership in the latest snapshot, or the initial membership if there is none
     * @param random source of the snapshot intervals
     */
    SimSnapshotter(
            NodeProcess.Environment environment,
            Journal journal,
            RaftGroup raft,
            StateMachine state,
            Sequence applied,
            EntryApplier delegate,
            Membership initialMembership,
            SplittableRandom random) {
        this.journal = journal;
        this.log = journal.group(raft.config().groupId());
        this.raft = raft;
        this.stateMachine = state;
        this.snapshots = environment.snapshots().get(log.groupId());
        this.clock = environment.clock();
        this.applied = applied;
        this.delegate = delegate;
        this.members = initialMembership;
        this.random = random;
        this.stores = environment.stores();
        this.minFreeBatchBytes = journal.remainingBatchBytes() / 2;
        this.nextSnapshotIndex = applied.get() + randomInterval();
    }

    private long randomInterval() {
        return MIN_INTERVAL_ENTRIES + random.nextLong(MAX_INTERVAL_ENTRIES - MIN_INTERVAL_ENTRIES);
    }

    @Override
    public void apply(long index, short entryType, DirectBuffer payload, int offset, int length) {
        if (entryType == EntryType.CONFIGURATION.value()) {
            Membership decoded = ConfigurationCodec.decode(payload, offset, length);
            if (decoded == null) {
                throw new IllegalStateException("configuration entry " + index + " cannot be decoded");
            }
            members = decoded;
        }
        delegate.apply(index, entryType, payload, offset, length);
    }

    @Override
    public boolean isApplying() {
        return delegate.isApplying();
    }

    @Override
    public void resume() {
        delegate.resume();
    }

    /** Replaces the replica's state with that of an installed snapshot. */
    void onInstalled(SimSnapshotStore.Snapshot snapshot) {
        while (isApplying()) {
            resume();
        }
        SimSnapshotCodec.load(stateMachine, snapshot, stores);
        members = snapshot.membership();
        applied.set(snapshot.index());
        nextSnapshotIndex = snapshot.index() + randomInterval();
    }

    @Override
    public int doWork() {
        long nowNs = clock.nanoTime();
        long index = applied.get();
        if (index >= nextSnapshotIndex && !isApplying() && raft.streamedSnapshotIndex(nowNs) == Long.MAX_VALUE) {
            snapshots.add(new SimSnapshotStore.Snapshot(
                    index, log.termAt(index), members, SimSnapshotCodec.save(stateMachine)));
            nextSnapshotIndex = index + randomInterval();
        }
        long compactTo = snapshots.index() - TRAILING_ENTRIES;
        if (compactTo >= log.firstIndex() && journal.remainingBatchBytes() > minFreeBatchBytes) {
            raft.compactTo(compactTo, nowNs);
        }
        return 0;
    }

    @Override
    public String roleName() {
        return "snapshots";
    }
}
