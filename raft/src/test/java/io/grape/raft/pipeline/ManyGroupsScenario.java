package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.raft.core.RaftTiming;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes, each with one pipeline of many groups over a real journal, on virtual time. */
class ManyGroupsScenario {
    private static final long MS = GroupCluster.MS;
    private static final RaftTiming HIBERNATING = GroupNode.TIMING.withHibernationAfter(100 * MS);
    private static final int KEEPALIVES_PER_SECOND = 20;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "groups={0}")
    @ValueSource(ints = {1, 64, 1024})
    @Tag("extended")
    void groupsElectWriteHibernateFailOverAndHibernateAgain(int groups) throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, groups, HIBERNATING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.proposeToAll();
            cluster.run(50);
            assertApplied(cluster, 1);

            cluster.run(600);
            assertHibernating(cluster);
            // Already scheduled election timers fire once more, within two timeouts.
            cluster.run(400);
            assertIdleCost(cluster, 3);

            GroupNode victim = cluster.runningNodes().stream()
                    .max(Comparator.comparingInt(GroupNode::leaderCount))
                    .orElseThrow();
            int lostLeaderships = victim.leaderCount();
            cluster.kill(victim.nodeId);
            assertStaggeredElections(cluster, groups, lostLeaderships);
            cluster.proposeToAll();
            cluster.run(50);
            assertApplied(cluster, 2);

            cluster.start(victim.nodeId);
            cluster.run(1_000);
            assertThat(cluster.node(victim.nodeId)
                            .groups
                            .at(groups - 1)
                            .status()
                            .commitIndex())
                    .isEqualTo(cluster.leaderOf(groups - 1)
                            .groups
                            .at(groups - 1)
                            .status()
                            .commitIndex());
            assertHibernating(cluster);
            assertIdleCost(cluster, 3);
        }
    }

    private static void assertApplied(GroupCluster cluster, long commands) {
        for (GroupNode node : cluster.runningNodes()) {
            assertThat(node.appliedCommands).as("node " + node.nodeId).containsOnly(commands);
        }
    }

    private static void assertHibernating(GroupCluster cluster) {
        for (GroupNode node : cluster.runningNodes()) {
            long awake = IntStream.range(0, node.groups.count())
                    .filter(slot -> !node.groups.at(slot).group.isHibernating())
                    .count();
            assertThat(awake).as("groups awake at node " + node.nodeId).isZero();
        }
    }

    /** Asserts that idle traffic and work depend on the number of nodes, not the number of groups. */
    private static void assertIdleCost(GroupCluster cluster, int nodes) throws Exception {
        long frames = cluster.frames();
        long visits = visits(cluster);
        cluster.run(1_000);
        int links = nodes * (nodes - 1);
        // One frame per link and interval: nodes that lead a group send keepalives, and the others reply.
        assertThat(cluster.frames() - frames)
                .as("frames in an idle second")
                .isBetween(KEEPALIVES_PER_SECOND * 4L, (long) links * (KEEPALIVES_PER_SECOND + 1));
        assertThat(visits(cluster) - visits).as("groups visited").isZero();
        assertThat(cluster.runningNodes()).allMatch(node -> node.consensus.allIdle());
        assertHibernating(cluster);
    }

    private static long visits(GroupCluster cluster) {
        return cluster.runningNodes().stream()
                .mapToLong(node -> node.consensus.counters().get(PipelineCounter.VISITS))
                .sum();
    }

    /** Asserts that every group soon has a leader again, and that the elections are spread over time. */
    private static void assertStaggeredElections(GroupCluster cluster, int groups, int lostLeaderships)
            throws Exception {
        boolean[] hasLeader = new boolean[groups];
        Set<Integer> electionTimesMs = new HashSet<>();
        int leaderless = 0;
        for (int slot = 0; slot < groups; slot++) {
            hasLeader[slot] = cluster.leaderOf(slot) != null;
            leaderless += hasLeader[slot] ? 0 : 1;
        }
        assertThat(leaderless).isEqualTo(lostLeaderships);
        int remaining = leaderless;
        for (int ms = 0; ms < 3_000 && remaining > 0; ms++) {
            cluster.run(1);
            for (int slot = 0; slot < groups; slot++) {
                if (!hasLeader[slot] && cluster.leaderOf(slot) != null) {
                    hasLeader[slot] = true;
                    remaining--;
                    electionTimesMs.add(ms);
                }
            }
        }
        assertThat(remaining).as("groups without a leader after 3 s").isZero();
        assertThat(electionTimesMs.size())
                .as("distinct milliseconds in which leaders were elected")
                .isGreaterThan(Math.min(lostLeaderships / 3, 30));
    }

    @Test
    @Tag("extended")
    void idleCyclesAndProposalsDoNotAllocateWith64Groups() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 64, HIBERNATING, directory)) {
            cluster.awaitLeaders(3_000);
            for (int i = 0; i < 300; i++) {
                cluster.proposeToAll();
                cluster.run(5);
            }
            assertThat(allocationFreeWindows(cluster, 40, true))
                    .as("of 40 windows with proposals")
                    .isGreaterThan(10);
            cluster.run(2_000);
            assertHibernating(cluster);
            assertThat(allocationFreeWindows(cluster, 20, false))
                    .as("of 20 idle windows")
                    .isGreaterThan(15);
        }
    }

    private static int allocationFreeWindows(GroupCluster cluster, int windows, boolean withLoad) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        GroupNode[] leaders = new GroupNode[64];
        for (int slot = 0; slot < 64; slot++) {
            leaders[slot] = cluster.leaderOf(slot);
        }
        long id = Thread.currentThread().threadId();
        int count = 0;
        for (int window = 0; window < windows; window++) {
            long before = threads.getThreadAllocatedBytes(id);
            for (int round = 0; round < 5; round++) {
                for (int slot = 0; slot < 64 && withLoad; slot++) {
                    cluster.propose(leaders[slot], slot, 64);
                }
                cluster.run(20);
            }
            count += threads.getThreadAllocatedBytes(id) == before ? 1 : 0;
        }
        return count;
    }

    @Test
    void readWakesItsGroupAndIsConfirmedByQuorum() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 8, HIBERNATING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(1_000);
            assertHibernating(cluster);
            GroupNode leader = cluster.leaderOf(5);
            cluster.read(leader, 5, 77);
            cluster.run(5);
            assertThat(leader.responses).containsExactly("ready r77");
            assertThat(leader.consensus.allIdle()).isFalse();
            assertThat(leader.groups.at(5).group.isHibernating()).isFalse();
            assertThat(leader.groups.at(4).group.isHibernating())
                    .as("another group")
                    .isTrue();
        }
    }

    @Test
    void isolatedHibernatingLeaderRejectsReadAndStepsDown() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 8, HIBERNATING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(1_000);
            assertHibernating(cluster);
            GroupNode oldLeader = cluster.leaderOf(3);
            cluster.isolate(oldLeader.nodeId, true);
            cluster.read(oldLeader, 3, 78);
            cluster.run(150);
            assertThat(oldLeader.responses).as("no response without a quorum").isEmpty();
            cluster.run(1_500);
            assertThat(oldLeader.responses).hasSize(1).allMatch(response -> response.startsWith("rejected 78"));
            assertThat(oldLeader.leaderCount())
                    .as("check-quorum made it step down in every group")
                    .isZero();
            cluster.awaitLeaders(1_000);
            cluster.isolate(oldLeader.nodeId, false);
            cluster.run(1_500);
            assertHibernating(cluster);
            for (int slot = 0; slot < 8; slot++) {
                int groupSlot = slot;
                List<Long> terms = cluster.runningNodes().stream()
                        .map(node -> node.groups.at(groupSlot).status().term())
                        .distinct()
                        .toList();
                assertThat(terms).as("slot %d", slot).hasSize(1);
            }
        }
    }

    @Test
    void quickFollowerRestartWakesLeadersWithoutElections() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 64, HIBERNATING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(1_000);
            assertHibernating(cluster);
            GroupNode victim = cluster.runningNodes().stream()
                    .min(Comparator.comparingInt(GroupNode::leaderCount))
                    .orElseThrow();
            long[] terms = new long[64];
            boolean[] wasLeader = new boolean[64];
            for (int slot = 0; slot < 64; slot++) {
                terms[slot] = victim.groups.at(slot).status().term();
                wasLeader[slot] = victim.isLeader(slot);
            }
            cluster.kill(victim.nodeId);
            cluster.start(victim.nodeId);
            cluster.run(80);
            GroupNode restarted = cluster.node(victim.nodeId);
            for (int slot = 0; slot < 64; slot++) {
                assertThat(wasLeader[slot] || restarted.groups.at(slot).status().leaderNodeId() >= 0)
                        .as("slot %d has a known leader well before the election timeout", slot)
                        .isTrue();
            }
            cluster.run(1_500);
            cluster.awaitLeaders(500);
            assertHibernating(cluster);
            for (int slot = 0; slot < 64; slot++) {
                if (!wasLeader[slot]) {
                    assertThat(cluster.leaderOf(slot).groups.at(slot).status().term())
                            .as("slot %d keeps its leader", slot)
                            .isEqualTo(terms[slot]);
                }
            }
        }
    }
}
