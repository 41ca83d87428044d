package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.Request;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

/**
 * Verifies that, under network and node faults, each request completes exactly once and every successful write is
 * committed.
 */
class ExactlyOnceProperty {
    private static final long MS = 1_000_000;
    private static final long DEADLINE_NS = 3_000 * MS;
    private static final long LONG_TIMEOUT_NS = 60_000 * MS;

    @SeededTest(cases = 60)
    @Tag("extended")
    void requestsCompleteOnceAndSuccessfulWritesCommitOnce(long seed, @Range(min = 1, max = 64) int maxInFlight) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        SimulatedClient client = new SimulatedClient(cluster, maxInFlight, false);
        RandomGenerator random = cluster.random();
        cluster.faultRates = new SimulatedCluster.FaultRates(
                random.nextInt(150), random.nextInt(150), random.nextInt(150), random.nextInt(100), random.nextInt(30));
        List<SimulatedClient.Outcome> writes = new ArrayList<>();
        List<SimulatedClient.Outcome> reads = new ArrayList<>();
        for (int step = 0; step < 400; step++) {
            injectNodeFault(cluster, random);
            SimulatedClient.Outcome write = client.write(writes.size(), DEADLINE_NS);
            if (write != null) {
                writes.add(write);
            }
            if (random.nextInt(10) == 0) {
                SimulatedClient.Outcome read = client.read(RequestSlot.LEADER, DEADLINE_NS);
                if (read != null) {
                    reads.add(read);
                }
            }
            client.run(random.nextLong(20 * MS));
        }
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        cluster.restartAll();
        client.run(DEADLINE_NS + MS);
        assertThat(writes).allSatisfy(write -> assertThat(write.completions).isEqualTo(1));
        assertThat(reads).allSatisfy(read -> assertThat(read.completions).isEqualTo(1));
        assertThat(client.pool.inUse()).isZero();
        assertThat(client.window.acknowledgedThrough()).isEqualTo(client.window.lastSequence());
        checkCommitted(cluster, writes);
    }

    @SeededTest(cases = 3)
    void fullWriteWindowSurvivesLeaderChanges(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        SimulatedClient client = new SimulatedClient(cluster, WriteWindow.LENGTH, false);
        cluster.faultRates = new SimulatedCluster.FaultRates(200, 100, 200, 100, 50);
        List<SimulatedClient.Outcome> writes = new ArrayList<>();
        while (writes.size() < WriteWindow.LENGTH) {
            writes.add(client.write(writes.size(), LONG_TIMEOUT_NS));
        }
        for (int node = 1; node <= 3; node++) {
            client.run(20 * MS);
            cluster.elect(node);
        }
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        client.run(5_000 * MS);

        assertThat(writes).allMatch(write -> write.isSuccess() && write.completions == 1);
        assertThat(cluster.committed).hasSize(WriteWindow.LENGTH);
        checkCommitted(cluster, writes);
    }

    private static void injectNodeFault(SimulatedCluster cluster, RandomGenerator random) {
        switch (random.nextInt(40)) {
            case 0 -> cluster.elect(random.nextInt(3) + 1);
            case 1 -> cluster.stop(random.nextInt(3) + 1);
            case 2, 3 -> cluster.restart(random.nextInt(3) + 1);
            default -> {}
        }
    }

    /** Asserts that every successful write was committed at a distinct index, and that all others timed out. */
    private static void checkCommitted(SimulatedCluster cluster, List<SimulatedClient.Outcome> writes) {
        Map<Long, SimulatedClient.Outcome> byIndex = new HashMap<>();
        for (SimulatedClient.Outcome write : writes) {
            if (write.isSuccess()) {
                assertThat(cluster.committed).containsValue(write.index);
                assertThat(byIndex.put(write.index, write)).isNull();
            } else {
                assertThat(write.code).isEqualTo(ErrorCode.TIMED_OUT);
            }
        }
    }

    @SeededTest(cases = 20)
    @Tag("extended")
    void allWritesSucceedOnceFaultsStop(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        SimulatedClient client = new SimulatedClient(cluster, 32, false);
        cluster.faultRates = new SimulatedCluster.FaultRates(200, 100, 200, 100, 50);
        List<SimulatedClient.Outcome> writes = new ArrayList<>();
        for (int step = 0; step < 100; step++) {
            injectNodeFault(cluster, cluster.random());
            SimulatedClient.Outcome write = client.write(writes.size(), LONG_TIMEOUT_NS);
            if (write != null) {
                writes.add(write);
            }
            client.run(10 * MS);
        }
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        cluster.restartAll();
        client.run(5_000 * MS);
        assertThat(writes).allSatisfy(write -> assertThat(write.isSuccess()).isTrue());
        assertThat(cluster.committed).hasSize(writes.size());
    }

    @SeededTest(cases = 20)
    void noRequestIsResentWithoutFaults(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        SimulatedClient client = new SimulatedClient(cluster, 16, false);
        int submitted = 0;
        for (int step = 0; step < 200; step++) {
            if (client.write(step, DEADLINE_NS) != null) {
                submitted++;
            }
            client.run(cluster.random().nextLong(MS));
        }
        client.run(10 * MS);
        assertThat(client.requests.resends()).isZero();
        assertThat(cluster.received.stream().map(Request::sequence).distinct()).hasSize(submitted);
        assertThat(cluster.committed).hasSize(submitted);
    }
}
