package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.BackPressure;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {
    private final AtomicLong clock = new AtomicLong();
    private final RequestMetrics metrics = new RequestMetrics(clock::get);
    private final PrometheusRegistry registry = new PrometheusRegistry();

    RequestMetricsTest() {
        metrics.register(new MetricRegistrar(registry));
    }

    @Test
    void backPressureIsCountedUnderTheCauseThatIsItsReason() {
        for (BackPressure cause : BackPressure.values()) {
            metrics.newRecorder()
                    .backPressured(BackPressure.of(cause.error().details().reason()));
            metrics.newRecorder()
                    .backPressured(
                            BackPressure.of(cause.error("details").details().reason()));
        }
        assertThat(BackPressure.values())
                .allSatisfy(cause -> assertThat(Scrape.text(registry))
                        .containsIgnoringCase("grape_back_pressure_total{cause=\"" + cause + "\"} 2"));
    }

    @Test
    void recordsLatencyByKindAndOutcome() {
        ReplyRecorder apply = metrics.newRecorder();
        ReplyRecorder query = metrics.newRecorder();
        metrics.onRequest(UpsertDecoder.TEMPLATE_ID, 0, 1, 10, 500, 0);
        metrics.onRequest(SearchDecoder.TEMPLATE_ID, 0, 1, 11, 100, 0);
        metrics.onRequest(GetDecoder.TEMPLATE_ID, 0, 1, 12, 50, 0);
        clock.set(2_000_000);
        apply.succeeded(1, 10, true);
        query.succeeded(1, 11, true);
        query.rejected(1, 12, ErrorCode.UNKNOWN_COLLECTION, true);
        String text = Scrape.text(registry);
        assertThat(text)
                .contains("grape_request_seconds_count{kind=\"upsert\",outcome=\"ok\"} 1")
                .contains("grape_request_seconds_sum{kind=\"search\",outcome=\"ok\"} 0.002")
                .contains("grape_request_seconds_count{kind=\"get\",outcome=\"error\"} 1")
                .contains("grape_request_errors_total{code=\"UNKNOWN_COLLECTION\"} 1")
                .contains("grape_requests_total 3")
                .contains("grape_request_bytes_total 650");
    }

    @Test
    void ignoresLatencyOfUnknownAndUntimedRequests() {
        ReplyRecorder recorder = metrics.newRecorder();
        metrics.onRequest(StatusDecoder.TEMPLATE_ID, 0, 1, 10, 20, 0);
        recorder.succeeded(1, 10, true);
        recorder.succeeded(1, 99, true);
        assertThat(Scrape.text(registry)).doesNotContain("grape_request_seconds_count");
    }

    @Test
    void repliesAreCountedAcrossThreads() {
        ReplyRecorder first = metrics.newRecorder();
        ReplyRecorder second = metrics.newRecorder();
        first.sent(100);
        second.sent(50);
        second.sendFailed();
        assertThat(second.dropped()).isEqualTo(1);
        assertThat(Scrape.text(registry))
                .contains("grape_replies_total 2")
                .contains("grape_reply_bytes_total 150")
                .contains("grape_replies_dropped_total 1");
    }
}
