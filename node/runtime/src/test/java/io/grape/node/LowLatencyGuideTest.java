package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.PointCursor;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LowLatencyGuideTest implements LowLatencyExample.Results, GetCallback {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AtomicInteger outcomes = new AtomicInteger();

    @Test
    void examplesRun(@TempDir Path directory) {
        try (EmbeddedGrape grape = EmbeddedGrape.start(TestNode.config(directory))) {
            CollectionSchema schema = CollectionSchema.empty().withVector("plot", VectorSpec.dense(2, Metric.DOT));
            CollectionClient films = grape.client().createCollection("films", schema.sharding(Sharding.BY_KEY));
            films.createShardKey(ShardKey.of("ann"));
            UUID uuid = new UUID(1, 2);
            films.withShardKey(ShardKey.of("ann"))
                    .upsert(
                            Point.of(uuid).vector("plot", 1, 0).payload(Map.of("year", 1979)),
                            Point.of(7).vector("plot", 2, 0).payload(Map.of("year", 2016)));

            assertThat(LowLatencyExample.run(grape.client(), new float[] {3, 0}, uuid, this, this))
                    .isTrue();

            Wait.until("both callbacks", () -> outcomes.get() == 2);
            assertThat(events)
                    .containsExactlyInAnyOrder(
                            "hit 1 2 3.0 {\"year\":1979}", "7 {\"year\":2016}", uuid + " {\"year\":1979}");
        }
    }

    @Test
    void pageShowsTheExamples() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/grape/node/LowLatencyExample.java"));
        String page = Files.readString(Path.of("../..", "docs/how-to/low-latency.md"));
        assertThat(find("```java\n(.*?)\n```", page))
                .hasSize(3)
                .containsExactlyInAnyOrderElementsOf(find("// PAGE begins\n(.*?)\n *// PAGE ends", source));
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(match -> match.group(1).stripIndent())
                .toList();
    }

    @Override
    public void add(long uuidHigh, long id, float score, DirectBuffer json, int offset, int length) {
        events.add("hit " + uuidHigh + " " + id + " " + score + " " + json.getStringWithoutLengthUtf8(offset, length));
    }

    @Override
    public void complete() {
        outcomes.incrementAndGet();
    }

    @Override
    public void fail(GrapeException error) {
        events.add(error.toString());
        complete();
    }

    @Override
    public void onPoints(PointCursor points) {
        while (points.next()) {
            events.add(points.pointId() + " "
                    + points.buffer().getStringWithoutLengthUtf8(points.payloadOffset(), points.payloadLength()));
        }
        complete();
    }

    @Override
    public void onError(GrapeException error) {
        fail(error);
    }
}
