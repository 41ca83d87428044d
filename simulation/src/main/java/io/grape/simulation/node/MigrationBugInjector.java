package io.grape.simulation.node;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.raft.pipeline.InboundRing;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.group.ShardViews;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proposes the commands that a migration coordinator without guard 1, 2, 3 or 7 would propose. These guards are
 * enforced at proposal time, so they cannot be disabled in the state machine.
 */
final class MigrationBugInjector implements PeriodicTask {
    private static final long NO_SESSION = -1;

    private final HostedGroups groups;
    private final InboundRing ring;
    private final Defect defect;

    MigrationBugInjector(HostedGroups groups, InboundRing ring, Defect defect) {
        this.groups = groups;
        this.ring = ring;
        this.defect = defect;
    }

    @Override
    public int doWork(long nowNs) {
        int work = 0;
        if (defect.proposesPrematureSteps()) {
            ClusterState cluster = ((MetadataStateMachine) groups.metadata().state()).cluster();
            for (MigrationTable.Entry entry : cluster.migrations()) {
                work += entry.isFinished() ? 0 : proposePrematureStep(entry.shard(), entry.migration());
            }
        }
        return work;
    }

    private int proposePrematureStep(int shard, MigrationRecord migration) {
        long id = migration.migrationId();
        int source = migration.source();
        int destination = migration.destination();
        long nextEpoch = groups.router().table().shardEpoch(shard) + 1;
        return switch (defect) {
            case UNSEALS_BY_TIMER -> {
                // If the source unsealed before READY, the coordinator would detect it and abort.
                boolean isReady = migration.state() == MigrationRecord.State.READY
                        || migration.state() == MigrationRecord.State.COMMITTED;
                boolean isSealed = views(source, shard).source().ownership().sealedFor() == id;
                yield isReady && isSealed && isLeader(source)
                        ? propose(
                                source,
                                LoggedMigrationCommand.encodeDataGroupCommand(
                                        GroupMigrationAction.CLEAN, shard, id, destination, 0))
                        : 0;
            }
            case READY_TOO_EARLY -> {
                boolean isExporting = views(source, shard).source().ownership().exporting() == id;
                yield isExporting
                                && migration.state() == MigrationRecord.State.STARTED
                                && isLeader(HostedGroups.METADATA)
                        ? propose(
                                HostedGroups.METADATA,
                                LoggedMigrationCommand.encodeMetadataCommand(
                                        MigrationAction.READY, shard, id, source, destination))
                        : 0;
            }
            case OWNS_BEFORE_COMMIT -> {
                boolean isCopied = views(destination, shard).destination().rounds() > 0;
                yield isCopied && !migration.isClosed() && isLeader(destination)
                        ? propose(
                                destination,
                                LoggedMigrationCommand.encodeDataGroupCommand(
                                        GroupMigrationAction.OWN, shard, id, source, nextEpoch))
                        : 0;
            }
            case OPENS_TOO_EARLY -> {
                boolean isOwned =
                        views(destination, shard).destination().ownership().sealedFor() == id;
                yield isOwned && isLeader(destination)
                        ? propose(
                                destination,
                                LoggedMigrationCommand.encodeDataGroupCommand(
                                        GroupMigrationAction.OPEN, shard, id, source, nextEpoch - 1))
                        : 0;
            }
            default -> 0;
        };
    }

    private int propose(int groupId, byte[] frame) {
        return ring.offerProposal(groupId, NO_SESSION, 0, new UnsafeBuffer(frame), 0, frame.length) ? 1 : 0;
    }

    private boolean isLeader(int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null && group.status().isLeader();
    }

    private ShardViews views(int groupId, int shard) {
        HostedGroup group = groups.get(groupId);
        if (group == null) {
            throw new IllegalStateException("group " + groupId + " is not a hosted data group");
        }
        return group.data().shards().views(shard);
    }
}
