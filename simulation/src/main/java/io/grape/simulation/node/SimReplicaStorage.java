package io.grape.simulation.node;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.assembly.ReplicaStorage;
import io.grape.platform.Counters;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.reads.control.Purger;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.store.request.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.PurgeProgress;
import io.grape.store.storage.StoreFactory;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Gives a simulated process its replicas, whose snapshots are held in memory. */
final class SimReplicaStorage implements ReplicaStorage {
    private final NodeProcess.Environment environment;
    private final SessionRegistry registry;
    private final SplittableRandom random;

    SimReplicaStorage(NodeProcess.Environment environment, SessionRegistry registry, SplittableRandom random) {
        this.environment = environment;
        this.registry = registry;
        this.random = random;
    }

    @Override
    public List<Integer> storedGroups() {
        return IntStream.range(0, environment.snapshots().size())
                .filter(groupId -> environment.snapshots().get(groupId).index() > 0)
                .boxed()
                .toList();
    }

    @Override
    public Purger purger() {
        return _ -> PurgeProgress.DONE;
    }

    @Override
    public CompletableFuture<?> prepare(int groupId) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public Handle open(int groupId, LocalReplicas owner, BiFunction<StoreFactory, Replies, StateMachine> newState) {
        CheckedApplier applier = new CheckedApplier(
                environment.nodeId(),
                groupId,
                new ReplyPublisher(registry, groupId, owner::tableEpoch),
                environment.observer(),
                environment.settings().defect(),
                environment.network());
        StateMachine state = newState.apply(environment.stores(), applier);
        applier.state(state);
        SimSnapshotStore snapshots = environment.snapshots().get(groupId);
        SimSnapshotStore.Snapshot newest = snapshots.latest();
        if (newest != null) {
            SimSnapshotCodec.load(state, newest, environment.stores());
        }
        return new SimHandle(environment, groupId, owner.journalOf(groupId), state, snapshots, applier, random.split());
    }

    private record SimHandle(
            NodeProcess.Environment environment,
            int groupId,
            Journal journal,
            StateMachine state,
            SimSnapshotStore snapshots,
            CheckedApplier applier,
            SplittableRandom random)
            implements Handle {
        @Override
        public Counters<CheckpointCounter> counters() {
            return new Counters<>(CheckpointCounter.class);
        }

        @Override
        public List<Integer> initialVoters() {
            return environment.settings().knownVoters(groupId, environment.nodeId());
        }

        @Override
        public RaftTrace trace() {
            return environment.tracer().onStart(environment.nodeId(), journal.group(groupId));
        }

        @Override
        public Agents newAgents(RaftGroup raft, GroupSlot slot) {
            Membership members = snapshots.latest() == null
                    ? Membership.ofVoters(environment.settings().initialVoters(groupId))
                    : snapshots.membership();
            var snapshotter =
                    new SimSnapshotter(environment, journal, raft, state, slot.applied(), applier, members, random);
            snapshots.begin(snapshotter::onInstalled);
            var budget = ApplyAgent.Budget.of(NodeSettings.APPLY_BATCH);
            return new Agents(
                    new ApplyAgent(slot.log(), slot.published(), slot.applied(), snapshotter, budget), snapshotter);
        }

        @Override
        public boolean isStarted() {
            return true;
        }

        @Override
        public boolean tryStop() {
            return true;
        }

        @Override
        public CompletableFuture<?> delete(boolean keepBlocks) {
            snapshots.clear();
            return CompletableFuture.completedFuture(true);
        }
    }
}
