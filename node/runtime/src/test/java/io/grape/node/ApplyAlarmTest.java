package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyAlarmTest {
    private long nowNs = -5;
    private long publications;
    private long led;
    private long reads;
    private final ApplyAlarm alarm = new ApplyAlarm(() -> publications, () -> led, () -> reads, () -> nowNs);

    @Test
    void whatAFollowerCommitsAfterAPauseIsAppliedAtOnce() {
        assertThat(ringsAfter(0)).as("no new entries").isFalse();
        publications++;
        assertThat(ringsAfter(0)).isTrue();
        assertThat(ringsAfter(ApplyAlarm.PAUSE_NS)).as("no new entries since the last wakeup").isFalse();
        publications++;
        assertThat(ringsAfter(0)).isTrue();
    }

    @Test
    void whatFollowsWithinThePauseWaitsForItsEndAndForNothingElse() {
        followOneAndHoldTheNext();

        assertThat(ringsAfter(ApplyAlarm.PAUSE_NS - 1)).isFalse();
        assertThat(ringsAfter(1)).isTrue();
    }

    @Test
    void whatThisNodeLeadsNeverWaits() {
        followOneAndHoldTheNext();

        publications++;
        led++;
        assertThat(ringsAfter(0)).isTrue();
        publications++;
        assertThat(ringsAfter(0)).as("a follower commit is still deferred").isFalse();
    }

    @Test
    void aReadEndsTheWaitAndThereIsNoneForAWhile() {
        followOneAndHoldTheNext();

        reads++;
        assertThat(ringsAfter(0)).isTrue();
        publications++;
        assertThat(ringsAfter(ApplyAlarm.READ_LASTS_NS - 1)).isTrue();
        publications++;
        assertThat(ringsAfter(0)).isTrue();
        publications++;
        assertThat(ringsAfter(1)).isFalse();
    }

    @Test
    void aRingIsKeptForWhoAsksLaterAndIsWorkOnlyOnce() {
        publications++;

        assertThat(alarm.doWork()).isOne();
        assertThat(alarm.doWork()).isZero();
        assertThat(alarm.hasRung()).isTrue();
        assertThat(alarm.hasRung()).isFalse();
    }

    private void followOneAndHoldTheNext() {
        publications++;
        assertThat(ringsAfter(0)).isTrue();
        publications++;
        assertThat(ringsAfter(0)).isFalse();
    }

    private boolean ringsAfter(long ns) {
        nowNs += ns;
        boolean isWork = alarm.doWork() > 0;
        assertThat(alarm.hasRung()).isEqualTo(isWork);
        return isWork;
    }
}
