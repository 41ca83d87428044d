package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.client.PlainMessages;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Metric;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.store.testing.TestPayloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each rejection names the offending value, the expectation and the remedy. */
class RejectionMessagesTest {
    private static final float[] QUERY = {1, 0};

    private static EmbeddedGrape grape;
    private static GrapeClient client;
    private static CollectionInfo films;
    private static CollectionInfo books;
    private static CollectionInfo dropped;

    @BeforeAll
    static void start(@TempDir Path directory) {
        Map<String, String> settings = Map.of(
                "GRAPE_LIMITS_MAX_K", "500",
                "GRAPE_LIMITS_MAX_BATCH_POINTS", "20",
                "GRAPE_LIMITS_MAX_COLLECTIONS", "2",
                "GRAPE_JOURNAL_SEGMENT_MIB", "16",
                "GRAPE_CLUSTER_SHARDS", "16",
                "GRAPE_HTTP_ENABLED", "false");
        grape = EmbeddedGrape.start(
                NodeConfigFile.single(directory, TestPorts.free(), settings),
                config -> config.requestTimeout(Duration.ofSeconds(60)));
        client = grape.client();
        dropped = client.createCollection("dropped", 2, Metric.DOT).info();
        client.dropCollection("dropped");
        films = client.createCollection("films", 2, Metric.COSINE).info();
        books = client.createCollection("books", 2, Metric.DOT).info();
        for (int id = 1; id <= 3; id++) {
            client.bulk().upsert(films, new PointBatch(2).add(id, QUERY, TestPayloads.ofLength(60_000)));
        }
        // A new leader commits its configured limits asynchronously.
        Wait.until("the collection limit to apply", RejectionMessagesTest::isAtLimit);
    }

    private static boolean isAtLimit() {
        try {
            client.createCollection("probe", 2, Metric.DOT);
        } catch (GrapeException ex) {
            assertThat(ex.code()).isEqualTo(ErrorCode.COLLECTION_LIMIT);
            return true;
        }
        client.dropCollection("probe");
        return false;
    }

    @AfterAll
    static void stop() {
        grape.close();
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource({"reads", "writes", "administration"})
    void rejectionIsActionable(ErrorCode code, ThrowingCallable request, String[] fragments) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(code))
                .hasMessageContainingAll(fragments)
                .hasMessageNotContainingAny("SBE_UNKNOWN", "NULL_VAL");
    }

    static Stream<Arguments> reads() {
        return Stream.of(
                rejection(
                        ErrorCode.INVALID_K,
                        () -> PlainMessages.search(client, films, QUERY, 501, SearchOptions.DEFAULT),
                        "k is 501",
                        "1 and 500",
                        "limits.max-k"),
                rejection(
                        ErrorCode.INVALID_EF,
                        () -> search(SearchOptions.DEFAULT.withEf(5000)),
                        "ef is 5000",
                        "4096",
                        "use 0"),
                rejection(
                        ErrorCode.INVALID_EF,
                        () -> search(SearchOptions.EXACT.withEf(50)),
                        "ef is 50",
                        "exact",
                        "omit"),
                rejection(
                        ErrorCode.VALIDATION_FAILED,
                        () -> client.collection(films)
                                .scroll(ScrollRequest.all().limit(-3)),
                        "-3",
                        "from 1"),
                rejection(
                        ErrorCode.UNKNOWN_COLLECTION,
                        () -> PlainMessages.search(client, dropped, QUERY, 1, SearchOptions.DEFAULT),
                        "id 1",
                        "by name"));
    }

    static Stream<Arguments> writes() {
        return Stream.of(
                rejection(
                        ErrorCode.NOT_FINITE,
                        () -> upsert(1, Float.NEGATIVE_INFINITY),
                        "point 17 has -Infinity at index 1"),
                rejection(ErrorCode.NOT_FINITE, () -> upsert(1e30f, 0), "point 17 has norm 1.0E30", "maximum", "scale"),
                rejection(
                        ErrorCode.DIMENSION_MISMATCH,
                        () -> upsert(1, 2, 3),
                        "3 dimensions",
                        "expects 2",
                        "embedding model"),
                rejection(
                        ErrorCode.PAYLOAD_TOO_LARGE,
                        () -> client.bulk().upsert(films, new PointBatch(2).add(17, QUERY, new byte[5_000_000])),
                        "point 17",
                        "5000000",
                        "4194304"),
                rejection(
                        ErrorCode.UNKNOWN_COLLECTION,
                        () -> client.collection(dropped).delete(1),
                        "id 1",
                        "by name"));
    }

    static Stream<Arguments> administration() {
        return Stream.of(
                rejection(
                        ErrorCode.VALIDATION_FAILED,
                        () -> client.createCollection("a/b", 2, Metric.DOT),
                        "a/b",
                        "without < >"),
                rejection(
                        ErrorCode.VALIDATION_FAILED,
                        () -> client.collection(books).rename("x".repeat(256)),
                        "is 256",
                        "255"),
                rejection(
                        ErrorCode.VALIDATION_FAILED,
                        () -> client.createCollection("wide", 65_537, Metric.DOT),
                        "65537",
                        "65536"),
                rejection(
                        ErrorCode.COLLECTION_EXISTS,
                        () -> client.createCollection("films", 3, Metric.DOT),
                        "dimension 2 and metric cosine",
                        "dimension 3 and metric dot"),
                rejection(
                        ErrorCode.COLLECTION_EXISTS,
                        () -> client.collection(books).rename("films"),
                        "'books' to 'films'",
                        "another name"),
                rejection(
                        ErrorCode.COLLECTION_LIMIT,
                        () -> client.createCollection("third", 2, Metric.DOT),
                        "'third'",
                        "maximum is 2",
                        "limits.max-collections"),
                rejection(
                        ErrorCode.INVALID_CONFIGURATION,
                        () -> client.admin().addNode(40_000, "localhost:1"),
                        "40000",
                        "32767"),
                rejection(
                        ErrorCode.INVALID_CONFIGURATION,
                        () -> client.admin().addNode(4, "nowhere"),
                        "'nowhere'",
                        "host:port"),
                rejection(
                        ErrorCode.INVALID_CONFIGURATION,
                        () -> client.admin().addNode(0, "localhost:1"),
                        "node 0",
                        "initial member",
                        "another id"),
                rejection(
                        ErrorCode.NODE_NOT_EMPTY,
                        () -> client.admin().removeNode(0),
                        "groups [1]",
                        "grape node drain 0"),
                rejection(ErrorCode.INVALID_CONFIGURATION, () -> client.shards().move(16, 1), "shard 16", "0 and 15"),
                rejection(
                        ErrorCode.INVALID_CONFIGURATION,
                        () -> client.shards().abortMigration(3),
                        "shard 3",
                        "no uncommitted migration"),
                rejection(ErrorCode.INVALID_CONFIGURATION, () -> client.shards().move(1, 9), "group 9", "[1]"),
                rejection(ErrorCode.INVALID_CONFIGURATION, () -> client.shards().move(1, -1), "group -1", "[1]"));
    }

    private static Arguments rejection(ErrorCode code, ThrowingCallable request, String... fragments) {
        return Arguments.of(code, request, fragments);
    }

    private static void search(SearchOptions options) {
        PlainMessages.search(client, films, QUERY, 1, options);
    }

    private static void upsert(float... vector) {
        client.bulk().upsert(films, new PointBatch(vector.length).add(17, vector));
    }
}
