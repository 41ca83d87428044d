package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ReplicationBarsTest {
    private static final Offer RATE = new Offer(Offer.Kind.RATE, 1000);
    private static final Offer WINDOW = new Offer(Offer.Kind.WINDOW, 64);

    private final ReplicationBars bars = new ReplicationBars("Grape", "force");

    private static CellLine round(int size, Offer offer, double perSecond, int p50Ms, int p99Ms, long failed) {
        Histogram latencyNs = new Histogram(5);
        latencyNs.recordValueWithCount(p50Ms * 1_000_000L, 60);
        latencyNs.recordValueWithCount(p99Ms * 1_000_000L, 40);
        return new CellLine(
                size, offer, perSecond, failed, new CellLine.Conditions(0, new ProcessorTime(0, 0), 0), latencyNs);
    }

    private static List<CellLine> once(int size, Offer offer, double perSecond, int p50Ms, int p99Ms) {
        return List.of(round(size, offer, perSecond, p50Ms, p99Ms, 0));
    }

    private static String printed(ReplicationBars bars) {
        StringWriter text = new StringWriter();
        bars.report().print(new PrintWriter(text));
        return text.toString();
    }

    @Test
    void eachBarCountsTheCellsThatItIsFor() {
        bars.add(once(512, RATE, 1000, 1, 9), once(512, RATE, 1000, 2, 10));
        bars.add(once(512, WINDOW, 1400, 7, 70), once(512, WINDOW, 1000, 10, 100));
        bars.add(once(64, WINDOW, 1000, 1, 2), once(64, WINDOW, 1000, 2, 4));

        assertThat(printed(bars))
                .contains("p50 at most 0.6 of the peer's: in 2 cells of 3")
                .contains("p99 at most 0.8 of the peer's: in 2 cells of 3")
                .contains("throughput at least 1.5 times the peer's: in 0 cells of 1")
                .contains("p99 at most 50 ms: in 1 cells of 1")
                .contains("| 512 B, 1000/s | 0.50 | 0.90 | - | 9.0 | 1 |")
                .contains("| 512 B, window 64 | 0.70 | 0.70 | 1.40 | 70.0 | 2 |")
                .contains("| 64 B, window 64 | 0.50 | 0.50 | 1.00 | 2.0 | 0 |");
    }

    @Test
    void withoutAForceTheMedianMayBeNearerToThePeers() {
        ReplicationBars none = new ReplicationBars("Grape", "none");

        none.add(once(64, RATE, 1000, 7, 7), once(64, RATE, 1000, 10, 10));

        assertThat(printed(none)).contains("p50 at most 0.8 of the peer's: in 1 cells of 1");
    }

    @Test
    void aRateThatThePeerDoesNotHoldIsNoWin() {
        bars.add(once(512, RATE, 1000, 1, 2), once(512, RATE, 800, 900, 2000));

        assertThat(printed(bars)).doesNotContain("p50 at most").contains("| 512 B, 1000/s | - | - | - | 2.0 | 0 |");
    }

    @Test
    void aShareIsJudgedByItsMedianRoundAndNotBesideThePeer() {
        Offer most = new Offer(Offer.Kind.SHARE, 80);
        Offer more = new Offer(Offer.Kind.SHARE, 90);

        bars.add(
                List.of(round(64, most, 9, 1, 10, 0), round(64, most, 9, 1, 60, 0), round(64, most, 9, 1, 70, 0)),
                once(64, most, 9, 100, 100));
        bars.add(once(64, more, 9, 1, 500), List.of());

        assertThat(printed(bars))
                .contains("p99 at most 50 ms: in 0 cells of 1")
                .contains("| 64 B, 80 % of saturation | - | - | - | 60.0 | 1 |");
    }

    @Test
    void anEntryThatWasNotAcknowledgedMissesEveryBarOfItsCell() {
        bars.add(List.of(round(64, RATE, 1000, 1, 2, 1)), once(64, RATE, 1000, 10, 20));

        assertThat(printed(bars)).contains("| 64 B, 1000/s | 0.10 | 0.10 | - | 2.0 | 3 |");
    }
}
