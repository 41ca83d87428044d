package io.grape.cluster.rebalance;

import static io.grape.cluster.rebalance.MoveWindow.LEAST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MoveWindowTest {
    private static final long SECOND = 1_000_000_000;

    private final MoveWindow window = new MoveWindow();

    @Test
    void itDoublesWhileMovesEndAtOnceAndShrinksWhenTheyDoNot() {
        window.saw(1, 0, 0);
        window.saw(1, LEAST, 1);
        window.saw(1, 3 * LEAST, 2);
        assertThat(window.size()).isEqualTo(4 * LEAST);

        window.saw(1, 3 * LEAST, 5 * SECOND);
        assertThat(window.size()).isEqualTo(LEAST);
    }

    @Test
    void theFirstMoveOfAProcessGoesAloneAndThoseOfLaterPlansDoNot() {
        window.saw(1, 0, 7 * SECOND);
        assertThat(window.open()).isOne();
        window.saw(1, 1, 7 * SECOND + 1);
        assertThat(window.open()).isEqualTo(2);

        window.saw(2, 0, 60 * SECOND);
        assertThat(window.open()).isEqualTo(LEAST);
    }

    @Test
    void aFirstMoveThatIsStuckHoldsUpNoOther() {
        window.saw(1, 0, 0);
        window.saw(1, 0, 3 * SECOND);
        assertThat(window.open()).isEqualTo(LEAST);
    }

    @Test
    void theNextPlanOfADrainKeepsThePace() {
        window.saw(1, 0, 0);
        window.saw(1, LEAST, 1);
        window.saw(2, 0, 2);
        assertThat(window.size()).isEqualTo(2 * LEAST);
    }

    @Test
    void whatOtherLeadersHaveDoneIsNoBurst() {
        window.saw(1, 300, -SECOND);
        assertThat(window.size()).isEqualTo(LEAST);

        window.saw(1, 600, 60 * SECOND);
        assertThat(window.size()).isEqualTo(2 * LEAST);
    }
}
