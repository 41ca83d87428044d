package io.grape.node;

import io.grape.common.FaultException;
import io.grape.durability.CollectionStores;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.replica.CheckpointResources;
import io.grape.durability.replica.GroupCheckpoints;
import io.grape.durability.replica.MissingLogCheck;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.assembly.ReplicaStorage;
import io.grape.platform.Counters;
import io.grape.platform.CpuAffinity;
import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.reads.control.Purger;
import io.grape.server.metrics.ReplyRecorder;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.group.HostedGroups;
import io.grape.store.history.HistoryKeeper;
import io.grape.store.request.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.StoreFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;

/** Keeps each replica in two directories, for its checkpoints and its stores. Thread-safe; close it after the threads. */
final class FileReplicaStorage implements ReplicaStorage, AutoCloseable {
    private static final int APPLY_BATCH = 256;

    /** How long a group may use the apply thread before yielding to the next. It may overrun by one entry. */
    private static final long APPLY_TIME_SLICE_NS = TimeUnit.MICROSECONDS.toNanos(250);

    private final DataDirectory data;
    private final CollectionStores stores;
    private final StorageOpener node;
    private final SessionRegistry sessions;
    private final CheckpointResources shared;
    private final HistoryKeeper history;
    /** By pipeline, for the replies of its apply thread. */
    private final List<ReplyRecorder> recorders;

    private final ExecutorService files;
    private final Purger purger;
    private final Map<Integer, FileHandle> open = new ConcurrentSkipListMap<>();

    FileReplicaStorage(
            StorageOpener node,
            CollectionStores stores,
            SessionRegistry sessions,
            List<Journal> journals,
            CheckpointResources shared,
            HistoryKeeper history) {
        this.history = history;
        this.node = node;
        this.data = node.data();
        this.stores = stores;
        this.sessions = sessions;
        this.shared = shared;
        this.recorders = journals.stream()
                .map(_ -> sessions.requestMetrics().newRecorder())
                .toList();
        this.purger = new NodePurger(data, this::checkpointsByGroup, journals);
        this.files = Executors.newSingleThreadExecutor(
                CpuAffinity.unboundThreads("grape-" + node.config().nodeId() + "-replica-files"));
    }

    @Override
    public List<Integer> storedGroups() {
        return data.groupIds();
    }

