package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.HandoffThrottle.Clients;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SealWavesTest {
    private static final long LOST_NS = 100;

    private final SealWaves waves = new SealWaves(LOST_NS);
    private long nowNs;

    private int joining(int source, int shards) {
        return (int) IntStream.range(0, shards)
                .filter(shard -> waves.mayJoin(source))
                .count();
    }

    @Test
    void whatIsReadyWhileOthersAreSealedGoesWithTheNextWave() {
        waves.look(1, Clients.NONE);
        assertThat(joining(7, 1)).isEqualTo(1);
        waves.look(2, Clients.NONE);
        assertThat(joining(7, 3)).as("the first batch is in flight").isZero();
        waves.look(3, Clients.NONE);
        waves.saw(7);
        assertThat(joining(7, 3)).isZero();
        waves.look(4, Clients.NONE);
        assertThat(joining(7, 3)).as("a shard was sealed in the previous poll").isZero();
        waves.look(5, Clients.NONE);
        assertThat(joining(7, 40)).isEqualTo(SealWaves.MOST);
    }

    @Test
    void groupsDoNotWaitForEachOther() {
        waves.look(1, Clients.NONE);
        assertThat(joining(7, 2)).isEqualTo(2);
        assertThat(joining(8, 2)).isEqualTo(2);
    }

    @Test
    void aWaveThatNothingIsSeenOfWasLost() {
        waves.look(1, Clients.NONE);
        assertThat(joining(7, 2)).isEqualTo(2);
        waves.look(LOST_NS, Clients.NONE);
        assertThat(joining(7, 2)).isZero();
        waves.look(1 + LOST_NS, Clients.NONE);
        assertThat(joining(7, 2)).isEqualTo(2);
    }

    @Test
    void whileClientsWaitAFewAreSealedAndThenNoneForSixteenTimesAsLong() {
        waves.look(1_000, Clients.WAITING);
        assertThat(joining(7, 40)).isEqualTo(SealWaves.FEW);
        for (long ns = 1_001; ns <= 1_010; ns++) {
            waves.look(ns, Clients.WAITING);
            waves.saw(7);
        }
        waves.look(1_050, Clients.WAITING);
        assertThat(joining(7, 3)).as("the batch took 10 ns and ended 40 ns ago").isZero();
        waves.look(1_169, Clients.WAITING);
        assertThat(joining(7, 3)).isZero();
        waves.look(1_170, Clients.WAITING);
        assertThat(joining(7, 3)).isEqualTo(SealWaves.FEW);
    }

    @Test
    void thePauseEndsWithTheLastClientOrAfterASecond() {
        waves.look(0, Clients.WAITING);
        assertThat(joining(7, 1)).isEqualTo(1);
        assertThat(joining(8, 1)).isEqualTo(1);
        long endNs = TimeUnit.MINUTES.toNanos(1);
        waves.look(endNs, Clients.WAITING);
        waves.saw(7);
        waves.saw(8);
        waves.look(endNs + 1, Clients.WAITING);
        waves.look(endNs + 2, Clients.NONE);
        assertThat(joining(7, 1)).as("no client load").isEqualTo(1);
        waves.look(endNs + TimeUnit.SECONDS.toNanos(1) - 1, Clients.WAITING);
        assertThat(joining(8, 1)).isZero();
        waves.look(endNs + TimeUnit.SECONDS.toNanos(1), Clients.WAITING);
        assertThat(joining(8, 1)).isEqualTo(1);
    }

    @Test
    void besideClientsWavesGrowSlowlyAndAreHalvedByASlowOneOrByWaiting() {
        for (int size = SealWaves.FEW; size <= SealWaves.MOST; size += SealWaves.FEW) {
            assertThat(wave(Clients.SERVED, SealWaves.SLOW_NS)).isEqualTo(size);
        }
        assertThat(wave(Clients.SERVED, SealWaves.SLOW_NS + 1)).isEqualTo(SealWaves.MOST);
        assertThat(wave(Clients.SERVED, 1)).isEqualTo(SealWaves.MOST / 2);
        assertThat(wave(Clients.WAITING, 1)).isEqualTo(SealWaves.MOST / 4);

        nowNs += SealWaves.FORGOTTEN_NS;
        assertThat(wave(Clients.SERVED, 1)).isEqualTo(SealWaves.FEW);
    }

    @Test
    void clientsThatAreServedHaveAShortPause() {
        wave(Clients.SERVED, 10);
        waves.look(nowNs + 10 * SealWaves.PAUSE_FACTOR - 1, Clients.SERVED);
        assertThat(joining(7, 1)).isZero();
        waves.look(nowNs + 10 * SealWaves.PAUSE_FACTOR, Clients.SERVED);
        assertThat(joining(7, 1)).isOne();
    }

    /** Runs one batch after the maximum pause and returns its size. */
    private int wave(Clients clients, long tookNs) {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        waves.look(nowNs, clients);
        int size = joining(7, 100);
        nowNs += tookNs;
        waves.look(nowNs, clients);
        waves.saw(7);
        waves.look(nowNs, clients);
        return size;
    }
}
