package io.grape.raft.core;

import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.liveness.FrameSink;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import io.grape.raft.core.liveness.NodeLiveness;
import io.grape.raft.spec.TraceRecorder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/** A replica with a simulated log and disk, driven in batches in the same way as by the pipeline. */
final class SimReplica {
    /** A message in flight. */
    record Packet(int from, int to, byte[] bytes) {}

    private record PendingSync(int operations, long currentTerm, long term, long index, List<Packet> deferredPackets) {}

    final int nodeId;
    final MemoryLog log = new MemoryLog();
    final MemorySnapshots snapshots = new MemorySnapshots();
    final RaftOutput out;
    private final HeartbeatAdapter heartbeat = new HeartbeatAdapter();
    private NodeLiveness liveness;
    private HeartbeatPublisher heartbeatPublisher;
    private RaftConfig config;
    private final RaftRules rules;
    private final Consumer<Packet> network;
    private final Consumer<SimReplica> check;
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();
    private final TraceRecorder recorder;
    private int syncingOperations;
    private int survivingOperations;
    RaftGroup group;
    /** Log contents before each wipe or rollback. These entries were durable when they counted towards a quorum. */
    final List<MemoryLog> lostLogs = new ArrayList<>();

    private int totalStarts;
    boolean up = true;
    long checkedCommit;
    long checkedInstalls;

    /**
     * @param coalesceHeartbeats whether heartbeats are coalesced, as in the pipeline
     * @param recorder receives this replica's events; may be null
     */
    SimReplica(
            RaftConfig config,
            RaftRules rules,
            boolean coalesceHeartbeats,
            Consumer<Packet> network,
            Consumer<SimReplica> check,
            TraceRecorder recorder) {
        this.out = new RaftOutput(coalesceHeartbeats, _ -> 0);
        this.nodeId = config.nodeId();
        this.config = config;
        this.rules = rules;
        this.network = network;
        this.check = check;
        this.recorder = recorder;
        this.liveness = newLiveness(config);
        this.heartbeatPublisher = newHeartbeatPublisher(config);
        this.group = newGroup(HardState.NEW, 0);
    }

    private RaftGroup newGroup(HardState recovered, long nowNs) {
        RaftTrace trace = recorder == null ? RaftTrace.NONE : recorder.traceFor(nodeId);
        return new RaftGroup(config, log, snapshots, recovered, nowNs, trace, rules);
    }

    private static HeartbeatPublisher newHeartbeatPublisher(RaftConfig config) {
        return new HeartbeatPublisher(config.nodeId(), config.incarnation(), config.storageId());
    }

    private static NodeLiveness newLiveness(RaftConfig config) {
        return new NodeLiveness(
                config.timing().electionTimeoutNs(), config.timing().livenessIntervalNs());
    }

    /** Runs one batch with the given input, then sends the messages that need not wait for a sync. */
    void batch(long nowNs, Consumer<RaftGroup> input) {
        ReplicaView before = ReplicaView.of(group);
        input.accept(group);
        RaftInvariants.check(before, ReplicaView.of(group));
        group.endOfBatch(nowNs, out);
        packets(out.sendNow()).forEach(network);
        sendFrames(nowNs);
        int operations = log.stagedCount() - syncingOperations;
        if (operations > 0) {
            syncingOperations += operations;
            pendingSyncs.add(new PendingSync(
                    operations, group.term(), group.state().lastTerm(), log.lastIndex(), new ArrayList<>()));
        }
        Consumer<Packet> release =
                pendingSyncs.isEmpty() ? network : pendingSyncs.peekLast().deferredPackets()::add;
        packets(out.sendOnceDurable()).forEach(release);
        check.accept(this);
        out.clear();
    }

    /** Completes the oldest pending sync. */
    void completeSync(long nowNs) {
        PendingSync sync = pendingSyncs.poll();
        if (sync == null) {
            return;
        }
        log.sync(sync.operations());
        syncingOperations -= sync.operations();
        if (recorder != null) {
            recorder.synced(nodeId, sync.operations());
        }
        sync.deferredPackets().forEach(network);
        batch(nowNs, g -> {
            g.onDurable(sync.term(), sync.index(), nowNs, out);
            g.onTermDurable(sync.currentTerm(), nowNs, out);
        });
    }

    int pendingSyncCount() {
        return pendingSyncs.size();
    }

    int unsyncedOperations() {
        return log.stagedCount();
    }

    void crash(int survivingOperations) {
        up = false;
        this.survivingOperations = survivingOperations;
        pendingSyncs.clear();
        syncingOperations = 0;
        log.crash(survivingOperations);
        out.clear();
    }

    void restart(long nowNs) {
        NodeIncarnation identity = config.identity();
        long incarnation = identity.isTracked() ? nextIncarnation(identity.incarnation()) : identity.incarnation() + 1;
        restartAs(
                new NodeIncarnation(
                        identity.storageId(), incarnation, identity.bootstrapPolicy(), identity.mayLoseWrites()),
                nowNs);
    }

