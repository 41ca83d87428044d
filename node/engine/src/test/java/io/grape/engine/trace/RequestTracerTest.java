package io.grape.engine.trace;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class RequestTracerTest {
    /** The clock overflows during each test, as {@link System#nanoTime} may. */
    private long nowNs = Long.MAX_VALUE - 1;

    private long ageNs;
    private final List<String> log = new ArrayList<>();
    private final RequestTracer tracer = new RequestTracer(() -> nowNs, (_, _, _) -> ageNs, id -> "c" + id, log::add);
    private final RequestTrace trace = new RequestTrace(tracer);

    @Test
    void requestIsSlowOnceItsWaitAndItsRunReachTheThreshold() {
        run(69, 30);
        run(70, 30);

        assertThat(log)
                .containsExactly("Slow request: collection=c7 group=2 operation=QUERY outcome=OK totalMs=100"
                        + " queuedMs=70 rowsRead=5 plan={Count} suppressed=0");
        assertThat(tracer.rowsRead()).isEqualTo(10);
    }

    @Test
    void linesAfterABurstAreLimitedAndReportHowManyWereSuppressed() {
        runSlow(RequestTracer.BURST_LINES + 15);
        nowNs += RequestTracer.LINE_INTERVAL_NS - 1;
        runSlow(1);
        assertThat(log).hasSize(RequestTracer.BURST_LINES).allMatch(line -> line.endsWith("suppressed=0"));
        assertThat(tracer.slowRequests()).isEqualTo(RequestTracer.BURST_LINES + 16);

        log.clear();
        nowNs++;
        runSlow(3);
        assertThat(log).singleElement().asString().endsWith("suppressed=16");

        log.clear();
        nowNs += TimeUnit.DAYS.toNanos(1);
        runSlow(100);
        assertThat(log).hasSize(RequestTracer.BURST_LINES).first().asString().endsWith("suppressed=2");
    }

    @Test
    void planNamesFieldsButNoValues() {
        Filter filter = Filter.allOf(
                field("a").eq("secret").or(Filter.hasId(4711)),
                Filter.atLeast(1, Filter.not(field("b").gt(4711)), field("a").eq(4711)));
        List<Stage> stages = List.of(
                Stage.Points.of(QueryRequest.text("secret").where(filter)),
                new Stage.Count(filter),
                new Stage.Facet(FacetRequest.of("c"), "secret"));
        var plan = new StagePlan("inverted_index", true, 3, List.of("a"), 0, 0, 0);
        List<StageResult> results =
                List.of(new StageResult.Points(List.of(), Metric.DOT, null, plan), new StageResult.Count(3));

        assertThat(PlanText.ofRead(stages, results))
                .isEqualTo("Nearest limit=10 filter=[a, HasId, b]: " + plan
                        + "; Count filter=[a, HasId, b]; Facet key=c: unfinished");
    }

    @Test
    void planIsOneLineOfBoundedLength() {
        String name = "line\n".repeat(40);
        Filter filter = Filter.allOf(
                field("\"a" + name + '"').eq(1),
                field("\"b" + name + '"').eq(1),
                field("\"c" + name + '"').eq(1));

        assertThat(PlanText.ofRead(Collections.nCopies(256, new Stage.Count(filter)), List.of()))
                .hasLineCount(1)
                .hasSizeLessThan(2_100)
                .endsWith("...; 252 more");
    }

    private void runSlow(int requests) {
        for (int i = 0; i < requests; i++) {
            run(100, 0);
        }
    }

    private void run(long waitMs, long runMs) {
        var frame = new ExpandableArrayBuffer();
        var query = new QueryEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        var request = new RequestView();
        request.tryWrap(frame, 0, query.collectionId(7).limit());
        ageNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
        trace.begin(request, 2);
        trace.resume();
        nowNs += TimeUnit.MILLISECONDS.toNanos(runMs);
        trace.setPlan(() -> "Count");
        trace.addRowsRead(5);
        trace.pause();
        trace.finish(ErrorCode.OK);
    }
}
