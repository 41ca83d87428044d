package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.trace.RequestTracer;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.raft.pipeline.Statuses;
import io.grape.store.request.Requests;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProgressTimerTest {
    private static final long MS = 1_000_000;

    /** A group whose state is set directly by the test. */
    private static final class FakeGroup {
        private final int groupId;
        private final GroupStatus status = new GroupStatus();
        private boolean isLeader;
        private int leader = -1;
        private long term;
        private long written;
        private long durable;
        private long commitIndex;
        private long applied;

        FakeGroup(int groupId) {
            this.groupId = groupId;
        }

        void publish() {
            Statuses.setLeadership(status, leader, term, isLeader);
            Statuses.setProgress(status, written, durable, commitIndex);
        }

        GroupView view() {
            return new GroupView(groupId, status, () -> applied, null, null);
        }
    }

    private final List<FakeGroup> groups =
            IntStream.range(0, 1_000).mapToObj(FakeGroup::new).toList();
    private final List<GroupView> views = groups.stream().map(FakeGroup::view).toList();
    private final FakeGroup group = groups.get(3);
    private final ReadySlots visited = new ReadySlots(groups.size());
    private final AtomicLong clock = new AtomicLong();
    private final List<String> log = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final ProgressTimer timer = new ProgressTimer(
            () -> views,
            visited,
            clock::get,
            new RequestTracer(clock::get, (_, _, _) -> 7 * MS, id -> "c" + id, log::add),
            (id, term, leader, isLocal) -> events.add(id + ":" + term + ":" + leader + ":" + isLocal));
    private final PrometheusRegistry registry = new PrometheusRegistry();

    ProgressTimerTest() {
        ProgressTimer.register(List.of(timer), new MetricRegistrar(registry));
    }

    @Test
    void recordsCommitAndApplyLatency() {
        becomeLeader(1);
        propose(10, 0);
        group.written = 10;
        runCycle(0);
        runCycle(1_000_000);
        group.commitIndex = 10;
        runCycle(3_000_000);
        group.applied = 10;
        clock.set(4_000_000);
        timer.doWork();
        runCycle(9_000_000);
        assertThat(Scrape.text(registry))
                .contains("grape_commit_seconds_count 1")
                .contains("grape_commit_seconds_sum 0.003")
                .contains("grape_apply_seconds_count 1")
                .contains("grape_apply_seconds_sum 0.004");
    }

    @Test
    void discardsSamplesAfterLeadershipChange() {
        becomeLeader(1);
        propose(10, 0);
        group.written = 10;
        runCycle(0);
        group.isLeader = false;
        group.leader = 2;
        group.term = 2;
        runCycle(1);
        group.commitIndex = 10;
        group.applied = 10;
        becomeLeader(3);
        runCycle(5_000_000);
        assertThat(Scrape.text(registry)).contains("grape_commit_seconds_count 0");
        assertThat(events).containsExactly("3:1:1:true", "3:2:2:false", "3:3:1:true");
        assertThat(Scrape.text(registry))
                .contains("grape_raft_elections_won_total 2")
                .contains("grape_raft_leader_changes_total 3")
                .contains("grape_raft_term_changes_total 3");
    }

    @Test
    void skipsSamplesWhileRingIsFull() {
        becomeLeader(1);
        for (int cycle = 0; cycle < 1_000; cycle++) {
            propose(++group.written, cycle);
            runCycle(cycle);
        }
        group.commitIndex = 1_000;
        group.applied = 1_000;
        runCycle(1_000);
        // Only the first 256 entries fit in the sample ring.
        assertThat(Scrape.text(registry)).contains("grape_commit_seconds_count 256");
        propose(++group.written, 1_001);
        runCycle(1_001);
        group.commitIndex = 1_001;
        runCycle(1_002);
        assertThat(Scrape.text(registry)).contains("grape_commit_seconds_count 257");
    }

    @Test
    void pollsOnlyVisitedGroups() {
        groups.forEach(fake -> fake.term = 1);
        groups.forEach(FakeGroup::publish);
        visited.add(0);
        visited.add(999);

        timer.doWork();

        assertThat(events).containsExactly("0:1:-1:false", "999:1:-1:false");
    }

    @Test
    void slowCommitIsLoggedWithTheStagesOfItsHistograms() {
        becomeLeader(1);
        propose(1, 0);
        propose(2, 0);
        group.written = 2;
        runCycle(MS);
        group.durable = 2;
        runCycle(91 * MS);
        group.commitIndex = 2;
        runCycle(94 * MS);
        group.applied = 1;
        runCycle(95 * MS);
        group.applied = 2;
        runCycle(99 * MS);

        assertThat(log)
                .containsExactly("Slow request: collection=c5 group=3 operation=DELETE writes=2 totalMs=106"
                        + " queueMs=7 appendMs=1 syncMs=90 replicationMs=3 applyMs=5 suppressed=0");
        assertThat(Scrape.text(registry))
                .contains(
                        sum("queue", 0.007),
                        sum("append", 0.001),
                        sum("sync", 0.09),
                        sum("replication", 0.003),
                        sum("apply", 0.005));
    }

    @Test
    void stallThatEndsTheLeadershipIsAttributedToItsStage() {
        becomeLeader(1);
        propose(++group.written, 0);
        group.durable = 1;
        runCycle(0);
        group.isLeader = false;
        runCycle(900 * MS);

        assertThat(log).singleElement().asString().contains("outcome=LEADERSHIP_LOST", "replicationMs=900 applyMs=0");
        assertThat(Scrape.text(registry)).contains(sum("replication", 0.9), "grape_commit_seconds_count 0");
    }

    @Test
    void syncThatTheCommitDidNotWaitForEndsWithIt() {
        becomeLeader(1);
        propose(++group.written, 0);
        runCycle(0);
        group.commitIndex = 1;
        group.applied = 1;
        runCycle(2 * MS);

        assertThat(Scrape.text(registry)).contains(sum("sync", 0.002), "grape_apply_seconds_count 1");
        assertThat(log).isEmpty();
    }

    private static String sum(String stage, double seconds) {
        return "grape_commit_stage_seconds_sum{stage=\"" + stage + "\"} " + seconds;
    }

    private void propose(long index, long nowNs) {
        Requests delete = new Requests().delete(1, index, 5, 1);
        timer.onProposed(group.groupId, index, delete.buffer(), 0, delete.length(), nowNs);
    }

    private void becomeLeader(long term) {
        group.isLeader = true;
        group.leader = 1;
        group.term = term;
        runCycle(clock.get());
    }

    private void runCycle(long nowNs) {
        clock.set(nowNs);
        group.publish();
        visited.add(group.groupId);
        timer.doWork();
    }
}
