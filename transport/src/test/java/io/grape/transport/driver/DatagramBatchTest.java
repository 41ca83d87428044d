package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatagramBatchTest {
    private static final int MTU = 1408;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<ByteBuffer> taken = new ArrayList<>();
    private final List<ByteBuffer> wire = new ArrayList<>();
    private final List<Integer> datagramsOfCalls = new ArrayList<>();
    private int fullPercent;
    private int refusals;

    @AutoClose
    private final DatagramBatch batch = new DatagramBatch(one -> write(one, one.remaining()), this::segment, MTU);

    private int segment(ByteBuffer datagrams, int length) {
        return refusals-- > 0 ? DatagramBatch.Segmenter.REFUSED : write(datagrams, length);
    }

    private int write(ByteBuffer datagrams, int length) {
        if (random.nextInt(100) < fullPercent) {
            return 0;
        }
        int bytes = datagrams.remaining();
        datagramsOfCalls.add(Math.ceilDiv(bytes, length));
        while (datagrams.hasRemaining()) {
            byte[] one = new byte[Math.min(length, datagrams.remaining())];
            datagrams.get(one);
            wire.add(ByteBuffer.wrap(one));
        }
        return bytes;
    }

    private void send(int... lengths) {
        for (int length : lengths) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            if (batch.send(ByteBuffer.wrap(bytes)) == length) {
                taken.add(ByteBuffer.wrap(bytes));
            }
        }
    }

    @Test
    void fragmentsLeaveTogetherWithTheFirstTurnThatAddsNone() {
        for (int length : new int[] {MTU, MTU, 96}) {
            send(length);
            assertThat(batch.endTurn()).isTrue();
        }
        assertThat(wire).isEmpty();

        assertThat(batch.endTurn()).isFalse();

        assertThat(datagramsOfCalls).containsExactly(3);
        assertThat(wire).isEqualTo(taken);
    }

    @Test
    void aShortDatagramWaitsForNothing() {
        send(MTU / 2);

        assertThat(wire).hasSize(1);
    }

    @Test
    void aBatchIsNoLongerThanTheSystemTakes() {
        for (int i = 0; i < 120; i++) {
            send(i < 70 ? 736 : MTU);
        }
        batch.flush();

        assertThat(datagramsOfCalls).containsExactly(64, 6, 45, 5);
    }

    @Test
    void whatTheSystemDoesNotCutGoesOneByOneAndItIsAskedAgainLater() {
        refusals = 1;
        for (int i = 0; i < DatagramBatch.BATCHES_AFTER_REFUSAL + 2; i++) {
            send(MTU, 32);
            batch.flush();
        }

        assertThat(datagramsOfCalls).containsOnlyOnce(2).endsWith(2);
        assertThat(wire).isEqualTo(taken);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void whatWasTakenLeavesOnceAndInOrderThoughTheSocketIsOftenFull(int refused) {
        int[] lengths = {32, 704, 736, 1216, MTU, MTU, MTU, MTU, 8192};
        refusals = refused;
        fullPercent = 30;
        for (int i = 0; i < 5_000; i++) {
            send(lengths[random.nextInt(lengths.length)]);
            for (int turns = random.nextInt(3); turns > 0; turns--) {
                batch.endTurn();
            }
        }
        fullPercent = 0;
        batch.flush();

        assertThat(wire).hasSizeGreaterThan(2_500).isEqualTo(taken);
    }
}
