package io.grape.simulation.check;

import io.grape.shards.ShardTable;
import io.grape.simulation.move.MoveCommand;
import io.grape.simulation.move.MoveLog;
import io.grape.simulation.move.ReplicaLog;
import io.grape.simulation.node.NodeObserver;
import io.grape.simulation.node.SimNode;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;

/** The safety properties of all groups. Called around each turn of a node. */
public final class ClusterChecker implements NodeObserver {
    private final EventHash events = new EventHash();
    private final List<GroupChecker> groups = new ArrayList<>();
    private final Executions executed = new Executions();
    private final MoveChecker moves;
    private final MoveLog moveLog;
    private final ReplicaLog replicaLog;

    /**
     * @param groups   number of groups, group 0 among them
     * @param first    table that the cluster is formed with
     * @param moves    hears of each step of each hand-off
     * @param replicas hears of each step of each replica move
     */
    public ClusterChecker(int groups, ShardTable first, MoveLog moves, ReplicaLog replicas) {
        this.moves = new MoveChecker(groups, first);
        this.moveLog = moves;
        this.replicaLog = replicas;
        for (int groupId = 0; groupId < groups; groupId++) {
            this.groups.add(new GroupChecker(groupId, events, executed, moves, replicas));
        }
    }

    /** Begins to watch a node, which is down. Nodes come in the order of their ids. */
    public void watch(SimNode node) {
        groups.forEach(group -> group.watch(node));
    }

    /** A process has started on the node: compares what it recovered with what was forced. */
    public void started(int nodeId) {
        groups.forEach(group -> group.started(nodeId));
    }

    /** Takes a view of the node before a turn. */
    public void beforeTurn(int nodeId) {
        groups.forEach(group -> group.beforeTurn(nodeId));
    }

    /** Checks everything after a turn of a node that still runs. */
    public void afterTurn(int nodeId) {
        groups.forEach(group -> group.afterTurn(nodeId));
    }

    @Override
    public void onApplied(int nodeId, int groupId, long index, long entryHash, long stateHash) {
        groups.get(groupId).onApplied(nodeId, index, entryHash, stateHash);
    }

    @Override
    public void onExecuted(int nodeId, int groupId, long index, long clientId, long sequence) {
        executed.add(nodeId, clientId, sequence, new Executions.Execution(groupId, index, moves.epochsOf(groupId)));
    }

    @Override
    public void onMove(
            int nodeId, int groupId, long index, DirectBuffer frame, int offset, int length, StateMachine state) {
        moves.applied(groupId, index, MoveCommand.read(frame, offset, length), state);
        moveLog.applied(nodeId, groupId, frame, offset, length);
    }

    @Override
    public void onReplicas(ReplicaLog.ReplicaEntry entry) {
        replicaLog.saw(entry, true);
    }

    @Override
    public void onForced(int nodeId) {
        groups.forEach(group -> group.onForced(nodeId));
    }

    /** A client was told that its write is done. Returns the version that the write gave to each point. */
    public LongUnaryOperator acknowledged(int collectionId, int groupId, long clientId, long sequence, long index) {
        groups.get(groupId).acknowledged(clientId, sequence, index);
        Executions.Execution known = executed.of(clientId, sequence);
        return key -> known == null ? index : moves.versionOf(known.epochs(), collectionId, key, known.index());
    }

    /** Returns where an index of a group's log stands among all versions of a point. */
    public long position(int groupId, int collectionId, long key, long index) {
        return moves.position(groupId, collectionId, key, index);
    }

    /** Checks a replica that has applied everything, when all hand-offs are over. */
    public void checkEnd(int nodeId, int groupId, ShardTable table, StateMachine state) {
        moves.checkEnd(nodeId, groupId, table, state);
    }

    /** Returns the hand-offs that were committed. */
    public long moved() {
        return moves.commits();
    }

    /** Returns the hand-offs that were aborted. */
    public long aborted() {
        return moves.aborts();
    }

    /** Adds something that happened to the hash of all events. */
    public void mix(long a, long b, long c, long d, long e) {
        events.mix(a, b, c, d, e);
    }

    /** Returns a hash of all that happened: equal for two runs that were the same. */
    public long eventHash() {
        return events.value();
    }

    /** Returns the entries that were ever committed in any group. */
    public long committed() {
        return groups.stream().mapToLong(GroupChecker::committed).sum();
    }

    /** Returns the writes that were acknowledged. */
    public long acknowledged() {
        return groups.stream().mapToLong(GroupChecker::acknowledged).sum();
    }

    /** Returns the leaders that there were in any group. */
    public long elections() {
        return groups.stream().mapToLong(GroupChecker::elections).sum();
    }
}
