package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves a replica from node 1 to node 4, killing a node at each step of the move in turn. */
@Tag("extended")
class ReplicaMoveCrashTest {
    private static final int GROUP = 1;
    private static final int FROM = 1;
    private static final int TO = 4;
    private static final PlacementPolicy POLICY = new PlacementPolicy(3, Layout.FIXED, 1, 0, 100_000_000);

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
    void moveCompletesAndGroupCommitsAfterCrash(Step step, Victim victim) throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, POLICY)) {
            cluster.changeNode(TO, "host:4", false);
            cluster.start(TO);
            cluster.runUntil(
                    "node 4 to become a metadata voter", () -> cluster.voters(0).contains(TO));
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            GroupReplicas before = cluster.placement(GROUP);
            List<Integer> targetNodes = List.of(2, 3, TO);
            ReplicaPlanner.Assignment assignment =
                    new ReplicaPlanner.Assignment(GROUP, before.configurationIndex(), targetNodes);
            cluster.proposeUntil(
                    "the move",
                    commands -> commands.assign(assignment, true),
                    () -> assignedNodes(cluster).equals(targetNodes));
            cluster.runUntil(step.toString(), () -> step(cluster).compareTo(step) >= 0);
            int killed = victim(cluster, victim);
            cluster.kill(killed);
            cluster.advance(700);
            if (victim == Victim.SOURCE && step != Step.REPORTED) {
                // The move must complete without the source node.
                cluster.runUntil("the move without its source", () -> isDone(cluster, targetNodes));
            }
            cluster.start(killed);
            cluster.runUntil("the move", () -> isDone(cluster, targetNodes));
            cluster.assertCommits(GROUP);
            cluster.assertMetadataConverges();
            assertThat(cluster.placement(GROUP).isPinned()).isTrue();
        }
    }

    private static List<Integer> assignedNodes(PlacementCluster cluster) {
        int leader = cluster.leader(0);
        GroupReplicas placement =
                leader < 0 ? null : cluster.node(leader).cluster().replicas().group(GROUP);
        return placement == null ? List.of() : placement.desiredVoters();
    }

    private static boolean isDone(PlacementCluster cluster, List<Integer> targetNodes) {
        return cluster.isSettled() && cluster.voters(GROUP).equals(targetNodes);
    }

    private static int victim(PlacementCluster cluster, Victim victim) throws Exception {
        return switch (victim) {
            case SOURCE -> FROM;
            case TARGET -> TO;
            case GROUP_LEADER -> {
                cluster.runUntil("a leader to kill", () -> cluster.leader(GROUP) > 0);
                yield cluster.leader(GROUP);
            }
            case METADATA_LEADER -> cluster.metadataLeader().nodeId();
        };
    }

    private static Step step(PlacementCluster cluster) {
        int leader = cluster.leader(GROUP);
        if (leader < 0) {
            return Step.WANTED;
        }
        RaftGroup group = cluster.node(leader).raft(GROUP);
        Membership members = group.membership();
        if (members.isJoint()) {
            return Step.JOINT;
        }
        if (members.isIncoming(TO)) {
            return cluster.isSettled() ? Step.REPORTED : Step.MOVED;
        }
        boolean isLearner = members.isMember(TO);
        return isLearner && group.isPromotable(TO) ? Step.CAUGHT_UP : isLearner ? Step.LEARNER : Step.WANTED;
    }
}
