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

/** Checks the safety properties of all groups. Called before and after each duty cycle of a node. */
public final class ClusterChecker implements NodeObserver {
    private final EventHash events = new EventHash();
    private final List<GroupChecker> groups = new ArrayList<>();
    private final Executions executed = new Executions();
    private final MoveChecker moves;
    private final MoveLog moveLog;
    private final ReplicaLog replicaLog;

    /**
     * Creates a checker.
     *
     * @param groups number of groups, including the metadata group
     * @param first shard table at bootstrap
     * @param moves receives the commands of shard migrations
     * @param replicas receives membership and placement entries
     */
    public ClusterChecker(int groups, ShardTable first, MoveLog moves, ReplicaLog replicas) {
        this.moves = new MoveChecker(groups, first);
        this.moveLog = moves;
        this.replicaLog = replicas;
        for (int groupId = 0; groupId < groups; groupId++) {
            this.groups.add(new GroupChecker(groupId, events, executed, moves, replicas));
        }
    }

    /** Registers a stopped node. Nodes must be registered in id order. */
    public void watch(SimNode node) {
        groups.forEach(group -> group.watch(node));
    }

    /** Checks that a newly started process recovered everything that was synced. */
    public void started(int nodeId) {
        groups.forEach(group -> group.started(nodeId));
    }

    /** Captures the node's state before a duty cycle. */
    public void beforeTurn(int nodeId) {
        groups.forEach(group -> group.beforeTurn(nodeId));
    }

    /** Checks all invariants after a duty cycle. The node must still be running. */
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

    /** Checks an acknowledged write and returns a function from point key to the version that the write assigned. */
    public LongUnaryOperator acknowledged(int collectionId, int groupId, long clientId, long sequence, long index) {
        groups.get(groupId).acknowledged(clientId, sequence, index);
        Executions.Execution known = executed.of(clientId, sequence);
        return key -> known == null ? index : moves.versionOf(known.epochs(), collectionId, key, known.index());
    }

    /** Maps a group's log index to a position in the point's version order. */
    public long position(int groupId, int collectionId, long key, long index) {
        return moves.position(groupId, collectionId, key, index);
    }

    /** Checks a fully caught-up replica after all migrations have finished. */
    public void checkEnd(int nodeId, int groupId, ShardTable table, StateMachine state) {
        moves.checkEnd(nodeId, groupId, table, state);
    }

    /** Returns the number of committed migrations. */
    public long moved() {
        return moves.commits();
    }

    /** Returns the number of aborted migrations. */
    public long aborted() {
        return moves.aborts();
    }

    /** Mixes an event into the event hash. */
    public void mix(long a, long b, long c, long d, long e) {
        events.mix(a, b, c, d, e);
    }

    /** Returns the hash of all events so far, which is equal for identical runs. */
    public long eventHash() {
        return events.value();
    }

    /** Returns the number of committed entries across all groups. */
    public long committed() {
        return groups.stream().mapToLong(GroupChecker::committed).sum();
    }

    /** Returns the number of acknowledged writes. */
    public long acknowledged() {
        return groups.stream().mapToLong(GroupChecker::acknowledged).sum();
    }

    /** Returns the number of leaders elected across all groups. */
    public long elections() {
        return groups.stream().mapToLong(GroupChecker::elections).sum();
    }
}
