package io.grape.simulation.check;

import io.grape.shards.ShardTable;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.simulation.move.MigrationTracker;
import io.grape.simulation.move.ReplicaMoveTracker;
import io.grape.simulation.node.NodeObserver;
import io.grape.simulation.node.SimNode;
import io.grape.simulation.world.WallClocks;
import io.grape.store.catalog.Catalog;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;

/** Checks the safety properties of all groups. Called before and after each duty cycle of a node. */
public final class ClusterChecker implements NodeObserver {
    private final EventHash events = new EventHash();
    private final List<GroupChecker> groups = new ArrayList<>();
    private final ExecutedWrites executions = new ExecutedWrites();
    private final MigrationChecker migrations;
    private final RetentionChecker retention;
    private final MigrationTracker migrationTracker;
    private final ReplicaMoveTracker replicaMoveTracker;
    private long candidateWrites;
    private long scannedWrites;

    /**
     * Creates a checker.
     *
     * @param groups number of groups, including the metadata group
     * @param initialTable shard table at bootstrap
     * @param migrations receives the commands of shard migrations
     * @param replicas receives membership and placement entries
     * @param wallClocks the nodes' clocks
     */
    public ClusterChecker(
            int groups,
            ShardTable initialTable,
            MigrationTracker migrations,
            ReplicaMoveTracker replicas,
            WallClocks wallClocks) {
        this.retention = new RetentionChecker(wallClocks);
        this.migrations = new MigrationChecker(groups, initialTable);
        this.migrationTracker = migrations;
        this.replicaMoveTracker = replicas;
        for (int groupId = 0; groupId < groups; groupId++) {
            this.groups.add(new GroupChecker(groupId, events, executions, migrations, replicas));
        }
    }

    /** Registers a stopped node. Nodes must be registered in id order. */
    public void register(SimNode node) {
        groups.forEach(group -> group.register(node));
    }

    /** Checks that a newly started process recovered everything that was synced. */
    public void onStarted(int nodeId) {
        groups.forEach(group -> group.onStarted(nodeId));
    }

    /** Captures the node's state before a duty cycle. */
    public void beforeCycle(int nodeId) {
        groups.forEach(group -> group.beforeCycle(nodeId));
    }

    /** Checks all invariants after a duty cycle. The node must still be running. */
    public void afterCycle(int nodeId) {
        groups.forEach(group -> group.afterCycle(nodeId));
    }

    /** Forgets what a node had synced, because its disk was replaced. */
    public void onWiped(int nodeId) {
        groups.forEach(group -> group.onWiped(nodeId));
    }

    /** Follows the replicas that a node has created or deleted. */
    public void afterLifecycle(int nodeId) {
        groups.forEach(group -> group.afterLifecycle(nodeId));
    }

    @Override
    public void onApplied(int nodeId, int groupId, long index, long entryHash, long stateHash) {
        groups.get(groupId).onApplied(nodeId, index, entryHash, stateHash);
    }

    @Override
    public void onExecuted(int nodeId, int groupId, long index, long clientId, long sequence) {
        executions.add(
                nodeId, clientId, sequence, new ExecutedWrites.Execution(groupId, index, migrations.epochsOf(groupId)));
    }

    @Override
    public void onMigrationCommand(
            int nodeId, int groupId, long index, DirectBuffer frame, int offset, int length, StateMachine state) {
        migrations.onApplied(groupId, index, LoggedMigrationCommand.decode(frame, offset, length), state);
        migrationTracker.onApplied(nodeId, groupId, frame, offset, length);
    }

    @Override
    public void onInternalCommand(int groupId, long index, StateMachine state) {
        migrations.recordDroppedColumns(groupId, index, state);
    }

    @Override
    public void onCatalog(Catalog<?> catalog) {
        retention.onApplied(catalog);
    }

    /** Returns the number of dropped collections that were removed at the end of their retention. */
    public long removedCollections() {
        return retention.removals();
    }

    @Override
    public void onPlacementEntry(ReplicaMoveTracker.ReplicaEntry entry) {
        replicaMoveTracker.onEntry(entry, true);
    }

    @Override
    public void onSynced(int nodeId) {
        groups.forEach(group -> group.onSynced(nodeId));
    }

    /** Checks an acknowledged write and returns a function from point key to the version that the write assigned. */
    public LongUnaryOperator acknowledged(int collectionId, int groupId, long clientId, long sequence, long index) {
        groups.get(groupId).acknowledged(clientId, sequence, index);
        ExecutedWrites.Execution execution = executions.get(clientId, sequence);
        return key -> execution == null
                ? index
                : migrations.versionOf(execution.epochs(), collectionId, key, execution.index());
    }

    /** Maps a group's log index to a position in the point's version order. */
    public long position(int groupId, int collectionId, long key, long index) {
        return migrations.position(groupId, collectionId, key, index);
    }

    /** Returns whether a group's reads at a log index cover the point's shard. */
    public boolean serves(int groupId, int collectionId, long key, long index) {
        return migrations.serves(groupId, collectionId, key, index);
    }

    /** Checks a fully caught-up replica after all migrations have finished. */
    public void checkFinalState(int nodeId, int groupId, ShardTable table, StateMachine state) {
        migrations.checkFinalState(nodeId, groupId, table, state);
    }

    /** Returns the number of committed migrations. */
    public long committedMigrations() {
        return migrations.commits();
    }

    /** Returns the number of aborted migrations. */
    public long abortedMigrations() {
        return migrations.aborts();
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

    @Override
    public void onFilteredWrite(boolean isScan) {
        if (isScan) {
            scannedWrites++;
        } else {
            candidateWrites++;
        }
    }

    /** Returns how often a replica applied a write by filter from its candidates. */
    public long candidateWrites() {
        return candidateWrites;
    }

    /** Returns how often a replica applied a write by filter by a scan. */
    public long scannedWrites() {
        return scannedWrites;
    }
}
