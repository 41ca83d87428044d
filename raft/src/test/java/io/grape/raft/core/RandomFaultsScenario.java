package io.grape.raft.core;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs seeded schedules of message loss, duplication, reordering, partitions and crashes, then verifies progress
 * after the faults stop.
 */
@Tag("extended")
class RandomFaultsScenario {
    private static final int SEEDS = scaled(100);

    /** Statistics summed over all seeds. */
    private static final class Totals {
        long committed;
        long confirmedReads;
        long leaseReads;
        long membershipChanges;
        long installedSnapshots;

        void add(SimCluster cluster) {
            committed += cluster.checker.committed();
            confirmedReads += cluster.checker.confirmedReads();
            leaseReads += cluster.checker.leaseReads();
            membershipChanges += cluster.membershipChanges();
            installedSnapshots += cluster.checker.installedSnapshots();
        }
    }

    @ParameterizedTest(name = "R={0}")
    @ValueSource(ints = {1, 2, 3, 5})
    void safetyHoldsUnderRandomFaultsAndProgressFollowsHealing(int size) {
        Totals totals = runSeeds(SEEDS, SimFaults.LOSSY, 1_500, seed -> new SimCluster(size, seed));

        assertThat(totals.committed).as("entries committed under faults").isGreaterThan(SEEDS * 50L);
        assertThat(totals.confirmedReads).as("reads are confirmed").isGreaterThan(SEEDS * 10L);
    }

    @ParameterizedTest(name = "R={0}")
    @ValueSource(ints = {2, 3, 5})
    void safetyAndProgressHoldWithCommitDelay(int size) {
        RaftTiming timing = SimCluster.LEASES.withCommitDelay(4 * SimCluster.MS);

        Totals totals = runSeeds(
                SEEDS / 2, SimFaults.LOSSY, 1_500, seed -> new SimCluster(size, size, timing, seed, RaftRules.PAPER));

        assertThat(totals.committed).as("entries committed under faults").isGreaterThan(SEEDS / 2 * 50L);
    }

    @ParameterizedTest(name = "nodes={0}, initial voters={1}, leases={2}")
    @CsvSource({"3, 3, false", "5, 3, false", "5, 5, false", "3, 3, true"})
    @Tag("slow")
    void safetyHoldsUnderFalseLeaderFailureReports(int size, int voters, boolean leases) {
        RaftTiming timing = leases ? SimCluster.LEASES : SimCluster.TIMING;

        Totals totals = runSeeds(
                SEEDS / 2,
                SimFaults.FALSE_ALARMS,
                1_500,
                seed -> new SimCluster(size, voters, timing, seed, RaftRules.PAPER));

        assertThat(totals.committed).as("entries committed under faults").isGreaterThan(SEEDS / 2 * 50L);
    }

    @ParameterizedTest(name = "nodes={0}, initial voters={1}")
    @CsvSource({"4, 1", "5, 3", "7, 3"})
    @Tag("slow")
    void safetyHoldsUnderMembershipChangesTransfersAndSnapshots(int size, int voters) {
        Totals totals = runSeeds(
                SEEDS,
                SimFaults.ADMIN_HEAVY,
                2_000,
                seed -> new SimCluster(size, voters, SimCluster.LEASES, seed, RaftRules.PAPER));

        assertThat(totals.membershipChanges).as("membership changes started").isGreaterThan(SEEDS);
        assertThat(totals.leaseReads).as("lease reads served").isGreaterThan(SEEDS * 50L);
        assertThat(totals.installedSnapshots).as("snapshots were installed").isGreaterThan(SEEDS / 10);
    }

    @Test
    @Tag("slow")
    void leasesAreSafeWhenEnabledByRollingRestart() {
        SimFaults severe = SimFaults.FALSE_ALARMS_AND_PARTITIONS;
        for (SimFaults faults : List.of(SimFaults.FALSE_ALARMS, severe)) {
            assertThat(runWithMixedLeases(RaftRules.PAPER, faults).leaseReads)
                    .as("lease reads served")
                    .isGreaterThan(SEEDS);
        }
        assertThatThrownBy(() -> runWithMixedLeases(InjectedBug.LEASE_ASSUMES_UNIFORM_TIMEOUTS.rules, severe))
                .rootCause()
                .hasMessageContaining("lease");
    }

    /**
     * Runs with leases enabled on one node and disabled on another. Depending on the seed, the third has no leases,
     * or leases with a longer timeout.
     */
    private static Totals runWithMixedLeases(RaftRules rules, SimFaults faults) {
        RaftTiming longTimeout =
                new RaftTiming(200 * SimCluster.MS, 20 * SimCluster.MS, 10 * SimCluster.MS, 4).withLease(90);
        return runSeeds(SEEDS, faults, 1_500, seed -> {
            List<RaftTiming> timings =
                    List.of(SimCluster.LEASES, SimCluster.TIMING, seed % 3 == 0 ? SimCluster.TIMING : longTimeout);
            return new SimCluster(3, 3, timings::get, seed, rules, null, false);
        });
    }

    /**
     * Runs each seed under load and faults, then heals the cluster. A failure reports the seed and the simulated
     * time.
     */
    private static Totals runSeeds(int seeds, SimFaults faults, int steps, LongFunction<SimCluster> clusterFactory) {
        Totals totals = new Totals();
        for (long seed = 1; seed <= seeds; seed++) {
            SimCluster cluster = clusterFactory.apply(seed);
            try {
                cluster.faults(faults);
                cluster.runWithLoad(steps);
                cluster.heal();
                cluster.makeProgress();
            } catch (RuntimeException | AssertionError e) {
                fail("seed=" + seed + " at " + cluster.nowNs / SimCluster.MS + " ms", e);
            }
            totals.add(cluster);
        }
        return totals;
    }
}