    @Override
    public CompletableFuture<?> prepare(int groupId) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        DurableFile.createDirectories(data.directories(groupId).manifests());
                        DurableFile.createDirectories(data.directories(groupId).collections());
                    } catch (IOException ex) {
                        throw new UncheckedIOException(ex);
                    }
                },
                files);
    }

    @Override
    public Handle open(int groupId, LocalReplicas owner, BiFunction<StoreFactory, Replies, StateMachine> newState) {
        Journal journal = owner.journalOf(groupId);
        var replies = new ReplyPublisher(
                sessions,
                groupId,
                owner::tableEpoch,
                recorders.get(journal.config().pipelineId()));
        replies.setDisk(node.telemetry().budget().disk());
        StateMachine state = newState.apply(stores.factoryFor(groupId), replies);
        try {
            stores.setQuarantine(groupId, state.quarantine());
            int nodeId = journal.config().nodeId();
            GroupReplicas placement = owner.cluster().replicas().group(groupId);
            // The target of a pending move may have received nothing yet.
            boolean isOnlyCopy = placement != null && placement.voters().equals(List.of(nodeId));

            GroupCheckpoints.Setup setup = checkpointSetup(groupId, state, journal, isOnlyCopy);
            try {
                MissingLogCheck.check(setup, placement, nodeId);
            } catch (FaultException ex) {
                throw node.journalOpener().onFailure(ex);
            }
            var handle = new FileHandle(setup, GroupCheckpoints.open(setup));
            open.put(groupId, handle);
            if (groupId != HostedGroups.METADATA) {
                Checkpoint recovered = handle.checkpoints.newest();
                long index = recovered == null ? 0 : recovered.index();
                state.stores()
                        .history()
                        .open(
                                setup.directories().history(),
                                history,
                                index,
                                state.stores().collections());
            }
            if (groupId > data.clusterParams().groups()) {
                // Recovery needs a checkpoint for every group in the shard table, even those created after bootstrap.
                handle.checkpoints.request();
            }
            return handle;
        } catch (RuntimeException | Error ex) {
            CloseHelper.close(ex::addSuppressed, state);
            throw ex;
        }
    }

    private GroupCheckpoints.Setup checkpointSetup(
            int groupId, StateMachine state, Journal journal, boolean isOnlyCopy) {
        return new GroupCheckpoints.Setup(
                data.directories(groupId),
                state,
                stores,
                journal,
                journal.group(groupId),
                Membership.ofVoters(node.initialVoters(groupId)),
                node.config().checkpointPolicy(groupId),
                shared,
                journal.isForRepair() && !isOnlyCopy,
                node.environment().clock(),
                node.fatalHandler()::stop,
                step -> NodeTelemetry.recordCheckpointStep(groupId, step),
                "grape-" + node.config().nodeId() + "-checkpoint-" + groupId);
    }

    @Override
    public Purger purger() {
        return purger;
    }

    private Map<Integer, GroupCheckpoints> checkpointsByGroup() {
        Map<Integer, GroupCheckpoints> all = new TreeMap<>();
        open.forEach((groupId, handle) -> all.put(groupId, handle.checkpoints));
        return all;
    }

    /** Returns the keeper of the replicas' history. */
    HistoryKeeper history() {
        return history;
    }

    /** Schedules a check of every manifest. */
    void scrubManifests() {
        open.values().forEach(handle -> handle.checkpoints.scrubManifest());
    }

    /** Schedules the verification of the checkpoints that were loaded at startup. */
    void verifyInBackground() {
        open.values().forEach(handle -> handle.checkpoints.verifyInBackground());
    }

    @Override
    public void close() {
        files.close();
        CloseHelper.closeAll(List.copyOf(open.values()).reversed());
    }

    private final class FileHandle implements Handle, AutoCloseable {
        private final GroupCheckpoints.Setup setup;
        private final GroupCheckpoints checkpoints;

        FileHandle(GroupCheckpoints.Setup setup, GroupCheckpoints checkpoints) {
            this.setup = setup;
            this.checkpoints = checkpoints;
        }

        @Override
        public StateMachine state() {
            return setup.machine();
        }

        @Override
        public SnapshotStore snapshots() {
            return checkpoints.snapshots();
        }

        @Override
        public Counters<CheckpointCounter> counters() {
            return checkpoints.counters();
        }

        @Override
        public List<Integer> initialVoters() {
            return setup.initialMembers().incomingVoters();
        }

        @Override
        public Agents newAgents(RaftGroup raft, GroupSlot slot) {
            var budget = new ApplyAgent.Budget(APPLY_BATCH, APPLY_TIME_SLICE_NS, setup.clock());
            var apply = new ApplyAgent(slot.log(), slot.published(), slot.applied(), checkpoints.applier(), budget);
            return new Agents(
                    checkpoints.wrapApplyAgent(apply, slot.applied()), checkpoints.newLogCompactionAgent(raft));
        }

        @Override
        public boolean isStarted() {
            return checkpoints.isStarted();
        }

        @Override
        public boolean tryStop() {
            return checkpoints.tryStop();
        }

        @Override
        public CompletableFuture<?> delete(boolean keepBlocks) {
            open.remove(setup.log().groupId());
            return CompletableFuture.runAsync(
                    () -> {
                        state().stores().history().close();
                        checkpoints.delete(keepBlocks);
                        try {
                            Directories.deleteTree(setup.directories().history());
                        } catch (IOException ex) {
                            throw new UncheckedIOException(ex);
                        }
                    },
                    files);
        }

        @Override
        public void close() {
            CloseHelper.closeAll(checkpoints, state().stores().history(), state());
        }
    }
}
