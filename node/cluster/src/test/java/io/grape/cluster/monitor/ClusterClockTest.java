package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.health.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long DAY_MS = 86_400_000;

    private ComparedNodes nodes = new ComparedNodes(3, false);

    @ParameterizedTest
    @CsvSource({"3, 3", "3, -3", "4, 3", "4, -3", "5, 3", "5, -3"})
    void oneWrongClockChangesNoNodesTime(int size, long days) {
        nodes = new ComparedNodes(size, false);
        nodes.run(1_000);
        nodes.get(0).offsetMs = days * DAY_MS;
        nodes.all().forEach(this::assertTrueTime);

        nodes.run(1_000);
        nodes.all().forEach(this::assertTrueTime);
        assertThat(nodes.all()).allMatch(node -> node.clock.nowMs() == nodes.trueTimeMs());
        assertThat(messages())
                .singleElement()
                .asString()
                .contains("the clock of node 0 is 72h " + (days > 0 ? "ahead of" : "behind"));
        assertThat(nodes.get(1).clock.offsetsMs())
                .containsEntry(0, days * DAY_MS)
                .containsEntry(2, 0L);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "1, -3", "2, 3", "2, -3"})
    void twoClocksThatDisagreeDeleteNothingEarly(int size, long days) {
        nodes = new ComparedNodes(size, false);
        nodes.run(1_000);
        nodes.get(0).offsetMs = days * DAY_MS;
        nodes.run(60_000);

        assertNothingEarly(nodes.get(0));
        assertThat(messages()).hasSize(size);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, -3})
    void wrongClockDeletesNothingEarlyWhileAThirdNodeIsDown(long days) {
        nodes.run(1_000);
        nodes.get(2).isStoppedAt = _ -> true;
        nodes.get(0).offsetMs = days * DAY_MS;
        nodes.run(10_000);

        assertNothingEarly(nodes.get(0));
        assertNothingEarly(nodes.get(1));
    }

    @Test
    void nodeThatHearsNoPeerHasNoTime() {
        assertThat(nodes.get(0).clock.reachedMs()).isEqualTo(ClusterClock.UNKNOWN);
        nodes.run(1_000);
        nodes.get(1).isStoppedAt = _ -> true;
        nodes.get(2).isStoppedAt = _ -> true;
        nodes.run(6_000);

        assertThat(nodes.get(0).clock.reachedMs()).isEqualTo(ClusterClock.UNKNOWN);
        assertThat(nodes.get(0).clock.timestampMs()).isEqualTo(ClusterClock.UNKNOWN);
    }

    @Test
    void nodesAgreeOnTheTimeOfExpiryAndKeepItWithoutPeers() {
        assertThat(nodes.get(0).clock.nowMs()).isEqualTo(ClusterClock.UNKNOWN);
        nodes.get(0).offsetMs = 200;
        nodes.get(1).offsetMs = 90;
        nodes.run(1_000);
        assertThat(nodes.all()).allMatch(node -> node.clock.nowMs() == nodes.trueTimeMs() + 90);

        nodes.get(1).isStoppedAt = _ -> true;
        nodes.get(2).isStoppedAt = _ -> true;
        nodes.run(10_000);
        nodes.get(0).offsetMs = DAY_MS;
        nodes.run(1_000);

        assertThat(nodes.get(0).clock.nowMs()).isBetween(nodes.trueTimeMs(), nodes.trueTimeMs() + 90);
    }

    @Test
    void jumpOfTheMonotonicClockExpiresNothingEarly() {
        nodes.run(1_000);
        nodes.get(0).monotonicJumpMs = 4_000;

        for (int step = 0; step < 100; step++) {
            assertThat(nodes.get(0).clock.nowMs()).isEqualTo(nodes.trueTimeMs());
            nodes.run(10);
        }
    }

    @Test
    void memberThatNeverStartedDoesNotStopTheTime() {
        nodes = new ComparedNodes(2, false);
        nodes.get(1).isVoter = false;
        nodes.get(1).isStoppedAt = _ -> true;
        nodes.run(1_000);
        assertTrueTime(nodes.get(0));

        nodes.get(0).offsetMs = 3 * DAY_MS;
        nodes.run(1_000);
        assertNothingEarly(nodes.get(0));
    }

    @Test
    void soleNodeKeepsItsEarlierTimeUntilAJumpIsUndone() {
        nodes = new ComparedNodes(1, false);
        ComparedNodes.Node node = nodes.get(0);
        nodes.run(1_000);
        node.offsetMs = 3 * DAY_MS;
        assertThat(node.clock.reachedMs()).isEqualTo(nodes.trueTimeMs());
        assertThat(messages()).singleElement().asString().contains("has jumped 72h forward", "has run for a day");

        nodes.run(10_000);
        node.offsetMs = 0;
        assertTrueTime(node);
        assertThat(messages()).isEmpty();
    }

    @Test
    void soleNodeFollowsADriftingClock() {
        nodes = new ComparedNodes(1, false);
        for (int i = 0; i < 1_000; i++) {
            nodes.get(0).offsetMs++;
            nodes.run(2_000);
        }
        assertThat(nodes.get(0).clock.reachedMs()).isEqualTo(nodes.trueTimeMs() + 1_000);
    }

    private void assertTrueTime(ComparedNodes.Node node) {
        assertThat(node.clock.reachedMs()).isBetween(nodes.trueTimeMs() - 250, nodes.trueTimeMs());
        assertThat(node.clock.timestampMs()).isEqualTo(nodes.trueTimeMs());
    }

    /** Allows for the drift that a sole node accepts in a minute. */
    private void assertNothingEarly(ComparedNodes.Node node) {
        assertThat(node.clock.reachedMs()).isPositive().isLessThanOrEqualTo(nodes.trueTimeMs() + 60);
        assertThat(node.clock.timestampMs()).isGreaterThanOrEqualTo(nodes.trueTimeMs() - 60);
    }

    private List<String> messages() {
        return nodes.all().stream()
                .flatMap(node -> node.clock.problems().stream())
                .map(Problem::message)
                .toList();
    }
}