    private long nextIncarnation(long incarnation) {
        return Incarnation.of((incarnation & 0xFFFF_FFFFL) + 1, ++totalStarts);
    }

    void restartAs(NodeIncarnation identity, long nowNs) {
        up = true;
        liveness = newLiveness(config);
        checkedCommit = 0;
        config = new RaftConfig(
                config.groupId(),
                config.nodeId(),
                config.members(),
                config.timing(),
                config.limits(),
                config.seed(),
                identity);
        heartbeatPublisher = newHeartbeatPublisher(config);
        if (recorder != null) {
            recorder.restarting(nodeId, survivingOperations, log);
        }
        group = newGroup(log.recovered(), nowNs);
        checkedInstalls = 0;
    }

    NodeIncarnation identity() {
        return config.identity();
    }

    /** Restarts with empty storage, and with a new storage id if identity tracking is enabled. */
    void restartWiped(long nowNs) {
        if (identity().isTracked()) {
            lostLogs.add(log.durableCopy());
        }
        log.wipe();
        snapshots.wipe();
        if (identity().isTracked()) {
            long storageId = identity().storageId() + 100;
            restartAs(
                    new NodeIncarnation(
                            storageId,
                            Incarnation.of(1, ++totalStarts),
                            identity().bootstrapPolicy(),
                            identity().mayLoseWrites()),
                    nowNs);
        } else {
            restartAs(TestGroups.untracked(0), nowNs);
        }
    }

    /** Restarts from an earlier copy of the storage, continuing from that copy's start counter. */
    void restartFrom(MemoryLog copy, NodeIncarnation copyIdentity, long nowNs) {
        lostLogs.add(log.durableCopy());
        log.restore(copy);
        long incarnation = nextIncarnation(copyIdentity.incarnation());
        restartAs(
                new NodeIncarnation(
                        copyIdentity.storageId(),
                        incarnation,
                        copyIdentity.bootstrapPolicy(),
                        copyIdentity.mayLoseWrites()),
                nowNs);
    }

    /** Takes a snapshot at the commit index and compacts the log up to {@code compactTo}. */
    void snapshot(byte[] state, long compactTo, long nowNs) {
        long index = group.commitIndex();
        snapshots.save(new MemorySnapshots.Snapshot(
                index, log.termAt(index), group.state().history.at(index), state));
        batch(nowNs, g -> g.compactTo(compactTo, nowNs));
    }

    void receive(byte[] bytes, long nowNs) {
        UnsafeBuffer message = new UnsafeBuffer(bytes);
        if (heartbeat.wrap(message, 0, bytes.length) == HeartbeatAdapter.MALFORMED) {
            batch(nowNs, g -> g.step(message, 0, bytes.length, nowNs, out));
            return;
        }
        if (liveness.onFrameReceived(heartbeat, nowNs)) {
            batch(nowNs, g -> g.onNodeLost(heartbeat.sourceNodeId(), nowNs));
        }
        while (heartbeat.next()) {
            batch(nowNs, g -> g.step(heartbeat, nowNs, out));
        }
        sendFrames(nowNs);
    }

    /** Runs node failure detection and the group's timers. */
    void tick(long nowNs) {
        for (int i = 0; i < liveness.count(); i++) {
            int peerNodeId = liveness.nodeId(i);
            if (liveness.pollLost(i, nowNs)) {
                batch(nowNs, g -> g.onNodeLost(peerNodeId, nowNs));
            }
        }
        batch(nowNs, g -> g.tick(nowNs, out));
    }

    private void sendFrames(long nowNs) {
        FrameSink sink = (to, frame, offset, length) -> {
            byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            network.accept(new Packet(nodeId, to, bytes));
        };
        for (int i = 0; i < out.heartbeats().count(); i++) {
            liveness.getOrAddSlot(out.heartbeats().nodeId(i));
        }
        boolean isHibernatingLeader = group.isHibernating() && group.role() == Role.LEADER;
        for (int i = 0; i < liveness.count(); i++) {
            boolean due = isHibernatingLeader && liveness.isFrameDue(i, nowNs);
            if (heartbeatPublisher.sendHeartbeats(out.heartbeats(), liveness.nodeId(i), due, sink) > 0) {
                liveness.onFrameSent(i, nowNs);
            }
            heartbeatPublisher.sendResponses(
                    out.heartbeatResponses(), liveness.nodeId(i), liveness.pollResponsePending(i), sink);
        }
    }

    private List<Packet> packets(MessageList list) {
        List<Packet> packets = new ArrayList<>();
        for (int i = 0; i < list.count(); i++) {
            byte[] bytes = new byte[list.length(i)];
            list.buffer().getBytes(list.offset(i), bytes);
            packets.add(new Packet(nodeId, list.destinationNodeId(i), bytes));
        }
        return packets;
    }
}
