package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.Consistency;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The scripted node accepts 100 points per message. It has two groups, because a write to the only one is not divided. */
class LargeBatchScenario extends ClientFixture {
    private static final long[] IDS = GroupFrames.idsOf(WORDS.id(), 1, 250);

    private static LongStream idsOf(Request request) {
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.bytes().length);
        return IntStream.range(0, view.pointCount()).mapToLong(view::idLow);
    }

    private GrapeClient connect() {
        cluster.groups = 2;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().maxInFlight(1).build());
    }

    @Test
    void retriedPartIsNotOvertaken() {
        cluster.script = (node, request) -> {
            if (cluster.writes().size() == 1) {
                node.reject(request, ErrorCode.BACK_PRESSURE, 5, -1);
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = connect()) {
            RecordingCallback callback = new RecordingCallback();
            assertThat(client.callbacks(Duration.ofSeconds(20)).upsert(WORDS, batch(IDS), callback))
                    .isTrue();
            Wait.until("the outcome", () -> !callback.lines.isEmpty());
            assertThat(callback.lines).containsExactly("written 3");
        }
        assertThat(cluster.writes().stream()
                        .skip(1)
                        .flatMapToLong(LargeBatchScenario::idsOf)
                        .toArray())
                .isEqualTo(IDS);
    }

    @Test
    void failedPartEndsWriteAndReportsCommittedPrefix() {
        cluster.script = (node, request) -> {
            if (request.sequence() == 2) {
                node.reject(request, ErrorCode.STORAGE_FULL, -1, -1);
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = connect()) {
            assertThatThrownBy(() -> delete(client, IDS))
                    .hasMessageContainingAll("STORAGE_FULL", "1 APPLIED", "1 REJECTED", "1 NOT_SENT");
        }
        assertThat(cluster.writes()).hasSize(2);
    }

    @Test
    void callbackGetMustFitOneMessage() {
        try (GrapeClient client = connect()) {
            assertThatThrownBy(() -> client.callbacks(Duration.ofSeconds(20))
                            .get(WORDS, IDS, true, Consistency.LOCAL, new RecordingCallback()))
                    .hasMessageContaining("the maximum is 100");
        }
    }
}
