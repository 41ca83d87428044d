package io.grape.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.health.ProgressWatch.State;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProgressWatchTest {
    private final ProgressWatch watch = new ProgressWatch();

    @Test
    void firstWriteAfterALongIdleTimeIsNoStall() {
        assertThat(minute(_ -> 7, second -> second < 58 ? 7 : 8)).containsOnly(State.KEEPING_UP);
    }

    @Test
    void busyReplicaThatIsAlwaysManyEntriesBehindKeepsUp() {
        assertThat(minute(second -> second * 100_000, second -> (second + 2) * 100_000))
                .containsOnly(State.KEEPING_UP);
    }

    @Test
    void oneMissingEntryIsAStallUntilItArrives() {
        List<State> states = minute(second -> second < 30 ? 7 : 8, _ -> 8);
        assertThat(states.subList(5, 30)).containsOnly(State.STALLED);
        assertThat(states.subList(30, 60)).containsOnly(State.KEEPING_UP);
    }

    @Test
    void constantLagIsReportedWithoutFlapping() {
        assertThat(minute(second -> second, second -> second + 12).subList(10, 60))
                .containsOnly(State.LAGGING);
    }

    private List<State> minute(LongUnaryOperator position, LongUnaryOperator target) {
        return LongStream.range(0, 60)
                .mapToObj(second -> watch.update(
                        position.applyAsLong(second), target.applyAsLong(second), TimeUnit.SECONDS.toNanos(second)))
                .toList();
    }
}
