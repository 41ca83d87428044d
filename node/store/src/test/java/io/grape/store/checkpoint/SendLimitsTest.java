package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the concurrency, fairness and rate limits of outgoing snapshots. */
class SendLimitsTest {
    private static final long SECOND_NS = 1_000_000_000L;

    @TempDir
    Path directory;

    @Test
    void noMoreThanTheLimitAreAdmittedOverAllGroupsAndAnEndGivesThePlaceToTheNext() {
        SendLimits limits = new SendLimits(1 << 20, 2);
        assertThat(limits.admit(1, 7, 0, 0)).isTrue();
        assertThat(limits.admit(2, 7, 0, 0)).isTrue();
        assertThat(limits.admit(1, 8, 0, 0)).isFalse();
        assertThat(limits.active(1, 0)).isEqualTo(1);
        assertThat(limits.active(2, 0)).isEqualTo(1);
        assertThat(limits.admit(1, 7, 4096, SECOND_NS)).isTrue();
        limits.release(2, 7);
        assertThat(limits.admit(1, 8, 0, SECOND_NS)).isTrue();
        assertThat(limits.admit(2, 7, 0, SECOND_NS)).isFalse();
        assertThat(limits.active(1, SECOND_NS)).isEqualTo(2);
    }

    @Test
    void aStreamThatDoesNotGetOnGivesItsPlaceToOneThatWaits() {
        SendLimits limits = new SendLimits(1 << 20, 1);
        assertThat(limits.admit(1, 7, 0, 0)).isTrue();
        for (long nowNs = 0; nowNs <= SendLimits.STALLED_NS; nowNs += SECOND_NS) {
            assertThat(limits.admit(1, 7, 0, nowNs)).isTrue();
            assertThat(limits.admit(1, 8, 0, nowNs)).isFalse();
        }
        long later = SendLimits.STALLED_NS + 1;
        assertThat(limits.admit(1, 7, 0, later))
                .as("a stalled stream yields")
                .isFalse();
        assertThat(limits.active(1, later)).isZero();
        assertThat(limits.admit(1, 8, 0, later)).isTrue();
        assertThat(limits.admit(1, 7, 0, later)).isFalse();
    }

    @Test
    void aStreamThatStalledGoesOnWhereNobodyElseWaits() {
        SendLimits limits = new SendLimits(1 << 20, 1);
        assertThat(limits.admit(1, 7, 0, 0)).isTrue();
        assertThat(limits.admit(1, 7, 0, 2 * SendLimits.STALLED_NS + 1)).isTrue();
        assertThat(limits.admit(1, 7, 4096, 3 * SendLimits.STALLED_NS)).isTrue();
        // Late progress renews the slot immediately.
        assertThat(limits.admit(1, 7, 8192, 5 * SendLimits.STALLED_NS)).isTrue();
    }

    @Test
    void theRateIsSharedByAllStreams() {
        SendLimits limits = new SendLimits(1 << 20, 4);
        assertThat(limits.hasTokens(0)).isTrue();
        limits.take(3 << 20);
        assertThat(limits.hasTokens(1)).isFalse();
        assertThat(limits.hasTokens(SECOND_NS / 2)).isFalse();
        assertThat(limits.hasTokens(SECOND_NS + SECOND_NS / 2)).isTrue();
    }

    @Test
    void twoLateFollowersAreServedOneAfterTheOtherWhereOneIsTheLimit() throws Exception {
        try (Cluster cluster = new Cluster(directory, 5, Cluster.every(300, 20), 4096)) {
            cluster.sending(new SendLimits(1L << 40, 1));
            cluster.startAll();
            cluster.createCollection("a");
            int leader = cluster.leader().nodeId();
            int first = leader % 5 + 1;
            int second = first % 5 + 1;
            cluster.kill(first);
            cluster.kill(second);
            cluster.write(1, 0, 1500);
            cluster.run("a compaction", () -> cluster.at(leader).log().firstIndex() > 1000);
            Replica one = cluster.start(first);
            Replica other = cluster.start(second);
            AtomicInteger most = new AtomicInteger();
            cluster.beforeTurn(() -> most.accumulateAndGet(
                    cluster.at(leader).checkpoints().counters().sending(), Math::max));
            cluster.awaitSameState();
            assertThat(one.checkpoints().counters().installed()).isEqualTo(1);
            assertThat(other.checkpoints().counters().installed()).isEqualTo(1);
            assertThat(most).hasValue(1);
        }
    }
}
