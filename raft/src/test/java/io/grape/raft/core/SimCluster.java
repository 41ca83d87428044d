package io.grape.raft.core;

import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.spec.TraceRecorder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A Raft group with a simulated network, disks and clock, all driven by one seed. Each step is one millisecond by
 * default.
 */
final class SimCluster {
    static final long MS = 1_000_000L;
    static final RaftTiming TIMING = new RaftTiming(100 * MS, 20 * MS, 10 * MS, 4);
    static final RaftTiming LEASES = new RaftTiming(100 * MS, 20 * MS, 10 * MS, 4).withLease(80);
    /** Idle time before hibernation, which is enabled for half of the seeds that coalesce heartbeats. */
    private static final long HIBERNATE_AFTER_NS = 30 * MS;

    static final RaftLimits LIMITS = new RaftLimits(8, 4096, 4, 8192, 1 << 16, 64, 4096);

    private record Delivery(long atNs, long sequence, SimReplica.Packet packet) implements Comparable<Delivery> {
        @Override
        public int compareTo(Delivery other) {
            return atNs != other.atNs ? Long.compare(atNs, other.atNs) : Long.compare(sequence, other.sequence);
        }
    }

    final List<SimReplica> replicas = new ArrayList<>();
    final ClusterChecker checker = new ClusterChecker(replicas);
    private final Random random;
    private final PriorityQueue<Delivery> inFlight = new PriorityQueue<>();
    private final Set<Integer> cutLinks = new HashSet<>();
    private SimFaults faults = SimFaults.NONE;
    private long sequence;
    private long nextReadToken;
    private long membershipChanges;
    private long wipes;
    private SimReplica replacing;
    private long packetsSent;
    private long stepNs = MS;
    long nowNs;

    SimCluster(int size, long seed, RaftRules rules) {
        this(size, size, TIMING, seed, rules);
    }

    /**
     * Creates a cluster in which nodes other than the initial voters stay passive until added. Even seeds coalesce
     * heartbeats, as the pipeline does. Odd seeds send them as empty appends, as for peers under repair.
     */
    SimCluster(int size, int voters, RaftTiming timing, long seed, RaftRules rules) {
        this(size, voters, _ -> timing, seed, rules, null, false);
    }

    /**
     * Creates a cluster with identity tracking, which performs the bootstrap handshake, binds storage ids and rejects
     * wiped nodes.
     */
    static SimCluster withIdentityTracking(int size, int voters, long seed, RaftRules rules) {
        return new SimCluster(size, voters, _ -> TIMING, seed, rules, null, true);
    }

    /** @param recorder receives all events; may be null */
    SimCluster(int size, int voters, RaftTiming timing, long seed, RaftRules rules, TraceRecorder recorder) {
        this(size, voters, _ -> timing, seed, rules, recorder, false);
    }

    SimCluster(
            int size,
            int voters,
            IntFunction<RaftTiming> timingOfNode,
            long seed,
            RaftRules rules,
            TraceRecorder recorder,
            boolean tracked) {
        random = new Random(seed);
        List<Integer> members = IntStream.range(0, voters).boxed().toList();
        for (int id = 0; id < size; id++) {
            RaftTiming timing = timingOfNode.apply(id);
            RaftTiming effectiveTiming = seed % 4 == 0 ? timing.withHibernationAfter(HIBERNATE_AFTER_NS) : timing;
            List<Integer> initialMembers = id < voters ? members : List.of();
            NodeIncarnation identity = tracked
                    ? new NodeIncarnation(id + 1, Incarnation.of(1, id + 1), BootstrapPolicy.ALL_MEMBERS, false)
                    : TestGroups.untracked(1);
            RaftConfig config = new RaftConfig(7, id, initialMembers, effectiveTiming, LIMITS, seed, identity);
            boolean coalesceHeartbeats = seed % 2 == 0;
            SimReplica replica =
                    new SimReplica(config, rules, coalesceHeartbeats, this::send, checker::afterBatch, recorder);
            replicas.add(replica);
            checker.watch(replica);
        }
    }

    SimCluster(int size, long seed) {
        this(size, seed, RaftRules.PAPER);
    }

    void faults(SimFaults newFaults) {
        faults = newFaults;
    }

