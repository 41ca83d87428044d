package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.health.Problem;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlowNodeDetectorTest {
    private ComparedNodes nodes = new ComparedNodes(3, false);

    @ParameterizedTest
    @ValueSource(longs = {150, 2_000, Long.MAX_VALUE})
    void everyNodeLearnsOfASlowDisk(long syncMs) {
        nodes.get(1).syncMs = syncMs;
        nodes.run(5_000);

        assertSlow(1);
        assertThat(nodes.get(1).detector.problems())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .contains("node 1 is slow", "disk");
    }

    @ParameterizedTest
    @CsvSource({"320, 370", "200, 250", "160, 200", "110, 120", "90, 100", "900, 1000", "3000, 3100"})
    void everyNodeLearnsOfAProcessThatRunsPartOfTheTime(long stoppedMs, long periodMs) {
        nodes.get(2).isStoppedAt = nowMs -> nowMs % periodMs < stoppedMs;
        nodes.run(Math.max(6_000, 4 * periodMs));

        assertSlow(2);
        assertThat(nodes.get(2).detector.problems().getFirst().message()).contains("process is stopped");
    }

    @Test
    void stalledThreadMakesANodeSlow() {
        nodes.get(0).detector.setStalledThread(true);
        nodes.run(4_000);
        assertSlow(0);
    }

    @Test
    void verdictOutlastsTheFaultByThirtySeconds() {
        nodes.get(0).syncMs = 2_000;
        nodes.run(10_000);
        nodes.get(0).syncMs = 0;

        nodes.run(29_000);
        assertSlow(0);
        nodes.run(2_000);
        assertSlow();
    }

    @ParameterizedTest
    @CsvSource({"2000, 2000, 2000", "2000, 1300, 700", "2000, 2000, 0", "60, 0, 0"})
    void nobodyIsSlowWithoutAMuchFasterMajority(long firstMs, long secondMs, long thirdMs) {
        nodes.get(0).syncMs = firstMs;
        nodes.get(1).syncMs = secondMs;
        nodes.get(2).syncMs = thirdMs;
        assertNobodyIsSlowFor(60_000);
    }

    @Test
    void nodesThatStopInTurnAreEquallySlow() {
        for (int id = 0; id < 3; id++) {
            long phaseMs = id * 123L;
            nodes.get(id).isStoppedAt = nowMs -> (nowMs + phaseMs) % 370 < 320;
        }
        assertNobodyIsSlowFor(60_000);
    }

    @Test
    void slowNodeDoesNotAvoidAPeerThatHasJustRecovered() {
        nodes.get(0).syncMs = 2_000;
        nodes.run(10_000);
        nodes.get(0).syncMs = 0;
        nodes.run(5_000);
        nodes.get(1).syncMs = 2_000;
        nodes.run(6_000);

        assertThat(nodes.get(1).detector.slowNodes()).containsExactly(1);
        assertThat(nodes.get(2).detector.slowNodes()).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void longParksOfAnIdleNodeAreNotPauses() {
        nodes.get(0).parkMs = 100;
        nodes.get(0).isStoppedAt = nowMs -> nowMs % 110 != 0;

        assertNobodyIsSlowFor(30_000);
    }

    @Test
    void singleLongPauseIsForgiven() {
        nodes.get(0).isStoppedAt = nowMs -> nowMs > 1_000 && nowMs < 21_000;
        assertNobodyIsSlowFor(30_000);
    }

    @Test
    void shortPauseEverySecondIsForgiven() {
        nodes.get(0).isStoppedAt = nowMs -> nowMs % 1_000 < 140;
        assertNobodyIsSlowFor(60_000);
    }

    @Test
    void twoSlowNodesOfFiveAreBothFound() {
        nodes = new ComparedNodes(5, false);
        nodes.get(0).syncMs = 2_000;
        nodes.get(3).syncMs = 500;
        nodes.run(5_000);
        assertSlow(0, 3);
    }

    @Test
    void newClusterForgivesShortWaitsInItsFirstMinute() {
        nodes = new ComparedNodes(3, true);
        nodes.get(0).syncMs = 500;
        assertNobodyIsSlowFor(60_000);
        nodes.run(5_000);
        assertSlow(0);
    }

    @Test
    void newClusterReactsToAHungDiskAtOnce() {
        nodes = new ComparedNodes(3, true);
        nodes.run(1_000);
        nodes.get(0).syncMs = Long.MAX_VALUE;

        nodes.run(5_000);

        assertSlow(0);
    }

    private void assertNobodyIsSlowFor(long durationMs) {
        for (long elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1_000) {
            nodes.run(1_000);
            assertSlow();
        }
    }

    private void assertSlow(Integer... ids) {
        nodes.all().forEach(node -> assertThat(node.detector.slowNodes()).isEqualTo(Set.of(ids)));
    }
}
