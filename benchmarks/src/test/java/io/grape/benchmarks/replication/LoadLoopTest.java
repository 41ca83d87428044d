package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.benchmarks.replication.LoadLoop.Cell;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Test;

class LoadLoopTest {
    private final LoadLoop loop = new LoadLoop(new YieldingIdleStrategy());

    /**
     * Completes one entry per poll. Applies backpressure to every third offer, and rejects ids that are multiples of
     * {@code rejectEvery}.
     */
    private final class Echo implements LogClient {
        private final Deque<Long> waiting = new ArrayDeque<>();
        private final long refused;
        private int offers;
        private int mostInFlight;

        Echo(long refused) {
            this.refused = refused;
        }

        @Override
        public void entryBytes(int bytes) {}

        @Override
        public boolean offer(long correlation) {
            if (++offers % 3 == 0) {
                return false;
            }
            waiting.add(correlation);
            mostInFlight = Math.max(mostInFlight, waiting.size());
            return true;
        }

        @Override
        public int poll() {
            Long correlation = waiting.poll();
            if (correlation == null) {
                return 0;
            }
            if (refused > 0 && correlation % refused == 0) {
                loop.failed(correlation, "no");
            } else {
                loop.committed(correlation);
            }
            return 1;
        }

        @Override
        public void close() {}
    }

    @Test
    void atARateEveryIntendedEntryIsSentAndCounted() {
        Cell cell = loop.atRate(new Echo(0), 100_000, 0.01);

        assertThat(cell.latencyNs().getTotalCount()).isEqualTo(1_000);
        assertThat(cell.failed()).isZero();
    }

    @Test
    void aWindowIsNeverExceeded() {
        Echo echo = new Echo(0);

        Cell cell = loop.withWindow(echo, 8, 0.01);

        assertThat(echo.mostInFlight).isLessThanOrEqualTo(8);
        assertThat(cell.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void whatIsAnsweredAfterItsCellWidensNoWindow() {
        LoadLoop impatient = new LoadLoop(new YieldingIdleStrategy(), 500_000_000);
        Deque<Long> waiting = new ArrayDeque<>();
        long[] mostOfTheSecond = {0};
        boolean[] answers = {false};
        LogClient late = new LogClient() {
            @Override
            public void entryBytes(int bytes) {}

            @Override
            public boolean offer(long correlation) {
                waiting.add(correlation);
                long ofTheSecond = waiting.stream().filter(each -> each >= 8).count();
                mostOfTheSecond[0] = Math.max(mostOfTheSecond[0], ofTheSecond);
                return true;
            }

            @Override
            public int poll() {
                if (answers[0] && !waiting.isEmpty()) {
                    impatient.committed(waiting.remove());
                }
                return 0;
            }

            @Override
            public void close() {}
        };
        assertThat(impatient.withWindow(late, 8, 0.01).failed()).isEqualTo(8);
        answers[0] = true;

        Cell next = impatient.withWindow(late, 2, 0.01);

        assertThat(mostOfTheSecond[0]).isEqualTo(2);
        assertThat(next.failed()).isZero();
        assertThat(next.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void whatAClientIsTooLateForIsNotSentAndCountsAsFailed() {
        LoadLoop impatient = new LoadLoop(new YieldingIdleStrategy(), 1_000_000);
        LogClient fullAfterTen = new LogClient() {
            @Override
            public void entryBytes(int bytes) {}

            @Override
            public boolean offer(long correlation) {
                if (correlation < 10) {
                    impatient.committed(correlation);
                }
                return correlation < 10;
            }

            @Override
            public int poll() {
                return 0;
            }

            @Override
            public void close() {}
        };

        Cell cell = impatient.atRate(fullAfterTen, 100_000, 0.01);

        assertThat(cell.latencyNs().getTotalCount()).isEqualTo(10);
        assertThat(cell.failed()).isEqualTo(990);
        assertThat(cell.failure()).isEqualTo("990 entries were never sent");
    }

    @Test
    void aRefusedEntryHasNoLatencyAndIsReported() {
        Cell cell = loop.atRate(new Echo(10), 100_000, 0.01);

        assertThat(cell.failed()).isEqualTo(100);
        assertThat(cell.failure()).isEqualTo("no");
        assertThat(cell.latencyNs().getTotalCount()).isEqualTo(900);
    }

    @Test
    void aCellComesThroughAsTheClientPrintedIt() {
        Cell cell = loop.atRate(new Echo(10), 100_000, 0.01);
        CellLine line = new CellLine(
                512,
                new Offer(Offer.Kind.RATE, 1000),
                cell.perSecond(),
                cell.failed(),
                new CellLine.Conditions(1.5, 0.9),
                cell.latencyNs());

        assertThat(CellLine.parse(line.print())).contains(line);
        assertThat(line.processorMicros()).as("CPU time per entry over 900 committed entries").isCloseTo(1_000, within(1e-6));
        assertThat(CellLine.parse("unrelated log line")).isEmpty();
    }

    @Test
    void aShareIsOfTheBestWindowOfItsOwnSize() {
        Load load = new Load(
                List.of(64, 512), List.of(), List.of(1, 8), List.of(10), 0.02, 0, "yield", 1408);
        List<CellLine> cells = new ArrayList<>();

        ClientMain.run(
                load,
                loop,
                new Echo(0),
                () -> 0,
                line -> CellLine.parse(line).ifPresent(cells::add));

        assertThat(cells).hasSize(6);
        for (List<CellLine> ofSize : List.of(cells.subList(0, 3), cells.subList(3, 6))) {
            double best = Math.max(ofSize.get(0).perSecond(), ofSize.get(1).perSecond());
            assertThat((double) ofSize.get(2).latencyNs().getTotalCount()).isCloseTo(best * 0.1 * 0.02, within(2.0));
        }
    }

    @Test
    void aLoadComesThroughItsArguments() {
        Load load =
                new Load(List.of(64, 512), List.of(), List.of(1), List.of(80), 0.5, 2, "yield", 1408);

        assertThat(Load.of(load.arguments())).isEqualTo(load);
        assertThat(load.totalSeconds()).isEqualTo(4);
    }
}
