package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves a replica from node 1 to node 4, killing a node at each step of the move in turn. */
class ReplicaMoveCrashTest {
    private static final int GROUP = 1;
    private static final int FROM = 1;
    private static final int TO = 4;
    private static final PlacementRules RULES = new PlacementRules(3, false, 1, 0, 100_000_000);

    @TempDir
    private Path directory;

    /** Progress of the move according to the group's leader. */
    private enum Step {
        WANTED,
        LEARNER,
        CAUGHT_UP,
        JOINT,
        MOVED,
        REPORTED
    }

    private enum Victim {
        SOURCE,
        TARGET,
        GROUP_LEADER,
        METADATA_LEADER
    }

    @ParameterizedTest(name = "{1} is killed at {0}")
    @CsvSource({
        "WANTED, SOURCE",
        "WANTED, TARGET",
        "WANTED, METADATA_LEADER",
        "LEARNER, SOURCE",
        "LEARNER, TARGET",
        "LEARNER, GROUP_LEADER",
        "LEARNER, METADATA_LEADER",
        "CAUGHT_UP, SOURCE",
        "CAUGHT_UP, TARGET",
        "CAUGHT_UP, GROUP_LEADER",
        "JOINT, SOURCE",
        "JOINT, TARGET",
        "JOINT, GROUP_LEADER",
        "JOINT, METADATA_LEADER",
        "MOVED, SOURCE",
        "MOVED, TARGET",
        "MOVED, GROUP_LEADER",
        "MOVED, METADATA_LEADER",
        "REPORTED, GROUP_LEADER",
        "REPORTED, METADATA_LEADER"
    })
    void theMoveEndsAndTheGroupWorks(Step step, Victim victim) throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, RULES)) {
            cluster.changeNode(TO, "host:4", false);
            cluster.start(TO);
            cluster.run("node 4 to become a metadata voter", () -> cluster.voters(0).contains(TO));
            cluster.run("the initial placement to settle", cluster::isSettled);
            GroupReplicas before = cluster.told(GROUP);
            List<Integer> wanted = List.of(2, 3, TO);
            PlacementPlan.Want want = new PlacementPlan.Want(GROUP, before.configurationIndex(), wanted);
            cluster.ask(
                    "the move",
                    commands -> commands.want(want, true),
                    () -> wantedBy(cluster).equals(wanted));
            cluster.run(step.toString(), () -> step(cluster).compareTo(step) >= 0);
            int killed = victim(cluster, victim);
            cluster.kill(killed);
            cluster.pass(700);
            if (victim == Victim.SOURCE && step != Step.REPORTED) {
                // The move must complete without the source node.
                cluster.run("the move without its source", () -> isDone(cluster, wanted));
            }
            cluster.start(killed);
            cluster.run("the move", () -> isDone(cluster, wanted));
            cluster.assertWorks(GROUP);
            cluster.assertSameRecord();
            assertThat(cluster.told(GROUP).isPinned()).isTrue();
        }
    }

    private static List<Integer> wantedBy(PlacementCluster cluster) {
        int leader = cluster.leader(0);
        GroupReplicas told =
                leader < 0 ? null : cluster.at(leader).cluster().replicas().of(GROUP);
        return told == null ? List.of() : told.wanted();
    }

    private static boolean isDone(PlacementCluster cluster, List<Integer> wanted) {
        return cluster.isSettled() && cluster.voters(GROUP).equals(wanted);
    }

    private static int victim(PlacementCluster cluster, Victim victim) throws Exception {
        return switch (victim) {
            case SOURCE -> FROM;
            case TARGET -> TO;
            case GROUP_LEADER -> {
                cluster.run("a leader to kill", () -> cluster.leader(GROUP) > 0);
                yield cluster.leader(GROUP);
            }
            case METADATA_LEADER -> cluster.decider().nodeId();
        };
    }

    private static Step step(PlacementCluster cluster) {
        int leader = cluster.leader(GROUP);
        if (leader < 0) {
            return Step.WANTED;
        }
        RaftGroup group = cluster.at(leader).raft(GROUP);
        Membership members = group.membership();
        if (members.isJoint()) {
            return Step.JOINT;
        }
        if (members.isIncoming(TO)) {
            return cluster.isSettled() ? Step.REPORTED : Step.MOVED;
        }
        boolean learns = members.isMember(TO);
        return learns && group.mayVote(TO) ? Step.CAUGHT_UP : learns ? Step.LEARNER : Step.WANTED;
    }
}
