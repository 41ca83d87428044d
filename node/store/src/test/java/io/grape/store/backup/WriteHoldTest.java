package io.grape.store.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WriteHoldTest {
    private static final long MAX = WriteHold.MAX_PAUSE_NS;

    private final WriteHold hold = new WriteHold();

    @Test
    void writesResumeAfterTheLastRelease() {
        assertThat(hold.mayBegin(-5)).isTrue();
        hold.begin(1, -5);
        hold.begin(2, 0);
        hold.release(1, 1);
        hold.release(1, 2);
        assertThat(hold.isActive()).isTrue();
        hold.release(2, 5);
        assertThat(hold.isActive()).isFalse();
        assertThat(hold.mayBegin(24)).isFalse();
        assertThat(hold.mayBegin(25)).isTrue();
    }

    @Test
    void repeatedHoldsPauseWritesForATenthOfTheTimeAfterABurst() {
        assertThat(countPauses(0, 18)).as("the attempts of one backup").isEqualTo(6);
        countPauses(18, 100);
        assertThat(countPauses(100, 1100)).isEqualTo(100);
        assertThat(countPauses(1300, 1318)).as("after a quiet period").isEqualTo(6);
    }

    /** Holds as often as possible. Time is in units of the longest pause. */
    private int countPauses(int from, int until) {
        int pauses = 0;
        for (int time = from; time < until; time++) {
            if (hold.mayBegin(time * MAX)) {
                hold.begin(time, time * MAX);
                hold.expire((time + 1) * MAX);
                pauses++;
            }
        }
        return pauses;
    }

    @Test
    void abandonedHoldsExpireAndCannotBeChained() {
        hold.begin(1, 0);
        assertThat(hold.mayBegin(MAX - 1)).isTrue();
        hold.begin(2, MAX - 1);
        hold.expire(MAX);
        assertThat(hold.isActive()).isFalse();
        assertThat(hold.mayBegin(3 * MAX - 1)).isFalse();
        assertThat(hold.mayBegin(3 * MAX)).isTrue();
    }
}
