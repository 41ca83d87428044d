package io.grape.transport.driver;

import static io.grape.transport.driver.PacedRetransmits.FIRST_PIECE_BYTES;
import static io.grape.transport.driver.PacedRetransmits.FIRST_WAIT_NS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedRetransmitsTest {
    private static final int MTU = 1408;
    private static final int TERM = 4 << 20;
    private static final int WINDOW = 1 << 20;
    private static final long MS = 1_000_000;

    private long nowNs;
    private final PacedRetransmits pace = new PacedRetransmits(() -> nowNs);

    private int nak(int from, int to) {
        return pace.maxRetransmissionLength(from, to - from, TERM, MTU);
    }

    @Test
    void shortGapsAreFilledAtOnceAlsoInTheNextTerm() {
        assertThat(nak(TERM - 4_096, TERM - 4_000)).isEqualTo(96);
        assertThat(nak(TERM - 64, TERM + 64)).isEqualTo(64);
        assertThat(nak(0, 3 * MTU)).isEqualTo(3 * MTU);
    }

    @Test
    void piecesGrowWhileTheirWholeFramesArrive() {
        List<Integer> piecesKib = new ArrayList<>();
        for (int from = 0; piecesKib.size() < 5; ) {
            int bytes = nak(from, WINDOW);
            piecesKib.add(bytes >> 10);
            from += bytes / MTU * MTU;
        }
        assertThat(piecesKib).containsExactly(32, 64, 128, 256, 256);
    }

    @Test
    void whatIsArrivingSlowlyIsNotSentAgain() {
        nak(0, WINDOW);
        for (int from = MTU; from + MTU <= FIRST_PIECE_BYTES; from += MTU) {
            assertThat(nak(from, WINDOW)).isZero();
            nowNs += FIRST_WAIT_NS - 1;
            assertThat(nak(from, WINDOW)).isZero();
        }
    }

    @Test
    void aReceiverThatGetsNoFurtherIsSentOneDatagramEverMoreSeldom() {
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
    void piecesShrinkWhileTheyAreLostInPartButAlwaysHoldADatagram() {
        nak(0, WINDOW);
        List<Integer> pieces = new ArrayList<>();
        for (int from = 32; pieces.size() < 5; from += 32) {
            nak(from, WINDOW);
            nowNs += FIRST_WAIT_NS;
            pieces.add(nak(from, WINDOW));
        }
        assertThat(pieces).containsExactly(16_384, 8_192, 4_096, 2_048, MTU);
    }

    @Test
    void aNarrowLinkIsNotFloodedWithCopies() throws IOException {
        try (DriverHandle driver =
                DriverHandle.forClient(DriverConfig.embedded().withThreads(DriverThreads.POLLER), 102)) {
            Transfer.Outcome outcome = Transfer.run(
                    driver.aeron(), driver::doWork, new Bottleneck.Link(4, 100, 0, 0), WINDOW, Duration.ofMinutes(1));

            assertThat(outcome.arrivedBytes()).isEqualTo(WINDOW);
            assertThat(outcome.copies()).isLessThan(5);
        }
    }
}
