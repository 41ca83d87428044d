package io.grape.reads.points;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.SessionCancelEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.common.security.Principal;
import io.grape.engine.trace.RequestTracer;
import io.grape.store.request.ResponseSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a pool and one worker on the test thread, with reads that only charge their meter. */
class QueryPoolTest {
    private static final int SHORT = 1;
    private static final int MEDIUM = 40;
    private static final int LONG = 10_000;

    private final List<String> outcomes = new ArrayList<>();
    private final List<Long> arrivalsNs = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final Map<Long, Integer> slicesDone = new HashMap<>();
    private final Set<Long> closedSessions = new HashSet<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long nowNs;
    private long sliceNs;
    private int timeoutMs = 50;
    private final List<String> slowLog = new ArrayList<>();
    private final RequestTracer tracer = new RequestTracer(() -> nowNs, (_, _, _) -> 0, id -> "c" + id, slowLog::add);
    private final QueryPool pool =
            new QueryPool(1, new RecordingSender(), id -> !closedSessions.contains(id), () -> nowNs, tracer);
    private final QueryWorker worker = newWorker(false);
    /** Called before each slice of read 1. */
    private IntConsumer duringFirstRead = slice -> {};

    @Test
    void shortReadCompletesWhileLongScanIsUnfinished() {
        duringFirstRead = slice -> {
            if (slice == 100) {
                submit(2, 2, SHORT);
            }
            assertThat(outcomes).hasSize(slice <= 100 ? 0 : 1);
        };
        submit(1, 1, LONG);
        assertThat(drain()).containsExactly("2 OK", "1 OK");
        assertThat(slicesDone).containsEntry(1L, LONG);
    }

    @Test
    void readsFinishInOrderOfCostAndReplyOnce() {
        submit(1, 1, LONG);
        submit(1, 2, LONG);
        submit(1, 3, MEDIUM);
        submit(1, 4, SHORT);
        assertThat(drain()).containsExactly("4 OK", "3 OK", "1 OK", "2 OK");
        assertThat(pool.counters().get(QueryCounter.RESTARTED)).isEqualTo(4);
        assertThat(slicesDone.get(2L)).isLessThan(LONG * 5 / 4);
    }

    @Test
    void interruptedAndRestartedReadsAreLoggedOnceWithTheirOwnRowsAndRunningTime() {
        timeoutMs = 60_000;
        sliceNs = 1_000_000;
        submit(1, 1, LONG);
        submit(1, 2, MEDIUM);
        drain();

        int repeated = slicesDone.get(2L);
        assertThat(repeated).isGreaterThan(MEDIUM);
        assertThat(slowLog).hasSize(2);
        assertThat(slowLog.getFirst()).contains("collection=c" + MEDIUM, " rowsRead=" + repeated + " ");
        assertThat(slowLog.getLast())
                .contains("totalMs=%d queuedMs=%d rowsRead=%d ".formatted(LONG + repeated, repeated, LONG));
    }

    @Test
    void readsThatTimeOutWhileRunningOrQueuedAreLogged() {
        timeoutMs = 200;
        sliceNs = 100_000_000;
        submit(1, 1, LONG);
        submit(1, 2, SHORT);
        drain();

        assertThat(slowLog).hasSize(2);
        assertThat(slowLog.getFirst()).contains("outcome=TIMED_OUT totalMs=200 queuedMs=0 rowsRead=2 ");
        assertThat(slowLog.getLast()).contains("outcome=TIMED_OUT totalMs=200 queuedMs=200 rowsRead=0 ");
    }

    @Test
    void backlogOfShortReadsDoesNotStarveLongRead() {
        submit(1, 1, 200);
        IntStream.range(2, 1_000).forEach(id -> submit(2, id, SHORT));
        assertThat(drain().indexOf("1 OK")).isBetween(100, 200);
    }

