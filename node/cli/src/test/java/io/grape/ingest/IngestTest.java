package io.grape.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import io.grape.client.BatchIngestor;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.ingest.format.InputFiles;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.ReadOptions;
import io.grape.mapping.Ids;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.platform.RateLimiter;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.store.config.NodeLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests file import against an in-process node, through the command and through {@link FileIngest}. */
class IngestTest {
    private static final Path CASES = Path.of("../../tools/ingest/src/test/resources/import");

    @TempDir
    static Path directory;

    private static String endpoint;
    private static GrapeNode node;
    private static GrapeClient client;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void start() {
        int port = TestPorts.free();
        node = GrapeNode.launch(TestNode.config(directory.resolve("data"), port));
        endpoint = "localhost:" + port;
        client = GrapeClient.connect(ClientConfig.of(endpoint));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private int ingest(Path file, String collection, String... extraArguments) {
        return run("ingest", file.toString(), collection, extraArguments);
    }

    private int run(String command, String argument, String collection, String... extraArguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> arguments = new ArrayList<>(List.of(command, argument, "-c", collection, "--endpoints", endpoint));
        arguments.addAll(List.of(extraArguments));
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments.toArray(String[]::new));
    }

    private static float[][] rows(int count) {
        float[][] rows = new float[count][2];
        for (int i = 0; i < count; i++) {
            rows[i][0] = i;
            rows[i][1] = 1;
        }
        return rows;
    }

