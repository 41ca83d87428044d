package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.testing.Wait;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** The scripted node accepts 100 points per message. */
class SplitCallScenario extends ClientFixture {
    private static final long[] IDS = LongStream.range(0, 250).toArray();

    private static LongStream idsOf(Request request) {
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.bytes().length);
        return IntStream.range(0, view.pointCount()).mapToLong(view::idLow);
    }

    private GrapeClient connect() {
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
                        .flatMapToLong(SplitCallScenario::idsOf)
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
            assertThatThrownBy(() -> client.delete(WORDS, IDS))
                    .hasMessageContainingAll("STORAGE_FULL", "index 100 to 199", "100 points before it were committed");
        }
        assertThat(cluster.writes()).hasSize(2);
    }

    @Test
    void partsOfGetAreConcatenated() {
        cluster.script = (node, request) -> {
            long[] ids = idsOf(request).toArray();
            var buffer = new ExpandableArrayBuffer();
            var reply = new GetReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
            reply.sessionId(request.sessionId())
                    .correlationId(request.correlationId())
                    .groupId(1)
                    .index(ids[0]);
            var points = reply.dimension(2).pointsCount(ids.length);
            ByteBuffer vectors =
                    ByteBuffer.allocate(ids.length * 2 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            for (long id : ids) {
                points.next().id().low(id);
                vectors.putFloat(id).putFloat(1);
            }
            reply.putVectors(vectors.array(), 0, vectors.capacity()).putPayloads(new byte[0], 0, 0);
            node.reply(request, Arrays.copyOf(buffer.byteArray(), reply.limit()));
        };
        try (GrapeClient client = connect()) {
            GetResult result = client.get(WORDS, IDS, true, Consistency.LINEARIZABLE);
            assertThat(result.points().stream()
                            .mapToLong(point -> (long) point.vector()[0])
                            .toArray())
                    .isEqualTo(IDS);
            assertThat(result.positions()).containsExactly(new Position(1, 200));
        }
    }
}
