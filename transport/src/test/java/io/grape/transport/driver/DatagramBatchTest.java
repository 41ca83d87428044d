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
    private final List<ByteBuffer> accepted = new ArrayList<>();
    private final List<ByteBuffer> transmitted = new ArrayList<>();
    private final List<Integer> datagramsPerWrite = new ArrayList<>();
    private int socketFullPercent;
    private int remainingRejections;

    @AutoClose
    private final DatagramBatch batch =
            new DatagramBatch(datagram -> write(datagram, datagram.remaining()), this::segment, MTU);

    private int segment(ByteBuffer datagrams, int length) {
        return remainingRejections-- > 0 ? DatagramBatch.Segmenter.REJECTED : write(datagrams, length);
    }

    private int write(ByteBuffer datagrams, int length) {
        if (random.nextInt(100) < socketFullPercent) {
            return 0;
        }
        int bytes = datagrams.remaining();
        datagramsPerWrite.add(Math.ceilDiv(bytes, length));
        while (datagrams.hasRemaining()) {
            byte[] datagram = new byte[Math.min(length, datagrams.remaining())];
            datagrams.get(datagram);
            transmitted.add(ByteBuffer.wrap(datagram));
        }
        return bytes;
    }

    private void send(int... lengths) {
        for (int length : lengths) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            if (batch.send(ByteBuffer.wrap(bytes)) == length) {
                accepted.add(ByteBuffer.wrap(bytes));
            }
        }
    }

    @Test
    void flushesAfterFirstDutyCycleWithoutNewDatagrams() {
        for (int length : new int[] {MTU, MTU, 96}) {
            send(length);
            assertThat(batch.onDutyCycleEnd()).isTrue();
        }
        assertThat(transmitted).isEmpty();

        assertThat(batch.onDutyCycleEnd()).isFalse();

        assertThat(datagramsPerWrite).containsExactly(3);
        assertThat(transmitted).isEqualTo(accepted);
    }

    @Test
    void sendsShortDatagramImmediately() {
        send(MTU / 2);

        assertThat(transmitted).hasSize(1);
    }

    @Test
    void batchRespectsKernelLimits() {
        for (int i = 0; i < 120; i++) {
            send(i < 70 ? 736 : MTU);
        }
        batch.flush();

        assertThat(datagramsPerWrite).containsExactly(64, 6, 45, 5);
    }

    @Test
    void fallsBackAfterRejectionAndRetriesOffloadLater() {
        remainingRejections = 1;
        for (int i = 0; i < DatagramBatch.FALLBACK_BATCH_COUNT + 2; i++) {
            send(MTU, 32);
            batch.flush();
        }

        assertThat(datagramsPerWrite).containsOnlyOnce(2).endsWith(2);
        assertThat(transmitted).isEqualTo(accepted);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sendsAcceptedDatagramsOnceInOrderUnderBackPressure(int rejections) {
        int[] lengths = {32, 704, 736, 1216, MTU, MTU, MTU, MTU, 8192};
        remainingRejections = rejections;
        socketFullPercent = 30;
        for (int i = 0; i < 5_000; i++) {
            send(lengths[random.nextInt(lengths.length)]);
            for (int cycles = random.nextInt(3); cycles > 0; cycles--) {
                batch.onDutyCycleEnd();
            }
        }
        socketFullPercent = 0;
        batch.flush();

        assertThat(transmitted).hasSizeGreaterThan(2_500).isEqualTo(accepted);
    }
}
