package io.grape.node;

import static io.grape.node.SearchPriority.BUSY;
import static io.grape.node.SearchPriority.BUSY_AND_COLD;
import static io.grape.node.SearchPriority.LIGHT;
import static io.grape.node.SearchPriority.LOOK_NS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SearchPriorityTest {
    private final List<Integer> asked = new ArrayList<>();
    private long nowNs = 77;
    private long cpuNs;
    private boolean isWarm = true;
    private int lowestAllowed = -20;
    private int value;

    private final SearchPriority priority = new SearchPriority(() -> cpuNs, () -> isWarm, steps -> {
        asked.add(steps);
        value = steps >= lowestAllowed ? steps : value;
        return value == steps;
    });

    @Test
    void aThreadThatNeedsLittleGoesBeforeAllAndAsksOnce() {
        isWarm = false;
        priority.onStart(nowNs);
        run(0, 39, 10);
        assertThat(asked).containsExactly(LIGHT);
    }

    @Test
    void aBusyThreadIsOneOfThoseThatGoFirstUntilItNeedsMuchLess() {
        priority.onStart(nowNs);
        run(40);
        assertThat(value).isEqualTo(BUSY);
        run(30, 25);
        assertThat(value).as("others have taken some of its core").isEqualTo(BUSY);
        run(24);
        assertThat(value).isEqualTo(LIGHT);
    }

    @Test
    void aBusyThreadLeavesTheCompilersMoreUntilItsKernelsAreCompiled() {
        isWarm = false;
        priority.onStart(nowNs);
        run(90);
        assertThat(value).isEqualTo(BUSY_AND_COLD);
        isWarm = true;
        run(90);
        assertThat(value).isEqualTo(BUSY);
    }

    @Test
    void oneLongSearchDoesNotMakeItBusy() {
        priority.onStart(nowNs);
        nowNs += LOOK_NS / 4;
        cpuNs += LOOK_NS / 4;
        priority.onTurn(nowNs);
        run(0);
        assertThat(asked).containsExactly(LIGHT);
    }

    @Test
    void whereNoMoreIsAllowedItGetsWhatTheOthersHaveAndDoesNotKeepAsking() {
        lowestAllowed = BUSY;
        isWarm = false;
        priority.onStart(nowNs);
        run(90, 5, 5, 5);
        assertThat(value).isEqualTo(BUSY);
        assertThat(asked).containsExactly(LIGHT, BUSY, BUSY_AND_COLD, LIGHT, BUSY);
    }

    /** The time between two looks, for each share of a core. */
    private void run(int... percents) {
        for (int percent : percents) {
            nowNs += LOOK_NS;
            cpuNs += LOOK_NS * percent / 100;
            priority.onTurn(nowNs);
        }
    }
}