    private void send(SimReplica.Packet packet) {
        packetsSent++;
        int copies = chance(faults.loss()) ? 0 : chance(faults.duplicate()) ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long delay = MS + random.nextInt(faults.maxDelayMs()) * MS;
            inFlight.add(new Delivery(nowNs + delay, sequence++, packet));
        }
    }

    private boolean chance(int perMille) {
        return random.nextInt(1000) < perMille;
    }

    /** Cuts one direction of a link. */
    void cut(int from, int to) {
        cutLinks.add(from * 100 + to);
    }

    /** Disconnects a node from all others in both directions. */
    void isolate(int nodeId) {
        for (SimReplica other : replicas) {
            if (other.nodeId != nodeId) {
                cut(nodeId, other.nodeId);
                cut(other.nodeId, nodeId);
            }
        }
    }

    void healNetwork() {
        cutLinks.clear();
    }

    void crash(int nodeId) {
        SimReplica replica = replicas.get(nodeId);
        replica.crash(random.nextInt(replica.unsyncedOperations() + 1));
    }

    void restart(int nodeId) {
        replicas.get(nodeId).restart(nowNs);
    }

    /** Sets the duration of a step. The default is one millisecond. */
    void stepNs(long newStepNs) {
        stepNs = newStepNs;
    }

    long packetsSent() {
        return packetsSent;
    }

    /** Advances the simulation by one step. */
    void step() {
        nowNs += stepNs;
        injectFaults();
        while (!inFlight.isEmpty() && inFlight.peek().atNs() <= nowNs) {
            SimReplica.Packet packet = inFlight.poll().packet();
            SimReplica target = replicas.get(packet.to());
            if (target.up && !cutLinks.contains(packet.from() * 100 + packet.to())) {
                target.receive(packet.bytes(), nowNs);
            }
        }
        for (SimReplica replica : replicas) {
            if (!replica.up) {
                continue;
            }
            if (random.nextInt(3) > 0) {
                replica.tick(nowNs);
            }
            if (replica.pendingSyncCount() > 0 && random.nextInt(faults.maxSyncMs()) == 0) {
                for (int i = random.nextInt(replica.pendingSyncCount()) + 1; i > 0; i--) {
                    replica.completeSync(nowNs);
                }
            }
        }
    }

    private void injectFaults() {
        if (chance(faults.crash())) {
            SimReplica victim = replicas.get(random.nextInt(replicas.size()));
            if (victim.up) {
                crash(victim.nodeId);
            }
        }
        for (SimReplica replica : replicas) {
            if (!replica.up && faults.crash() > 0 && chance(20)) {
                restart(replica.nodeId);
            }
        }
        if (chance(faults.partition())) {
            switch (random.nextInt(4)) {
                case 0 -> isolate(random.nextInt(replicas.size()));
                case 1 -> cut(random.nextInt(replicas.size()), random.nextInt(replicas.size()));
                default -> healNetwork();
            }
        }
        if (faults.falseAlarm() > 0 && chance(faults.falseAlarm())) {
            SimReplica notified = replicas.get(random.nextInt(replicas.size()));
            if (notified.up) {
                notified.batch(nowNs, g -> g.onNodeStopped(g.leaderNodeId(), nowNs, notified.out));
            }
        }
    }

    /** Triggers a leadership transfer, snapshot or membership change on a random replica. */
    private void runRandomAdminOperation() {
        SimReplica replica = replicas.get(random.nextInt(replicas.size()));
        if (!replica.up) {
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> replica.batch(nowNs, g -> g.transferLeadership(random.nextInt(replicas.size()), nowNs));
            case 1 -> snapshot(replica);
            default -> proposeRandomMembership(replica);
        }
    }

    /** Takes a snapshot and drops most of the entries that it covers. */
    void snapshot(SimReplica replica) {
        long index = replica.group.commitIndex();
        if (index > replica.snapshots.index()
                && replica.log.termAt(index) != RaftLog.NULL_TERM
                && replica.group.streamedSnapshotIndex(nowNs) == Long.MAX_VALUE) {
            replica.snapshot(checker.snapshotBytes(index), Math.max(0, index - random.nextInt(10)), nowNs);
        }
    }

    /**
     * Proposes a random membership. Current members may become voters, and any node may become a learner or be
     * omitted.
     */
    private void proposeRandomMembership(SimReplica replica) {
        Membership current = replica.group.membership();
        List<Integer> voters = new ArrayList<>();
        List<Integer> learners = new ArrayList<>();
        for (int id = 0; id < replicas.size(); id++) {
            int choice = random.nextInt(10);
            if (current.isMember(id) && choice < 7) {
                voters.add(id);
            } else if (choice < 9) {
                learners.add(id);
            }
        }
        if (!voters.isEmpty()) {
            replica.batch(nowNs, g -> {
                if (g.changeMembership(Membership.of(voters, learners), nowNs) > 0) {
                    membershipChanges++;
                }
            });
        }
    }

    /** Advances the replacement of the last wiped node, or wipes another voter if that replacement is complete. */
    private void wipeAndReplaceNodes() {
        SimReplica leader = leader();
        if (leader == null || leader.group.commitIndex() < leader.group.termStartIndex()) {
            return;
        }
        Membership current = leader.group.membership();
        if (replacing == null) {
            SimReplica victim = replicas.get(random.nextInt(replicas.size()));
            if (current.isBound()
                    && current.isVoter(victim.nodeId)
                    && !leader.group.state().isChangePending()) {
                wipes++;
                crash(victim.nodeId);
                victim.restartWiped(nowNs);
                replacing = victim;
            }
            return;
        }
        int wipedNodeId = replacing.nodeId;
        List<Integer> voters = new ArrayList<>();
        replicas.forEach(r -> voters.add(r.nodeId));
        voters.removeIf(id -> id == wipedNodeId || !current.isIncoming(id));
        if (current.isMember(wipedNodeId)
                && current.storageId(wipedNodeId) != 0
                && current.storageId(wipedNodeId) != replacing.identity().storageId()) {
            leader.batch(nowNs, g -> g.changeMembership(Membership.ofVoters(voters), nowNs));
        } else if (!current.isMember(wipedNodeId)) {
            leader.batch(nowNs, g -> g.changeMembership(Membership.of(voters, List.of(wipedNodeId)), nowNs));
        } else if (!current.isVoter(wipedNodeId)) {
            voters.add(wipedNodeId);
            leader.batch(nowNs, g -> g.changeMembership(Membership.ofVoters(voters), nowNs));
        } else if (!leader.group.state().isChangePending()) {
            replacing = null;
        }
    }

    long wipes() {
        return wipes;
    }

    /** Retries a membership change on the current leader until it is committed. */
    void changeMembership(Membership target) {
        for (int i = 0; i < 2_000; i++) {
            SimReplica leader = awaitLeader();
            if (leader.group.membership().equals(target)
                    && !leader.group.state().isChangePending()) {
                return;
            }
            leader.batch(nowNs, g -> g.changeMembership(target, nowNs));
            step();
        }
        throw new IllegalStateException("membership change did not complete within 2 s: " + target);
    }

    long membershipChanges() {
        return membershipChanges;
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
    }

    /** Runs the simulation while sending proposals and reads to random replicas. */
    void runWithLoad(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
            SimReplica replica = replicas.get(random.nextInt(replicas.size()));
            if (replica.up) {
                int length = random.nextInt(64);
                byte[] payload = new byte[length];
                random.nextBytes(payload);
                propose(replica, payload);
                read(replica);
                checker.checkLeaseRead(replica, nowNs);
            }
            if (chance(faults.admin())) {
                runRandomAdminOperation();
            }
            if (chance(faults.wipe())) {
                wipeAndReplaceNodes();
            }
        }
    }

    long propose(SimReplica replica, byte[] payload) {
        long[] index = new long[1];
        replica.batch(
                nowNs,
                g -> index[0] = g.propose((short) 1, new UnsafeBuffer(payload), 0, payload.length, nowNs, replica.out));
        return index[0];
    }

    long read(SimReplica replica) {
        long readToken = nextReadToken++;
        checker.onReadStarted(readToken);
        replica.batch(nowNs, g -> {
            if (!g.readIndex(readToken, nowNs, replica.out) && !g.followerReadIndex(readToken, nowNs)) {
                checker.onReadRejected(readToken);
            }
        });
        return readToken;
    }

    /** Stops all faults and restarts crashed nodes. */
    void heal() {
        faults = SimFaults.NONE;
        healNetwork();
        for (SimReplica replica : replicas) {
            if (!replica.up) {
                restart(replica.nodeId);
            }
        }
        for (int i = 0; i < 5_000 && replacing != null; i++) {
            step();
            wipeAndReplaceNodes();
        }
    }

    /** Returns the running leader with the highest term, or null. */
    SimReplica leader() {
        SimReplica best = null;
        for (SimReplica replica : replicas) {
            if (replica.up
                    && replica.group.role() == Role.LEADER
                    && (best == null || replica.group.term() > best.group.term())) {
                best = replica;
            }
        }
        return best;
    }

    /** Retries a proposal on the current leader until it is accepted. */
    long proposeUntilAccepted() {
        for (int i = 0; i < 5_000; i++) {
            SimReplica leader = awaitLeader();
            long index = propose(leader, new byte[] {1});
            if (index > 0) {
                return index;
            }
            step();
        }
        throw new IllegalStateException("no proposal was accepted within 5 s");
    }

    /** Proposes until an entry is committed on all members. An accepted entry can still be lost in a leader change. */
    void makeProgress() {
        for (int attempt = 0; attempt < 10; attempt++) {
            long index = proposeUntilAccepted();
            for (int i = 0; i < 500; i++) {
                if (isCommittedEverywhere(index)) {
                    return;
                }
                step();
            }
        }
        throw new IllegalStateException("no progress within 5 s");
    }

    private boolean isCommittedEverywhere(long index) {
        SimReplica leader = leader();
        return leader != null
                && replicas.stream()
                        .filter(r -> leader.group.membership().isMember(r.nodeId))
                        .allMatch(r -> r.up && r.group.commitIndex() >= index);
    }

    /** Steps until there is a leader that has committed in its own term. */
    SimReplica awaitLeader() {
        for (int i = 0; i < 5_000; i++) {
            SimReplica leader = leader();
            if (leader != null && leader.group.commitIndex() >= leader.group.termStartIndex()) {
                return leader;
            }
            step();
        }
        throw new IllegalStateException("no leader within 5 s");
    }

    /** Steps until every member of the leader's configuration has committed the index. */
    void awaitCommit(long index) {
        for (int i = 0; i < 5_000; i++) {
            if (isCommittedEverywhere(index)) {
                return;
            }
            step();
        }
        throw new IllegalStateException("index " + index + " was not committed on all members within 5 s");
    }
}
