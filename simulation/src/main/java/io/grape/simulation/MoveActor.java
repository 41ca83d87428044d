package io.grape.simulation;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.move.MoveCommand;
import io.grape.simulation.move.MoveEvent;
import io.grape.simulation.move.MoveLog;
import io.grape.simulation.node.SimNode;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Simulated operator that starts and aborts shard migrations, and injects faults when they reach given steps. */
final class MoveActor {
    private static final long MS = 1_000_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final MoveLog log = new MoveLog(this::onStep);
    private final List<AtStep> armed = new ArrayList<>();
    private final List<Runnable> due = new ArrayList<>();
    private long struck;

    MoveActor(SimCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    MoveLog log() {
        return log;
    }

    long struck() {
        return struck;
    }

    /** Proposes a migration on the metadata leader, as an admin request would. */
    void move(int shard, int wanted) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return;
        }
        ShardTable table = leader.table();
        MigrationTable.Entry last = last(leader, shard);
        int owner = table.groupOf(shard);
        int groups = cluster.groups() - 1;
        int destination = wanted == owner ? owner % groups + 1 : wanted;
        long id = last == null ? 1 : last.migration().migrationId() + 1;
        leader.propose(
                HostedGroups.METADATA, MoveCommand.ofGroupZero(MigrationAction.START, shard, id, owner, destination));
    }

    /** Proposes an abort of the shard's latest migration, as the coordinator does on request. */
    void giveUp(int shard) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        MigrationTable.Entry last = leader == null ? null : last(leader, shard);
        if (leader != null && last != null) {
            MigrationRecord of = last.migration();
            leader.propose(
                    HostedGroups.METADATA,
                    MoveCommand.ofGroupZero(
                            MigrationAction.ABORT, shard, of.migrationId(), of.source(), of.destination()));
        }
    }

    private static MigrationTable.@Nullable Entry last(SimNode node, int shard) {
        ClusterState state = (ClusterState) node.state(HostedGroups.METADATA).commands();
        return state.migrations().stream()
                .filter(entry -> entry.shard() == shard)
                .findFirst()
                .orElse(null);
    }

    /** Proposes randomly chosen earlier commands again, on the current leaders of their groups. */
    void echo(int count) {
        List<MoveLog.Sent> sent = log.sent();
        for (int i = 0; i < count && !sent.isEmpty(); i++) {
            MoveLog.Sent past = sent.get(random.nextInt(sent.size()));
            SimNode leader = cluster.leader(past.groupId());
            if (leader != null) {
                leader.propose(past.groupId(), past.frame());
            }
        }
    }

    void arm(AtStep fault) {
        armed.add(fault);
    }

    boolean isArmed(Fault fault) {
        return armed.contains(fault);
    }

    void disarm() {
        armed.clear();
        due.clear();
    }

    /** Called during a node's duty cycle, so matching faults are queued until the cycle ends. */
    private void onStep(MoveEvent event) {
        cluster.tell(() -> "migration step " + event);
        for (Iterator<AtStep> each = armed.iterator(); each.hasNext(); ) {
            AtStep fault = each.next();
            if (fault.step() == event.step().number() && (fault.applied() == 1) == event.isApplied()) {
                each.remove();
                due.add(() -> strike(fault, event));
            }
        }
    }

    /** Injects the faults that were queued during the last duty cycle. */
    void strikeWhatIsDue() {
        if (!due.isEmpty()) {
            List<Runnable> now = List.copyOf(due);
            due.clear();
            now.forEach(Runnable::run);
        }
    }

    private void strike(AtStep fault, MoveEvent event) {
        struck++;
        if (fault.what() == AtStep.GIVE_UP) {
            giveUp(event.shard());
            return;
        }
        for (int node : victims(fault, event)) {
            cluster.strike(node, fault.power() == 1, fault.downMs() * MS);
        }
    }

    private List<Integer> victims(AtStep fault, MoveEvent event) {
        return switch (fault.victim()) {
            case AtStep.SOURCE_LEADER -> leader(event.source());
            case AtStep.DESTINATION_LEADER -> leader(event.destination());
            case AtStep.METADATA_LEADER -> leader(HostedGroups.METADATA);
            case AtStep.WHO_SAW_IT -> List.of(event.nodeId());
            case AtStep.EVERYONE -> cluster.allNodes();
            default -> throw new IllegalArgumentException("unknown victim in " + fault);
        };
    }

    private List<Integer> leader(int groupId) {
        SimNode leader = cluster.leader(groupId);
        return leader == null ? List.of() : List.of(leader.nodeId());
    }

    /** Returns whether the metadata leader has an unfinished migration for the shard. */
    boolean isMoving(int shard) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        MigrationTable.Entry last = leader == null ? null : last(leader, shard);
        return last != null && !last.isFinished();
    }

    /** Returns whether there is a metadata leader and all its migrations have finished. */
    boolean isAtRest() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        return leader != null
                && ((ClusterState) leader.state(HostedGroups.METADATA).commands())
                        .migrations().stream().allMatch(MigrationTable.Entry::isFinished);
    }

    void act(Fault fault) {
        switch (fault) {
            case Fault.Move(int shard, int group) -> move(shard, group);
            case Fault.GiveUp(int shard) -> giveUp(shard);
            case Fault.Echo(int count) -> echo(count);
            case AtStep atStep -> arm(atStep);
            default -> throw new IllegalArgumentException("not a migration fault: " + fault);
        }
    }
}
