package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyNotifierTest {
    private long nowNs = -5;
    private long publications;
    private long leaderPublications;
    private long reads;
    private final ApplyNotifier notifier =
            new ApplyNotifier(() -> publications, () -> leaderPublications, () -> reads, () -> nowNs);

    @Test
    void followerCommitAfterIdlePeriodWakesImmediately() {
        assertThat(wakesAfter(0)).as("no new entries").isFalse();
        publications++;
        assertThat(wakesAfter(0)).isTrue();
        assertThat(wakesAfter(ApplyNotifier.MIN_INTERVAL_NS))
                .as("no new entries since the last wakeup")
                .isFalse();
        publications++;
        assertThat(wakesAfter(0)).isTrue();
    }

    @Test
    void followerCommitWithinIntervalIsDeferredUntilItEnds() {
        deferFollowerWakeup();

        assertThat(wakesAfter(ApplyNotifier.MIN_INTERVAL_NS - 1)).isFalse();
        assertThat(wakesAfter(1)).isTrue();
    }

    @Test
    void leaderCommitAlwaysWakesImmediately() {
        deferFollowerWakeup();

        publications++;
        leaderPublications++;
        assertThat(wakesAfter(0)).isTrue();
        publications++;
        assertThat(wakesAfter(0)).as("a follower commit is still deferred").isFalse();
    }

    @Test
    void readSuspendsDeferralForReadWindow() {
        deferFollowerWakeup();

        reads++;
        assertThat(wakesAfter(0)).isTrue();
        publications++;
        assertThat(wakesAfter(ApplyNotifier.READ_WINDOW_NS - 1)).isTrue();
        publications++;
        assertThat(wakesAfter(0)).isTrue();
        publications++;
        assertThat(wakesAfter(1)).isFalse();
    }

    @Test
    void wakeupStaysPendingUntilConsumedAndCountsAsWorkOnce() {
        publications++;

        assertThat(notifier.doWork()).isOne();
        assertThat(notifier.doWork()).isZero();
        assertThat(notifier.consumeWakeup()).isTrue();
        assertThat(notifier.consumeWakeup()).isFalse();
    }

    private void deferFollowerWakeup() {
        publications++;
        assertThat(wakesAfter(0)).isTrue();
        publications++;
        assertThat(wakesAfter(0)).isFalse();
    }

    private boolean wakesAfter(long elapsedNs) {
        nowNs += elapsedNs;
        boolean didWork = notifier.doWork() > 0;
        assertThat(notifier.consumeWakeup()).isEqualTo(didWork);
        return didWork;
    }
}
