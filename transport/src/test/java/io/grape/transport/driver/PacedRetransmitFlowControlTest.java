package io.grape.transport.driver;

import static io.grape.transport.driver.PacedRetransmitFlowControl.INITIAL_CHUNK_BYTES;
import static io.grape.transport.driver.PacedRetransmitFlowControl.INITIAL_TIMEOUT_NS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PacedRetransmitFlowControlTest {
    private static final int MTU = 1408;
    private static final int TERM_LENGTH = 4 << 20;
    private static final int WINDOW = 1 << 20;
    private static final long MS = 1_000_000;

    private long nowNs;
    private final PacedRetransmitFlowControl flowControl = new PacedRetransmitFlowControl(() -> nowNs);

    private int nak(int from, int to) {
        return flowControl.maxRetransmissionLength(from, to - from, TERM_LENGTH, MTU);
    }

    @Test
    void retransmitsShortGapsImmediatelyAcrossTerms() {
        assertThat(nak(TERM_LENGTH - 4_096, TERM_LENGTH - 4_000)).isEqualTo(96);
        assertThat(nak(TERM_LENGTH - 64, TERM_LENGTH + 64)).isEqualTo(64);
        assertThat(nak(0, 3 * MTU)).isEqualTo(3 * MTU);
    }

    @Test
    void chunkSizeDoublesAfterDelivery() {
        List<Integer> chunkSizesKib = new ArrayList<>();
        for (int from = 0; chunkSizesKib.size() < 5; ) {
            int bytes = nak(from, WINDOW);
            chunkSizesKib.add(bytes >> 10);
            from += bytes / MTU * MTU;
        }
        assertThat(chunkSizesKib).containsExactly(32, 64, 128, 256, 256);
    }

    @Test
    void doesNotRetransmitWhileReceiverProgresses() {
        nak(0, WINDOW);
        for (int from = MTU; from + MTU <= INITIAL_CHUNK_BYTES; from += MTU) {
            assertThat(nak(from, WINDOW)).isZero();
            nowNs += INITIAL_TIMEOUT_NS - 1;
            assertThat(nak(from, WINDOW)).isZero();
        }
    }

    @Test
    void probesStalledReceiverWithExponentialBackoff() {
        nak(0, WINDOW);
        List<Long> sentAtMs = new ArrayList<>();
        for (; nowNs < 350 * MS; nowNs += MS) {
            int bytes = nak(0, WINDOW);
            if (bytes > 0) {
                assertThat(bytes).isEqualTo(MTU);
                sentAtMs.add(nowNs / MS);
            }
        }
        assertThat(sentAtMs).containsExactly(10L, 30L, 70L, 150L, 230L, 310L);
    }

    @Test
    void chunkSizeHalvesOnPartialLossDownToMtu() {
        nak(0, WINDOW);
        List<Integer> chunkSizes = new ArrayList<>();
        for (int from = 32; chunkSizes.size() < 5; from += 32) {
            nak(from, WINDOW);
            nowNs += INITIAL_TIMEOUT_NS;
            chunkSizes.add(nak(from, WINDOW));
        }
        assertThat(chunkSizes).containsExactly(16_384, 8_192, 4_096, 2_048, MTU);
    }

    @Test
    @Tag("extended")
    void limitsSendAmplificationOnSlowLink() throws IOException {
        try (DriverHandle driver =
                DriverHandle.forClient(DriverConfig.embedded().withThreadingMode(DriverThreadingMode.POLLER), 102)) {
            BulkTransfer.Result result = BulkTransfer.run(
                    driver.aeron(),
                    driver::doWork,
                    new BottleneckProxy.Link(4, 100, 0, 0),
                    WINDOW,
                    Duration.ofMinutes(1));

            assertThat(result.receivedBytes()).isEqualTo(WINDOW);
            assertThat(result.sendAmplification()).isLessThan(5);
        }
    }
}