    @Test
    void floodIsRejectedAndDoesNotDelayOtherSessions() {
        int share = QueryPool.MAX_READS / 2;
        IntStream.rangeClosed(0, share).forEach(id -> submit(1, id, SHORT));
        submit(2, -1, SHORT);
        assertThat(outcomes).containsExactly(share + " BACK_PRESSURE");
        assertThat(pool.counters().get(QueryCounter.REJECTED)).isOne();
        assertThat(drain().indexOf("-1 OK")).isEqualTo(1 + QueryPool.NEW_READS_PER_WORKER);
        assertThat(outcomes).hasSize(share + 2);
    }

    @Test
    void workerWakesIngressOnlyForAnErrorOrFurtherReads() {
        submit(1, 1, SHORT);
        worker.doWork();
        assertThat(pool.needsCollection()).isFalse();

        submit(2, 2, SHORT);
        closedSessions.add(2L);
        worker.doWork();
        assertThat(pool.needsCollection()).isTrue();
        pool.doWork();
        assertThat(pool.needsCollection()).isFalse();

        submit(1, 3, SHORT);
        submit(1, 4, SHORT);
        worker.doWork();
        assertThat(pool.needsCollection()).isTrue();
    }

    @Test
    void statusDoesNotWaitForSearches() {
        IntStream.range(0, QueryPool.MAX_READS).forEach(id -> submit(id, id, LONG));
        var status = new StatusEncoder().wrapAndApplyHeader(frame, 0, header);
        pool.submit(0, frame, 0, status.sessionId(1).correlationId(-1).limit());
        newWorker(true).doWork();
        assertThat(outcomes).containsExactly("-1 OK");
    }

    @Test
    void deadlineStopsRunningAndQueuedReads() {
        submit(1, 1, LONG);
        submit(1, 2, LONG);
        atTenthSlice(() -> nowNs += TimeUnit.MILLISECONDS.toNanos(50));
        assertThat(drain()).containsExactly("1 TIMED_OUT", "2 TIMED_OUT");
        assertThat(slicesDone).isEqualTo(Map.of(1L, 10));
        assertThat(pool.counters().get(QueryCounter.EXPIRED)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "close session", "stop node"})
    void abandonedReadStops(String cause) {
        submit(1, 1, LONG);
        atTenthSlice(
                switch (cause) {
                    case "cancel" -> this::cancelFirstRead;
                    case "close session" -> () -> closedSessions.add(1L);
                    default -> pool::onClose;
                });
        assertThat(drain()).hasSize(1).doesNotContain("1 OK");
        assertThat(slicesDone).containsEntry(1L, 10);
    }

    @Test
    void cancellationThatOvertakesItsReadStopsOneAttempt() {
        cancelFirstRead();
        submit(1, 1, SHORT);
        drain();
        submit(1, 1, SHORT);
        assertThat(drain()).containsExactly("1 BACK_PRESSURE", "1 OK");
    }

    @Test
    void retryDoesNotRepeatUnfinishedRead() {
        submit(1, 1, LONG);
        atTenthSlice(() -> submit(1, 1, LONG));
        assertThat(drain()).containsExactly("1 OK");
        assertThat(slicesDone).containsEntry(1L, LONG);
    }

    @Test
    void exceptionFailsOnlyItsOwnRead() {
        submit(2, 2, LONG);
        submit(1, 1, SHORT);
        duringFirstRead = slice -> {
            throw new IllegalStateException("bug");
        };
        assertThat(drain()).containsExactly("1 INTERNAL", "2 OK");
        assertThat(errors).hasSize(1);
    }

    @Test
    void twiceTheCapacityIsShedWithBoundedWaitingAndThePoolRecovers() {
        timeoutMs = 60_000;
        assertThat(offer(2, 3_000).getMax())
                .as("wait until overload is detected")
                .isLessThan(1_300);

        long shedBefore = pool.counters().get(QueryCounter.SHED);
        LongSummaryStatistics overloaded = offer(2, 20_000);
        assertThat(overloaded.getMax()).isLessThanOrEqualTo(100);
        assertThat(overloaded.getCount()).as("the full capacity").isEqualTo(20_000);
        assertThat(pool.counters().get(QueryCounter.SHED) - shedBefore).isBetween(19_990L, 20_010L);

        offer(0.5, 500);
        long shed = pool.counters().get(QueryCounter.SHED);
        assertThat(offer(0.5, 2_000).getMax()).isZero();
        offer(1_500, 1);
        assertThat(offer(0.5, 4_000).getMax()).as("a burst may wait again").isGreaterThan(1_400);
        assertThat(pool.counters().get(QueryCounter.SHED)).isEqualTo(shed);
        assertThat(pool.counters().get(QueryCounter.LATE)).isGreaterThan(shed);
        assertThat(pool.counters().get(QueryCounter.PENDING)).isZero();
    }

