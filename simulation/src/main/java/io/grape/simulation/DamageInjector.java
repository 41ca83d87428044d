package io.grape.simulation;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.Membership;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.node.SimNode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;

/** Wipes disks and corrupts stores. Each fault waits until the cluster can repair it without an operator. */
final class DamageInjector {
    private static final int MIN_VOTERS = 3;

    private final SimCluster cluster;
    private final boolean keepsTooFewVoters;
    private final Queue<Fault> pending = new ArrayDeque<>();
    private long injected;

    /** @param replicas the replica count of {@link io.grape.simulation.node.PlacementConfig} */
    DamageInjector(SimCluster cluster, int replicas) {
        this.cluster = cluster;
        // Groups start on every initial member, so they can have enough voters just before they shrink.
        this.keepsTooFewVoters = replicas > 0 && replicas < MIN_VOTERS;
    }

    void add(Fault fault) {
        pending.add(fault);
    }

    void disarm() {
        pending.clear();
    }

    long injected() {
        return injected;
    }

    void doWork() {
        if (pending.isEmpty()
                || keepsTooFewVoters
                || !isRepaired()
                || !cluster.placement().isSettled()
                || !IntStream.range(0, cluster.groups()).allMatch(this::canLoseReplica)) {
            return;
        }
        Fault fault = pending.remove();
        cluster.addTrace(() -> "damage " + fault);
        if (fault instanceof Fault.WipeDisk(int node) && cluster.isProvisioned(node)) {
            cluster.crash(node, true);
            cluster.node(node).wipe();
            cluster.checker().onWiped(node);
            cluster.start(node);
            injected++;
        } else if (fault instanceof Fault.CorruptStores(int node) && cluster.isProvisioned(node)) {
            cluster.node(node).corruptStores();
            injected++;
        }
    }

    /** Returns whether every node holds an intact copy of the data assigned to it. */
    boolean isRepaired() {
        return cluster.allNodes().stream()
                .filter(cluster::isProvisioned)
                .allMatch(node -> cluster.node(node).isIntact());
    }

    /** Returns whether injected damage could become permanent if the cluster shrank to this many nodes now. */
    boolean needsMoreNodesThan(long nodes) {
        return nodes < MIN_VOTERS && injected > 0 && !isRepaired();
    }

    private boolean canLoseReplica(int groupId) {
        SimNode leader = cluster.leader(groupId);
        if (leader == null) {
            return !cluster.placement().isRegistered(groupId);
        }
        RaftGroup raft = leader.raft(groupId);
        Membership members = raft.membership();
        return !raft.isMembershipChanging()
                && members.isBound()
                && members.incomingCount() >= MIN_VOTERS
                && IntStream.range(0, members.incomingCount())
                        .allMatch(i ->
                                cluster.node(members.incoming(i)).appliedIndex(groupId) >= raft.configurationIndex());
    }
}
