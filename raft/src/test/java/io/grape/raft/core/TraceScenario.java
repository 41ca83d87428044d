package io.grape.raft.core;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import io.grape.raft.spec.TraceModule;
import io.grape.raft.spec.TraceRecorder;
import io.grape.raft.spec.TraceValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Uses TLC to verify that traces of the core under faults conform to the TLA+ specification, and that mutated traces
 * do not.
 *
 * <p>{@code -Dgrape.test.multiplier=n} sets the number of seeds per schedule. {@code -Dgrape.raft.traceDirectory=d}
 * keeps the generated modules for manual runs.
 */
@Tag("slow")
class TraceScenario {
    private static final long MS = SimCluster.MS;
    private static final RaftTiming TIMING = new RaftTiming(100 * MS, 40 * MS, 30 * MS, 4);
    private static final int MAX_EVENTS = 390;
    private static final int SEEDS = scaled(1);

    /** A cluster size, fault profile and workload, with the events that its trace must contain. */
    private enum Schedule {
        QUIET(3, 3, SimFaults.NONE, 5, 0, "ask", "heartbeat", "a leader without a quorum"),
        HIBERNATING(3, 3, new SimFaults(0, 0, 2, 3, 0, 1, 0), 0, 0, "heartbeat", "speakUp"),
        LOSSY(5, 5, new SimFaults(60, 40, 8, 4, 4, 4, 0), 2, 0, "restart", "heartbeat", "a double vote"),
        CRASHING(3, 3, new SimFaults(20, 20, 6, 20, 5, 20, 0), 2, 0, "restart", "cut", "a double vote"),
        MEMBERS(4, 2, new SimFaults(10, 10, 4, 1, 1, 3, 0), 10, 60, "configuration", "ask", "restart"),
        GROWING(3, 1, new SimFaults(10, 10, 4, 0, 0, 3, 0), 5, 40, "configuration", "command", "leader");

        private static final int BUSY = 49;
        private static final int ALMOST_IDLE = 4;

        final int size;
        final int voters;
        final SimFaults faults;
        final int transferPerMille;
        final int changePerMille;
        final List<String> requiredEvents;

        /**
         * @param transferPerMille probability of a leadership transfer per step, in thousandths
         * @param changePerMille probability of a membership change per step, in thousandths
         */
        Schedule(
                int size,
                int voters,
                SimFaults faults,
                int transferPerMille,
                int changePerMille,
                String... requiredEvents) {
            this.size = size;
            this.voters = voters;
            this.faults = faults;
            this.transferPerMille = transferPerMille;
            this.changePerMille = changePerMille;
            this.requiredEvents = List.of(requiredEvents);
        }

        /**
         * Returns the probability of a proposal per step, in thousandths. It must be low for the group to hibernate.
         */
        int commandsPerMille() {
            return this == HIBERNATING ? ALMOST_IDLE : BUSY;
        }
    }

    @TempDir
    private Path tempDir;

    @ParameterizedTest
    @EnumSource(Schedule.class)
    void specificationAcceptsRealTracesAndRejectsMutants(Schedule schedule) throws IOException {
        List<TraceModule> traces = Stream.iterate(1L, seed -> seed + 1)
                .limit(10_000)
                .map(seed -> run(schedule, seed))
                .filter(trace -> trace.eventCounts().keySet().containsAll(schedule.requiredEvents))
                .limit(SEEDS)
                .toList();
        assertThat(traces)
                .as("seeds whose trace contains %s", schedule.requiredEvents)
                .hasSize(SEEDS);
        TraceValidator check = new TraceValidator(tempDir);
        for (TraceModule trace : traces) {
            check.assertAccepted(trace);
        }
    }

    /** The run ends early if the simulator's own checks also detect the bug. */
    @ParameterizedTest
    @EnumSource(
            value = InjectedBug.class,
            names = {
                "VOTE_GRANTED_BEFORE_DURABLE",
                "VOTES_REQUESTED_BEFORE_OWN_VOTE_DURABLE",
                "APPEND_ACKED_BEFORE_DURABLE",
                "LEADER_COUNTS_UNSYNCED_ENTRIES"
            })
    void specificationRejectsTraceWithInjectedBug(InjectedBug bug) throws IOException {
        TraceRecorder recorder = new TraceRecorder();
        try {
            run(Schedule.CRASHING, 1, bug.rules, recorder);
        } catch (IllegalStateException violation) {
            assertThat(recorder.count())
                    .as("events before: %s", violation.getMessage())
                    .isPositive();
        }
        new TraceValidator(tempDir)
                .assertRejected(new TraceModule(
                        "Trace_" + bug,
                        Schedule.CRASHING.size,
                        Schedule.CRASHING.voters,
                        recorder.finish(),
                        List.of()));
    }

    private static TraceModule run(Schedule schedule, long seed) {
        TraceRecorder recorder = new TraceRecorder();
        run(schedule, seed, RaftRules.PAPER, recorder);
        String name = String.format(Locale.ROOT, "Trace_%s_%d", schedule, seed);
        return TraceModule.of(name, schedule.size, schedule.voters, recorder.finish());
    }

    private static void run(Schedule schedule, long seed, RaftRules rules, TraceRecorder recorder) {
        SimCluster cluster = new SimCluster(schedule.size, schedule.voters, TIMING, seed, rules, recorder);
        cluster.faults(schedule.faults);
        Random random = new Random(seed);
        while (recorder.count() < MAX_EVENTS) {
            cluster.step();
            SimReplica leader = cluster.leader();
            if (leader == null) {
                continue;
            }
            int chance = random.nextInt(1000);
            if (chance < schedule.changePerMille) {
                Membership target = randomMembership(leader.group.membership(), schedule.size, random);
                leader.batch(cluster.nowNs, g -> g.changeMembership(target, cluster.nowNs));
            } else if (chance < schedule.changePerMille + schedule.transferPerMille) {
                int transferee = random.nextInt(schedule.size);
                leader.batch(cluster.nowNs, g -> g.transferLeadership(transferee, cluster.nowNs));
            } else if (chance >= 1000 - schedule.commandsPerMille()) {
                byte[] payload = new byte[8];
                random.nextBytes(payload);
                cluster.propose(leader, payload);
            }
        }
    }

    /** Returns a random membership in which most current members are voters and most other nodes are learners. */
    private static Membership randomMembership(Membership current, int size, Random random) {
        List<Integer> voters = new ArrayList<>();
        List<Integer> learners = new ArrayList<>();
        for (int id = 0; id < size; id++) {
            if (current.isMember(id) && random.nextInt(4) > 0) {
                voters.add(id);
            } else if (random.nextInt(3) > 0) {
                learners.add(id);
            }
        }
        return voters.isEmpty() ? current.leaveJoint() : Membership.of(voters, learners);
    }
}