    @Test
    void createsCollectionAndImportsAllRows() throws IOException {
        Path file = Files.write(directory.resolve("all.fvecs"), InputFiles.fvecs(rows(3000)));
        assertThat(ingest(
                        file,
                        "all",
                        "--create",
                        "--metric",
                        "euclidean",
                        "--batch",
                        "100",
                        "--first-id",
                        "1",
                        "--json"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("\"rows\":3000", "\"points\":3000", "\"rejected\":0", "\"batches\":30", "\"duplicates\":0");
        CollectionInfo all = client.fixedCollection("all").info();
        assertThat(all.points()).isEqualTo(3000);
        assertThat(all.metric()).isEqualTo(Metric.EUCLIDEAN);
        assertThat(client.collection(all)
                        .retrieve(RetrieveRequest.of(3000).withVectors(VectorSelector.ALL))
                        .getFirst()
                        .vector())
                .containsExactly(2999, 1);
        assertThat(directory.resolve("all.fvecs.all.ingest")).doesNotExist();
        assertThat(directory.resolve("all.fvecs.all.ingest.lock")).doesNotExist();
        assertThat(directory.resolve("all.fvecs.all.rejects.jsonl")).doesNotExist();
    }

    @Test
    @Tag("extended")
    void bulkImportWaitsUntilIndexingHasCaughtUp() throws IOException {
        Path file = Files.write(directory.resolve("bulk.fvecs"), InputFiles.fvecs(rows(2000)));
        assertThat(ingest(file, "bulk", "--create", "--metric", "euclidean", "--bulk"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);
        assertThat(err.toString()).contains("Indexing finished");
        CollectionInfo bulk = client.fixedCollection("bulk").info();
        assertThat(bulk.unindexedVectors()).isZero();
    }

    @Test
    void reportsInvalidRowsAndImportsTheRest() throws IOException {
        Path file = Files.writeString(
                directory.resolve("some.jsonl"),
                "{\"id\":1,\"vector\":[1,2],\"payload\":\"one\"}\n{\"id\":2,\"vector\":[3e38,0]}\n{\"id\":3,\"vector\":[1]}\n"
                        + "{\"id\":4,\"vector\":[1,1e60]}\nnothing\n{\"id\":6,\"vector\":[6,6],\"payload\":\""
                        + "x".repeat(NodeLimits.defaults().maxPayloadLength() + 1)
                        + "\"}\n{\"id\":7,\"vector\":[7,7]}\n");
        assertThat(ingest(file, "some", "--create")).as("%s", err).isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(out.toString()).contains("Imported 2 of 7 rows into 'some'", "Rejected 5 rows");
        assertThat(Files.readAllLines(directory.resolve("some.jsonl.some.rejects.jsonl")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"row\":1,\"line\":2,\"id\":\"2\",\"code\":\"NOT_FINITE\""),
                        line -> assertThat(line).contains("DIMENSION_MISMATCH"),
                        line -> assertThat(line).contains("NOT_FINITE"),
                        line -> assertThat(line).contains("\"line\":5", "MALFORMED_MESSAGE", "invalid JSON"),
                        line -> assertThat(line).contains("PAYLOAD_TOO_LARGE"));
        assertThat(client.fixedCollection("some").info().points()).isEqualTo(2);
    }

    @Test
    void createAcceptsExistingCollectionUnlessMetricDiffers() throws IOException {
        Path file = Files.write(directory.resolve("again.fvecs"), InputFiles.fvecs(rows(3)));
        assertThat(ingest(file, "again", "--create", "--metric", "euclidean", "--timeout", "60"))
                .isEqualTo(ExitCode.OK);

        assertThat(ingest(file, "again", "--create", "--metric", "cosine", "--first-id", "10"))
                .isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("COLLECTION_EXISTS", "'again'", "euclidean", "cosine");
        assertThat(client.fixedCollection("again").info().points()).isEqualTo(3);

        assertThat(ingest(file, "again", "--create", "--metric", "euclidean")).isEqualTo(ExitCode.OK);
        assertThat(ingest(file, "again", "--create")).isEqualTo(ExitCode.OK);

        assertThat(ingest(file, "again", "--metric", "euclidean")).isEqualTo(ExitCode.OK);
        assertThat(ingest(file, "again", "--metric", "cosine")).isEqualTo(ExitCode.REJECTED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.npy   | unread                | --id-column      | npy files have no columns
            a.fvecs | unread                | --vector-column  | fvecs files have no columns
            a.gvec  | unread                | --payload-column | gvec files have no columns
            a.csv   | 1.0,2.0               | --dataset        | csv files have no datasets
            a.csv   | 1.0,2.0               | --payload-column | there is no column '7'
            a.jsonl | {"id":1,"vector":[1]} | --first-id       | the rows have their own ids
            """)
    void rejectsOptionThatDoesNotApplyToFile(String name, String content, String option, String reason)
            throws IOException {
        Path file = Files.writeString(directory.resolve(name), content);

        assertThat(ingest(file, "absent", option, "7")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains(option + " has no effect", reason);
    }

    @Test
    void acceptsOptionsThatApplyOnlyToLaterRows() throws IOException {
        Path file = Files.writeString(
                directory.resolve("mixed.jsonl"), "{\"id\":1,\"vector\":[1]}\n{\"vector\":[2],\"text\":\"two\"}\n");

        assertThat(ingest(file, "mixed", "--create", "--payload-column", "text"))
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void reportsInvalidArgumentsAndInput() throws IOException {
        Path file = Files.write(directory.resolve("no.fvecs"), InputFiles.fvecs(rows(1)));
        assertThat(ingest(file, "absent")).isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("UNKNOWN_COLLECTION");
        assertThat(ingest(directory.resolve("none.fvecs"), "absent")).isEqualTo(ExitCode.FAULT);
        assertThat(ingest(file, "absent", "--resume")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("no import to resume");
        assertThat(ingest(file, "absent", "--resume", "--restart")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(ingest(file, "absent", "--max-search-p99", "2")).isEqualTo(ExitCode.USAGE);
        assertThat(ingest(file, "absent", "--in-flight", "129")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(ingest(file, "absent", "--batch", "0")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("--batch must be at least 1, got 0");
        client.createCollection("three", 3, Metric.DOT);
        assertThat(ingest(file, "three")).isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("DIMENSION_MISMATCH", "2 dimensions", "expects 3");
        Path truncated = Files.write(directory.resolve("torn.fvecs"), new byte[] {2, 0, 0, 0, 1});
        assertThat(ingest(truncated, "three")).isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("DATA_CORRUPT", "torn.fvecs");
    }

    @Test
    void rateLimitedImportReportsSearchLatency() throws IOException {
        Path file = Files.write(directory.resolve("paced.fvecs"), InputFiles.fvecs(rows(900)));
        assertThat(ingest(
                        file,
                        "paced",
                        "--create",
                        "--batch",
                        "50",
                        "--max-rate",
                        "600",
                        "--max-search-p99",
                        "1s",
                        "--json"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("\"points\":900").contains("\"searchP99Ms\":");
    }

    @Test
    void probeOutlivesASearchThatCannotBeSent() {
        CollectionInfo keyed = client.createCollection(
                        "probed", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY))
                .info();
        LatencyBudget budget = new LatencyBudget(1_000_000, 1000);

        try (SearchProbe probe = new SearchProbe(client, keyed, budget, new RateLimiter(1000, 1), () -> 0)) {
            probe.setQuery(new float[] {Float.NaN});
            Wait.until("a complete window", () -> probe.lastP99Ns() > 0);
        }
    }

    private static List<Point> points(String collection) {
        List<Point> points = new ArrayList<>();
        client.collection(collection)
                .scrollAll(ScrollRequest.all()
                        .limit(1000)
                        .withPayload(PayloadSelector.ALL)
                        .withVectors(VectorSelector.ALL))
                .forEach(hit -> points.add(new Point(hit.id(), hit.vectors(), hit.payload())));
        return points;
    }

    static Stream<JsonNode> cases() throws IOException {
        return Trees.fromJson(Files.readAllBytes(CASES.resolve("expected.json")))
                .valueStream();
    }

    @ParameterizedTest(name = "case {index}")
    @MethodSource("cases")
    void importsCommonLayoutsWithoutOptions(JsonNode expected) {
        String name = expected.at("/inputs/0").asString();
        for (JsonNode input : expected.get("inputs")) {
            assertThat(ingest(
                            CASES.resolve(input.asString()),
                            name,
                            "--create",
                            "--metric",
                            "euclidean",
                            "--state",
                            directory.resolve(name).toString()))
                    .as("%s", err)
                    .isZero();
        }
        JsonNode first = expected.get("first");
        assertThat(client.fixedCollection(name).info().dimension())
                .isEqualTo(expected.get("dimension").asInt());
        assertThat(points(name)).hasSize(expected.get("points").asInt()).anySatisfy(point -> {
            assertThat(point.vectors()).isEqualTo(PointCodec.decodeVectors(first.get("vector")));
            assertThat(point.payload().properties())
                    .containsAll(first.path("payload").properties());
            assertThat(point.id().toString())
                    .isEqualTo(
                            first.has("id")
                                    ? first.get("id").asString()
                                    : Ids.of(point.payload().iterator().next().asString())
                                            .toString());
        });
        client.dropCollection(name);
    }

    @Test
    void generatedIdsReplaceOnlyPointsOfTheSameFile() throws IOException {
        Path first = Files.write(directory.resolve("first.fvecs"), InputFiles.fvecs(rows(3)));
        Path second = Files.write(directory.resolve("second.fvecs"), InputFiles.fvecs(rows(3)));
        for (String summary : List.of("3 inserted, 0 replaced", "0 inserted, 3 replaced")) {
            for (Path file : List.of(first, second)) {
                assertThat(ingest(file, "generated", "--create")).as("%s", err).isZero();
                assertThat(out.toString()).contains(summary);
            }
        }
        assertThat(ingest(second, "generated", "--first-id", "2")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("would replace the existing point 2");
    }

    @Test
    void repeatedImportDoesNotReplacePointsWrittenSince() throws IOException {
        Path numbered = Files.writeString(directory.resolve("numbered.csv"), "1.5,2.5\n3.5,4.5\n");
        Path explicit = Files.writeString(directory.resolve("explicit.jsonl"), "{\"id\":1,\"vector\":[9,1]}");
        assertThat(ingest(numbered, "rewritten", "--create")).isZero();
        assertThat(ingest(explicit, "rewritten")).isZero();
        List<Point> before = points("rewritten");

        assertThat(ingest(numbered, "rewritten")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("would replace point 1", "--first-id 0");
        assertThat(points("rewritten")).isEqualTo(before);

        assertThat(ingest(numbered, "rewritten", "--first-id", "0")).isZero();
        assertThat(out.toString()).contains("0 inserted, 2 replaced");
    }

    @Test
    void filesKeepTheirIdsWhenTheDirectoryGrows() throws IOException {
        Path parts = Files.createDirectory(directory.resolve("growing"));
        Files.writeString(parts.resolve("b.csv"), "1.5,2.5\n3.5,4.5\n");
        Files.writeString(parts.resolve("c.jsonl"), "[1,2]\n\n[3,4]\n");
        Path last = Files.write(parts.resolve("d.fvecs"), InputFiles.fvecs(rows(2)));
        assertThat(ingest(parts, "growing", "--create")).as("%s", err).isZero();
        List<Point> before = points("growing");
        assertThat(before).extracting(point -> point.id().number()).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);

        Files.write(parts.resolve("a.fvecs"), InputFiles.fvecs(rows(3)));
        assertThat(ingest(parts, "growing")).isZero();
        assertThat(out.toString()).contains("3 inserted, 6 replaced");
        assertThat(ingest(last, "growing")).isZero();
        assertThat(points("growing")).hasSize(9).containsAll(before);
    }

    @Test
    void upsertCountsReplacedPointsAcrossParts() {
        CollectionInfo collection =
                client.createCollection("counted", 1, Metric.DOT).info();
        PointBatch batch = new PointBatch(1);
        IntStream.range(0, 3000).forEach(i -> batch.add(i % 700, new float[] {i}));
        assertThat(client.bulk().upsert(collection, batch).replaced()).isEqualTo(2300);
    }

    @Test
    void invalidPointOfABatchIngestorFailsAloneAndCloseReportsIt() {
        CollectionClient collection = client.createCollection("ingestor", 1, Metric.DOT);
        List<Long> failed = new CopyOnWriteArrayList<>();
        var ingestor = new BatchIngestor(client, collection.info(), 256, 2, new BatchIngestor.Listener() {
            @Override
            public void onAcknowledged(long[] ids, int count, WriteResult result) {}

            @Override
            public void onFailed(long[] ids, int count, GrapeException error) {
                Arrays.stream(ids, 0, count).forEach(failed::add);
            }
        });
        for (int id = 0; id < 256; id++) {
            ingestor.add(id, new float[] {id == 7 ? Float.NaN : id}, id == 9 ? new byte[] {'{'} : null);
        }

        assertThatThrownBy(ingestor::close).hasMessageContaining("2 of 256 points");

        assertThat(failed).containsExactlyInAnyOrder(7L, 9L);
        assertThat(collection.count().points()).isEqualTo(254);
    }

    @Test
    void textIdsWorkInOtherCommands() throws IOException {
        assertThat(ingest(
                        Files.copy(CASES.resolve("string-ids.jsonl"), directory.resolve("text.jsonl")),
                        "text",
                        "--create"))
                .isZero();
        assertThat(run("get", "doc-0", "text")).as("%s", err).isZero();
        assertThat(out.toString()).contains("doc-0");
        assertThat(run("search", "--id=doc-0", "text")).as("%s", err).isZero();
        assertThat(run("delete", "doc-0", "text")).isZero();
        assertThat(run("get", "doc-0", "text")).isEqualTo(ExitCode.CHECK_FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"parquet", "jsonl.zst"})
    void exportThenIngestReproducesRandomPoints(String name) {
        CollectionSchema schema = CollectionSchema.of(3, Metric.COSINE)
                .withVector("a.b", VectorSpec.dense(3, Metric.COSINE).datatype(Datatype.FLOAT16))
                .withVector("bytes", VectorSpec.dense(3, Metric.DOT).datatype(Datatype.UINT8))
                .withVector("multi", VectorSpec.multi(3, Metric.EUCLIDEAN))
                .withVector("sparse", VectorSpec.bm25())
                .withIndex("n", IndexType.INTEGER);
        Random random = new Random(50);
        client.createCollection(name, schema)
                .upsert(IntStream.range(0, 400)
                        .mapToObj(n -> randomPoint(random, n))
                        .toList());
        Path file = directory.resolve("export." + name);

        assertThat(run("export", file.toString(), name)).as("%s", err).isZero();
        assertThat(ingest(file, "copy-" + name, "--create", "--batch", "50"))
                .as("%s%s", out, err)
                .isZero();

        assertThat(points("copy-" + name))
                .hasSize(400)
                .zipSatisfy(points(name), (copy, original) -> assertThat(copy).isEqualTo(original));
        assertThat(SchemaCodec.encode(
                        client.fixedCollection("copy-" + name).info().schema()))
                .isEqualTo(
                        SchemaCodec.encode(client.fixedCollection(name).info().schema()));
        assertThat(run("export", file.toString(), name, "--where", "n < 10")).isZero();
        assertThat(out.toString()).contains("Exported 9 points");
    }

    private static Point randomPoint(Random random, int n) {
        Point point = random.nextBoolean() ? Point.of(random.nextLong()) : Point.of(new UUID(random.nextLong(), n));
        float[] values = {random.nextFloat(), (float) random.nextGaussian(), n % 2 == 0 ? -0f : 7.038531e-26f};
        List<String> names = List.of("", "a.b", "bytes", "multi", "sparse");
        List<Vector> vectors = List.of(
                Vector.dense(values),
                Vector.dense(values),
                Vector.dense(n % 256, 0, 255),
                n % 3 == 0 ? Vector.multi(values) : Vector.multi(values, values),
                n % 5 == 0 ? Vector.sparse(new int[0], new float[0]) : Vector.sparse(new int[] {n, 1000, -1}, values));
        for (int i = 0; i < names.size(); i++) {
            point = random.nextBoolean() ? point.vector(names.get(i), vectors.get(i)) : point;
        }
        String text = "a\n\"😀" + new String(random.ints(5, 0, 0x3000).toArray(), 0, 5);
        return n == 0
                ? point
                : point.payload(Map.of(
                        "n",
                        n,
                        "id",
                        text,
                        "vector",
                        List.of(1.0, random.nextDouble()),
                        "payload",
                        Map.of(text, Arrays.asList(null, random.nextLong(), Map.of()))));
    }

    @Test
    void resumeDeduplicatesNamedVectors() throws IOException {
        Path file = Files.writeString(directory.resolve("named.jsonl"), "{\"vector\":{\"a\":[1]}}\n".repeat(50));
        CollectionInfo collection = client.createCollection(
                        "named", CollectionSchema.empty().withVector("a", VectorSpec.dense(1, Metric.DOT)))
                .info();
        for (int expected : new int[] {50, 49}) {
            try (GrapeClient writer = connectAs(4712, 1)) {
                newIngest(writer, collection, file, IngestCheckpoint.initial("f", 4712))
                        .run();
            }
            assertThat(points("named")).hasSize(expected);
            client.collection(collection).update(Update.delete(Selector.ids(30)));
        }
    }

    private FileIngest newIngest(GrapeClient writer, CollectionInfo collection, Path file, IngestCheckpoint from)
            throws IOException {
        Inputs inputs = Inputs.inspect(List.of(file), ReadOptions.DEFAULTS);
        IngestPlan plan = new IngestPlan(inputs, inputs.numberFrom(0), 20, rows -> rows);
        IngestSettings settings = new IngestSettings(
                8,
                Double.POSITIVE_INFINITY,
                null,
                Duration.ofSeconds(60),
                Duration.ofHours(1),
                directory.resolve(collection.name() + ".state"),
                directory.resolve(collection.name() + ".rejects"));
        return new FileIngest(
                writer, collection, plan, settings, ProgressListener.NONE, from.withLanes(lanes()), lanes());
    }

    private static IngestLanes lanes() {
        return IngestLanes.of(client.shards().table());
    }

    private static GrapeClient connectAs(long clientId, long firstSequence) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoint)
                .clientId(clientId)
                .firstSequence(firstSequence)
                .build());
    }

    @Test
    void resumeDeduplicatesCommittedWrites() throws IOException {
        Path file = Files.write(directory.resolve("killed.fvecs"), InputFiles.fvecs(rows(1000)));
        CollectionInfo collection =
                client.createCollection("killed", 2, Metric.EUCLIDEAN).info();
        client.bulk().upsert(collection, new PointBatch(2).add(5, new float[2]));
        IngestCheckpoint initial = IngestCheckpoint.initial("f", 4711);
        try (GrapeClient writer = connectAs(4711, 1)) {
            assertThat(newIngest(writer, collection, file, initial).run().batches())
                    .isEqualTo(50);
        }
        // Another client updates a point. Reapplying the import's write would revert it.
        client.bulk().upsert(collection, new PointBatch(2).add(777, new float[] {-1, -1}));

        // Simulate a crash before any progress was checkpointed.
        try (GrapeClient writer = connectAs(4711, 1)) {
            IngestResult replayed = newIngest(writer, collection, file, initial).run();
            assertThat(replayed.duplicates()).isEqualTo(50);
            assertThat(replayed.points()).isEqualTo(1000);
            assertThat(replayed.replaced()).isOne();
        }
        try (GrapeClient writer = connectAs(4711, 21)) {
            IngestCheckpoint middle = initial;
            for (int batch = 1; batch <= 20; batch++) {
                middle = middle.advance(new IngestCheckpoint.Boundary(batch * 20, batch * 20, 0, 0, ""), 0);
            }
            IngestResult resumed = newIngest(writer, collection, file, middle).run();
            assertThat(resumed.resumedFromRow()).isEqualTo(400);
            assertThat(resumed.duplicates()).isEqualTo(30);
            assertThat(resumed.runPoints()).isEqualTo(600);
        }
        assertThat(client.collection(collection)
                        .retrieve(RetrieveRequest.of(777).withVectors(VectorSelector.ALL))
                        .getFirst()
                        .vector())
                .containsExactly(-1, -1);
    }

    @Test
    void mismatchedCheckpointIsRejectedUnlessRestarting() throws IOException {
        Path file = Files.write(directory.resolve("other.fvecs"), InputFiles.fvecs(rows(10)));
        IngestCheckpoint.initial("another", 5)
                .advance(new IngestCheckpoint.Boundary(1, 1, 0, 0, ""), 0)
                .save(directory.resolve("other.fvecs.other.ingest"));
        assertThat(ingest(file, "other", "--create")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("--restart");
        assertThat(ingest(file, "other", "--restart")).as("%s", err).isEqualTo(ExitCode.OK);
        assertThat(client.fixedCollection("other").info().points()).isEqualTo(10);
    }

    /** Row 50 is corrupt, so the first run fails with 50 rows checkpointed. */
    @Test
    void doesNotResumeIntoRecreatedCollection() throws IOException {
        byte[] bytes = InputFiles.fvecs(rows(100));
        bytes[50 * 12] = 3;
        Path file = Files.write(directory.resolve("twin.fvecs"), bytes);
        assertThat(ingest(file, "twin", "--create", "--batch", "10")).isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("Progress is saved through the first 50 rows");
        client.dropCollection("twin");
        assertThat(ingest(file, "twin", "--create", "--batch", "10")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("use --restart to start over").doesNotContain("Progress is saved");
        assertThat(ingest(file, "twin", "--batch", "10", "--restart")).isEqualTo(ExitCode.FAULT);
        assertThat(client.fixedCollection("twin").info().points()).isEqualTo(50);
    }

    @Test
    void rejectedRunSavesProgressAndCanResume() throws IOException {
        Path file = Files.write(directory.resolve("gone.fvecs"), InputFiles.fvecs(rows(100)));
        CollectionInfo dropped =
                client.createCollection("gone", 2, Metric.EUCLIDEAN).info();
        client.dropCollection("gone");
        IngestCheckpoint initial = IngestCheckpoint.initial("f", 99);
        try (GrapeClient writer = connectAs(99, 1)) {
            FileIngest failingIngest = newIngest(writer, dropped, file, initial);
            org.assertj.core.api.Assertions.assertThatThrownBy(failingIngest::run)
                    .hasMessageContaining("the first 0 rows; run the same command again");
        }
        IngestCheckpoint next = IngestCheckpoint.load(directory.resolve("gone.state"));
        assertThat(next.clientId()).isNotEqualTo(99);
        CollectionInfo recreated =
                client.createCollection("gone", 2, Metric.EUCLIDEAN).info();
        try (GrapeClient writer = connectAs(next.clientId(), 1)) {
            assertThat(newIngest(writer, recreated, file, next).run().points()).isEqualTo(100);
        }
    }
}