    @Test
    void sessionWithFewReadsSurvivesTheOverloadOfAnother() {
        timeoutMs = 60_000;
        offer(2, 3_000);
        IntStream.of(-1, -2, -3).forEach(id -> submit(2, id, SHORT));
        nowNs += TimeUnit.MILLISECONDS.toNanos(200);
        assertThat(drain()).contains("-1 OK", "-2 OK", "-3 BACK_PRESSURE");
    }

    /** Offers a multiple of the capacity of one read per millisecond, and returns the waits of those served, in ms. */
    private LongSummaryStatistics offer(double load, int durationMs) {
        LongSummaryStatistics waitsMs = new LongSummaryStatistics();
        int offered = 0;
        for (int ms = 1; ms <= durationMs; ms++) {
            for (; offered < load * ms; offered++) {
                submit(1, arrivalsNs.size(), SHORT);
                arrivalsNs.add(nowNs);
            }
            slicesDone.clear();
            while (slicesDone.isEmpty() && worker.doWork() > 0) {
                pool.doWork();
            }
            for (long id : slicesDone.keySet()) {
                waitsMs.accept(TimeUnit.NANOSECONDS.toMillis(nowNs - arrivalsNs.get((int) id)));
            }
            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
        }
        return waitsMs;
    }

    private void atTenthSlice(Runnable action) {
        duringFirstRead = slice -> {
            if (slice == 10) {
                action.run();
            }
        };
    }

    private void cancelFirstRead() {
        var cancel = new SessionCancelEncoder().wrapAndApplyHeader(frame, 0, header);
        pool.submit(0, frame, 0, cancel.sessionId(1).correlationId(1).limit());
    }

    /** The collection id carries the cost of the read. */
    private void submit(long sessionId, long correlationId, int slices) {
        var search = new SearchEncoder().wrapAndApplyHeader(frame, 0, header);
        search.sessionId(sessionId)
                .correlationId(correlationId)
                .collectionId(slices)
                .timeoutMs(timeoutMs);
        pool.submit(1, frame, 0, search.limit());
    }

    private List<String> drain() {
        while (worker.doWork() > 0) {
            pool.doWork();
        }
        assertThat(pool.counters().get(QueryCounter.PENDING)).isZero();
        return outcomes;
    }

    private QueryWorker newWorker(boolean isControl) {
        return new QueryWorker(
                pool, new QueryWorker.Setup("query", isControl, pool::doWork, errors::add), () -> this::execute);
    }

    private ErrorCode execute(RequestView request, int groupId, ReadMeter meter) {
        for (int slice = 1; slice <= request.collectionId(); slice++) {
            if (request.correlationId() == 1) {
                duringFirstRead.accept(slice);
            }
            slicesDone.merge(request.correlationId(), 1, Integer::sum);
            nowNs += sliceNs;
            meter.trace().addRowsRead(1);
            meter.charge(QueryWorker.SLICE_BYTES);
        }
        outcomes.add(request.correlationId() + " OK");
        return ErrorCode.OK;
    }

    private final class RecordingSender implements ResponseSender {
        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {
            outcomes.add(correlationId + " " + code);
        }

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code, int leaderNodeId, String text) {
            rejected(sessionId, correlationId, code);
        }

        @Override
        public Principal principal(long sessionId) {
            return Principal.ANONYMOUS;
        }

        @Override
        public void send(long sessionId, MutableDirectBuffer message, int length) {}

        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}
    }
}
