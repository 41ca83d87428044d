package io.grape.model.stage;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StageCodecTest {
    private static final PointId UUID_ID = PointId.of(new UUID(-1, 5));
    private static final StageResult.Statistics STATISTICS = new StageResult.Statistics(9, List.of(1L, 2L));
    private static final List<Stage> STAGES = List.of(
            Stage.Points.of(QueryRequest.text("red").using("words")).statistics(STATISTICS.plus(STATISTICS)),
            Stage.Points.among(List.of(), QueryRequest.nearest(1, 2)).page(new IdPosition(UUID_ID, -1024), 3),
            new Stage.Points(
                    QueryRequest.sample().shardKey(ShardKeySelector.of(ShardKey.of("1"), ShardKey.of(1))),
                    List.of(),
                    null,
                    0,
                    null,
                    null,
                    null,
                    new IdRestriction(List.of(UUID_ID), true),
                    true),
            new Stage.Keys(null, -1024),
            new Stage.Count(Filter.all(), ShardKeySelector.of()),
            new Stage.Points(
                    QueryRequest.sample(),
                    List.of(Map.of(UUID_ID, 0.5f)),
                    null,
                    -7,
                    PayloadPath.parse("a[].b"),
                    null,
                    new Grouping(2, 3, List.of("a", 7L)),
                    null,
                    false),
            new Stage.Count(Filter.field("year").lt(5)),
            new Stage.Count(Filter.all()),
            new Stage.IndexedPoints(Filter.field("a[].b").path()),
            new Stage.Facet(FacetRequest.of("tag"), 5L),
            new Stage.Facet(FacetRequest.of("tag"), null));
    private static final StageHit HIT = new StageHit(
            UUID_ID,
            3,
            0.1f,
            7L,
            Payloads.toBytes(Payloads.parse("{\"a\":1}")),
            Map.of(
                    "",
                    Vector.dense(1, 2),
                    "s",
                    Vector.sparse(new int[] {-1}, new float[] {2}),
                    "m",
                    Vector.multi(new float[] {1})),
            List.of("k", 4L),
            new KeyedId(ShardKey.of("a"), PointId.of(7)));
    private static final StagePlan PLAN = new StagePlan("acorn", false, 5, List.of("year"), 64, 1, 2);
    private static final List<StageResult> RESULTS = List.of(
            new StageResult.Points(
                    List.of(HIT, HIT.rescored(Float.POSITIVE_INFINITY, null)),
                    Metric.MANHATTAN,
                    new IdPosition(PointId.of(-1), -1024),
                    PLAN),
            new StageResult.Points(List.of(), Metric.DOT, null, PLAN),
            new StageResult.Count(1L << 40),
            new StageResult.Keys(List.of(ShardKey.of("a"), ShardKey.of(-1)), -1024L),
            STATISTICS,
            new StageResult.Facet(
                    List.of(new FacetCount(true, 1), new FacetCount(2L, 3), new FacetCount("x", 4)), true));

    private static byte[] encodedResults() {
        return encode(RESULTS);
    }

    private static byte[] encode(List<StageResult> results) {
        int offset = 7;
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
        int length = StageResultCodec.encode(results, frame, offset);
        return Arrays.copyOfRange(frame.byteArray(), offset, offset + length);
    }

    /** The dimensions are on both sides of each length at which the head of a byte string grows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5, 6, 63, 64, 16_383, 16_384})
    void vectorInAReplyHasTheBytesThatTheLibraryWrites(int dimension) {
        float[] values = new float[dimension];
        SplittableRandom random = new SplittableRandom(dimension);
        for (int i = 0; i < dimension; i++) {
            values[i] = random.nextFloat();
        }
        for (Vector vector : List.of(Vector.dense(values), Vector.multi(values, values))) {
            StageHit hit = new StageHit(UUID_ID, 1, 0, null, new byte[0], Map.of("v", vector), List.of(), null);
            List<StageResult> results = List.of(new StageResult.Points(List.of(hit, hit), Metric.DOT, null, PLAN));

            byte[] body = encode(results);

            assertThat(HexFormat.of().formatHex(body))
                    .contains(HexFormat.of().formatHex(Trees.toCbor(PointCodec.encodeVector(vector))));
            assertThat(StageResultCodec.decode(ByteBuffer.wrap(body), 1))
                    .usingRecursiveComparison()
                    .isEqualTo(results);
        }
    }

    @Test
    void stagesThatShareALargeFilterMustBeSentSeparately() {
        Stage stage = new Stage.Count(Filter.field("a").startsWith("x".repeat(4 << 20)));
        assertThat(StageCodec.decode(StageCodec.encode(List.of(stage)))).containsExactly(stage);
        assertThatThrownBy(() -> StageCodec.encode(List.of(stage, stage))).hasMessageContaining("send fewer");
    }

    @Test
    void stagesAndResultsSurviveEncoding() {
        assertThat(StageCodec.decode(StageCodec.encode(STAGES))).isEqualTo(STAGES);
        assertThat(StageResultCodec.decode(ByteBuffer.wrap(encodedResults()), RESULTS.size()))
                .usingRecursiveComparison()
                .isEqualTo(RESULTS);
    }

    @Test
    void hitTellsAVectorOfAnotherKindFromOneThatWasNotSelected() {
        var hit = HIT.toHit(VectorSelector.of("s"));

        assertThatThrownBy(() -> hit.vector("s")).hasMessageContaining("vectors()");
        assertThatThrownBy(() -> hit.vector("m")).hasMessageContaining("withVectors");
    }

    @Test
    void hitKeepsOnlySelectedVectorsAndCountsAllOfThem() {
        assertThat(HIT.toHit(VectorSelector.of("s")).vectors()).containsOnlyKeys("s");

        int object = 64;
        int hit = 2 * object + HIT.payload().length;
        int shardKey = object + ShardKey.of("a").toBytes().length;
        int groupKeys = 2 * object + "k".length() + "4".length();
        int dense = object + 2 * Float.BYTES;
        int sparse = object + Integer.BYTES + Float.BYTES;
        int rowHeader = 16;
        int multi = object + rowHeader + Float.BYTES;
        assertThat(HIT.sizeBytes()).isEqualTo(hit + shardKey + groupKeys + dense + sparse + multi);
    }

    @Test
    @Tag("fuzz")
    void damagedBodiesAreDecodedOrRejected() {
        assertThat(rejections(StageCodec.encode(STAGES), StageCodec::decode)).isPositive();
        assertThat(rejections(encodedResults(), body -> StageResultCodec.decode(ByteBuffer.wrap(body), RESULTS.size())))
                .isPositive();
    }

    private static int rejections(byte[] valid, Consumer<byte[]> decoder) {
        int rejected = 0;
        for (int seed = 0; seed < scaled(3000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] body = Arrays.copyOf(valid, seed % 10 == 0 ? random.nextInt(1, valid.length) : valid.length);
            for (int i = random.nextInt(2); i >= 0; i--) {
                body[random.nextInt(body.length)] = (byte) random.nextInt();
            }
            try {
                decoder.accept(body);
            } catch (GrapeException expected) {
                rejected++;
            } catch (RuntimeException unexpected) {
                throw new AssertionError("seed " + seed, unexpected);
            }
        }
        return rejected;
    }
}
