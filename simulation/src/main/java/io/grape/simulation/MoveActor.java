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

/** Asks for hand-offs of shards, and strikes at their steps. */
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

    /** As the leader of group 0 does when somebody asks for it. */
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

    /** As a coordinator does that somebody told to give up. */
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

    /** What was proposed long ago comes once more, to whoever leads its group now. */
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

    /** In the middle of a node's turn: only noted. */
    private void onStep(MoveEvent event) {
        cluster.tell(() -> "step " + event);
        for (Iterator<AtStep> each = armed.iterator(); each.hasNext(); ) {
            AtStep fault = each.next();
            if (fault.step() == event.step().number() && (fault.applied() == 1) == event.isApplied()) {
                each.remove();
                due.add(() -> strike(fault, event));
            }
        }
    }

    /** Does what was noted in the turn that has ended. */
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
            default -> throw new IllegalArgumentException("no such victim: " + fault);
        };
    }

    private List<Integer> leader(int groupId) {
        SimNode leader = cluster.leader(groupId);
        return leader == null ? List.of() : List.of(leader.nodeId());
    }

    /** Returns whether group 0's leader knows that a shard is on its way. */
    boolean isMoving(int shard) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        MigrationTable.Entry last = leader == null ? null : last(leader, shard);
        return last != null && !last.isFinished();
    }

    /** Returns whether group 0's leader knows of no hand-off that is going on. */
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
            default -> throw new IllegalArgumentException("no hand-off: " + fault);
        }
    }
}
