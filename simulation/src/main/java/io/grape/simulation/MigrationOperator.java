package io.grape.simulation;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.simulation.move.MigrationStageEvent;
import io.grape.simulation.move.MigrationTracker;
import io.grape.simulation.node.SimNode;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Simulated operator that starts and aborts shard migrations, and injects faults when they reach given steps. */
final class MigrationOperator {
    private static final long MS = 1_000_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final MigrationTracker tracker = new MigrationTracker(this::onStep);
    private final List<AtStep> armedFaults = new ArrayList<>();
    private final List<Runnable> pendingFaults = new ArrayList<>();
    private long triggeredFaults;

    MigrationOperator(SimCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    MigrationTracker tracker() {
        return tracker;
    }

    long triggeredFaults() {
        return triggeredFaults;
    }

    /** Proposes a migration on the metadata leader, as an admin request would. */
    void startMigration(int shard, int requestedGroup) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return;
        }
        ShardTable table = leader.table();
        MigrationTable.Entry latest = latestMigration(leader, shard);
        int owner = table.groupOf(shard);
        int groups = cluster.groups() - 1;
        int destination = requestedGroup == owner ? owner % groups + 1 : requestedGroup;
        long id = latest == null ? 1 : latest.migration().migrationId() + 1;
        leader.propose(
                HostedGroups.METADATA,
                LoggedMigrationCommand.encodeMetadataCommand(MigrationAction.START, shard, id, owner, destination));
    }

    /** Proposes an abort of the shard's latest migration, as the coordinator does on request. */
    void abortMigration(int shard) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        MigrationTable.Entry latest = leader == null ? null : latestMigration(leader, shard);
        if (leader != null && latest != null) {
            MigrationRecord migration = latest.migration();
            leader.propose(
                    HostedGroups.METADATA,
                    LoggedMigrationCommand.encodeMetadataCommand(
                            MigrationAction.ABORT,
                            shard,
                            migration.migrationId(),
                            migration.source(),
                            migration.destination()));
        }
    }

    private static MigrationTable.@Nullable Entry latestMigration(SimNode node, int shard) {
        ClusterState state = node.cluster();
        return state.migrations().stream()
                .filter(entry -> entry.shard() == shard)
                .findFirst()
                .orElse(null);
    }

    /** Proposes randomly chosen earlier commands again, on the current leaders of their groups. */
    void replayCommands(int count) {
        List<MigrationTracker.Proposal> proposals = tracker.proposals();
        for (int i = 0; i < count && !proposals.isEmpty(); i++) {
            MigrationTracker.Proposal proposal = proposals.get(random.nextInt(proposals.size()));
            SimNode leader = cluster.leader(proposal.groupId());
            if (leader != null) {
                leader.propose(proposal.groupId(), proposal.frame());
            }
        }
    }

    void arm(AtStep fault) {
        armedFaults.add(fault);
    }

    boolean isArmed(Fault fault) {
        return armedFaults.contains(fault);
    }

    void disarm() {
        armedFaults.clear();
        pendingFaults.clear();
    }

    /** Called during a node's duty cycle, so matching faults are queued until the cycle ends. */
    private void onStep(MigrationStageEvent event) {
        cluster.addTrace(() -> "migration step " + event);
        for (Iterator<AtStep> iterator = armedFaults.iterator(); iterator.hasNext(); ) {
            AtStep fault = iterator.next();
            if (fault.step() == event.step().number() && (fault.applied() == 1) == event.isApplied()) {
                iterator.remove();
                pendingFaults.add(() -> trigger(fault, event));
            }
        }
    }

    /** Injects the faults that were queued during the last duty cycle. */
    void injectPendingFaults() {
        if (!pendingFaults.isEmpty()) {
            List<Runnable> faults = List.copyOf(pendingFaults);
            pendingFaults.clear();
            faults.forEach(Runnable::run);
        }
    }

    private void trigger(AtStep fault, MigrationStageEvent event) {
        triggeredFaults++;
        if (fault.action() == AtStep.ABORT) {
            abortMigration(event.shard());
            return;
        }
        for (int node : victims(fault, event)) {
            cluster.crashAndScheduleRestart(node, fault.powerLoss() == 1, fault.downtimeMs() * MS);
        }
    }

    private List<Integer> victims(AtStep fault, MigrationStageEvent event) {
        return switch (fault.victim()) {
            case AtStep.SOURCE_LEADER -> leader(event.source());
            case AtStep.DESTINATION_LEADER -> leader(event.destination());
            case AtStep.METADATA_LEADER -> leader(HostedGroups.METADATA);
            case AtStep.FIRST_OBSERVER -> List.of(event.nodeId());
            case AtStep.ALL_NODES -> cluster.allNodes();
            default -> throw new IllegalArgumentException("unknown victim in " + fault);
        };
    }

    private List<Integer> leader(int groupId) {
        SimNode leader = cluster.leader(groupId);
        return leader == null ? List.of() : List.of(leader.nodeId());
    }

    /** Returns whether the metadata leader has an unfinished migration for the shard. */
    boolean isMigrating(int shard) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        MigrationTable.Entry latest = leader == null ? null : latestMigration(leader, shard);
        return latest != null && !latest.isFinished();
    }

    /** Returns whether there is a metadata leader and all its migrations have finished. */
    boolean isSettled() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        return leader != null && leader.cluster().migrations().stream().allMatch(MigrationTable.Entry::isFinished);
    }

    void inject(Fault fault) {
        switch (fault) {
            case Fault.Migrate(int shard, int group) -> startMigration(shard, group);
            case Fault.AbortMigration(int shard) -> abortMigration(shard);
            case Fault.ReplayCommands(int count) -> replayCommands(count);
            case AtStep atStep -> arm(atStep);
            default -> throw new IllegalArgumentException("not a migration fault: " + fault);
        }
    }
}
