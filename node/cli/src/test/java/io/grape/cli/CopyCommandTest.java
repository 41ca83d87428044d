package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.backup.CollectionCopy;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.ingest.Export;
import io.grape.model.Bm25;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.RecordedBm25;
import io.grape.model.json.SchemaCodec;
import io.grape.model.key.ShardKey;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Copies collections on a node with three data groups. */
class CopyCommandTest {
    private static final String SCHEMA = """
            {"vectors": {"gone": {"size": 1, "distance": "Dot"},
                         "meaning": {"size": 2, "distance": "Cosine", "datatype": "float16", "embedding_model": "a"},
                         "tokens": {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}},
             "sparse_vectors": {"words": {"modifier": "idf"}},
             "payload_schema": {"year": "integer", "owner": {"type": "keyword", "is_tenant": true},
                                "title": {"type": "text", "stemmer": {"type": "snowball", "language": "english"}}},
             "metadata": {"team": "search"}}""";

    @TempDir
    private static Path directory;

    private static ServedNode node;
    private static GrapeClient client;

    @BeforeAll
    static void start() throws IOException {
        node = launch("data", Map.of("GRAPE_CLUSTER_GROUPS", "3"));
        client = GrapeClient.connect(node.node().clientConfig().build());
        assertThat(client.groupIds()).hasSize(3);
    }

    private static ServedNode launch(String name, Map<String, String> settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name + ".yaml"), """
                node: {id: 1}
                cluster: {shards: 16, members: [{id: 1, endpoint: 'localhost:%d'}]}
                data: {directory: '%s'}
                journal: {segment-mib: 16}
                """.formatted(TestPorts.free(), directory.resolve(name)));
        return ServedNode.launch(NodeConfigFile.load(file, settings), BootstrapPolicy.ALL_MEMBERS);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @AfterEach
    void dropAll() {
        names().forEach(client::dropCollectionPermanently);
    }

    @Test
    void copyAndExportRejectAFilterOnAnUnknownVector() {
        createFilms();
        String filter = "{\"must\": {\"has_vector\": \"meanig\"}}";
        Path file = directory.resolve("invalid.jsonl");

        assertThat(copy(ExitCode.REJECTED, "films", "copy", "--filter", filter)).contains("meanig");
        assertThat(run(ExitCode.REJECTED, "export", "-c", "films", file.toString(), "--filter", filter))
                .contains("meanig");

        assertThat(names()).containsExactly("films");
        assertThat(file).doesNotExist();
    }

    @Test
    void exportShowsOneInstantAndKeepsTheRecordedOptions() throws IOException {
        CollectionClient films = createFilms();
        List<String> before = points("films");
        Path file = directory.resolve("instant.parquet");

        Export.to(file)
                .listener((_, _, _) -> films.delete(Selector.where(Filter.all())))
                .run(client, "films");

        run(ExitCode.OK, "ingest", "-c", "copy", "--create", file.toString());
        assertThat(points("copy")).isEqualTo(before);
        assertThat(RecordedBm25.of(client.fixedCollection("copy")
                        .info()
                        .schema()
                        .column("words")
                        .spec()))
                .isEqualTo(Bm25.DEFAULT);
    }

    @Test
    void importIntoAnExistingCollectionAdoptsTheRecordedOptions() throws IOException {
        CollectionSchema schema = CollectionSchema.empty().withVector("words", VectorSpec.bm25());
        Bm25 multilingual = Bm25.DEFAULT.analysis(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.MULTILINGUAL));
        client.createCollection("source", schema)
                .upsert(Point.of(1).vector("words", new Vector.Text("新款手机", multilingual)));
        client.createCollection("target", schema);
        Path file = directory.resolve("words.jsonl");
        Export.to(file).run(client, "source");

        run(ExitCode.OK, "ingest", "-c", "target", file.toString());

        assertThat(client.collection("target")
                        .query(QueryRequest.text("手机").using("words"))
                        .hits())
                .hasSize(1);
    }

    @Test
    void copyHasEveryKindOfVectorAndEverySetting() {
        CollectionClient films = createFilms();
        films.dropVector("gone");
        films.setExpiry("until");
        films.setDefaultEf(77);
        client.updateAliases(AliasAction.create("movies", "films"));

        assertThat(copy(ExitCode.OK, "movies", "copy", "--json")).contains("\"name\":\"copy\"", "\"points\":32");

        assertThat(schema("copy")).isEqualTo(schema("films"));
        assertThat(points("copy")).hasSize(32).isEqualTo(points("films"));
        assertThat(client.aliases()).isEqualTo(Map.of("movies", "films"));
        assertThat(run(ExitCode.OK, "search", "-c", "copy", "--using", "words", "--text", "vines"))
                .contains("Pruning");
    }

    @Test
    void filterSelectsTheSamePointsAsInARead() {
        createFilms();
        for (String filter : List.of(
                "{'must': {'key': 'year', 'range': {'lt': 7}}}",
                "{'must': {'key': 'title', 'match': {'text': 'PRUNED vine'}}}",
                "{'must_not': {'key': 'owner', 'match': {'value': 'ann'}}}",
                "{'must': {'is_empty': {'key': 'year'}}}",
                "{'must': {'has_id': [3, '00000000-0000-0001-0000-000000000002']}}",
                "{'must': {'has_vector': 'words'}}")) {
            String json = filter.replace('\'', '"');
            copy(ExitCode.OK, "films", "copy", "--filter", json);
            assertThat(points("copy")).as(json).hasSizeBetween(1, 31).isEqualTo(points("films", "--filter", json));
            client.dropCollectionPermanently("copy");
        }
        assertThat(copy(ExitCode.OK, "films", "empty", "--where", "year > 99")).contains(" 0 points");
        assertThat(copy(ExitCode.OK, "empty", "copy")).contains(" 0 points");
    }

    @Test
    void strictModeIsCopiedAndDoesNotLimitTheCopy() {
        createFilms()
                .setStrictMode(StrictMode.enabled(true)
                        .requireTenantFilter(true)
                        .allow(StrictMode.Permission.UNINDEXED_FILTERING_RETRIEVE, false)
                        .limit(StrictMode.Limit.MAX_PAYLOAD_INDEX_COUNT, 1)
                        .limit(StrictMode.Limit.MAX_POINTS_COUNT, 5)
                        .limit(StrictMode.Limit.WRITE_RATE_LIMIT, 1));
        String backup = directory.resolve("backup").toString();

        assertThat(copy(ExitCode.OK, "films", "copy", "--where", "not unindexed = 1"))
                .contains("32 points");
        run(ExitCode.OK, "backup", "create", backup);
        run(ExitCode.OK, "backup", "restore", backup, "-c", "films", "--as", "restored");

        assertThat(schema("films")).isEqualTo(schema("copy")).isEqualTo(schema("restored"));
        assertThat(run(ExitCode.REJECTED, "collection", "count", "-c", "copy")).contains("tenant filter");
    }

    @Test
    void shardKeysAreCopiedOrSelected() {
        CollectionClient tenants = client.createCollection(
                "tenants", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY));
        List<ShardKey> keys = List.of(ShardKey.of(7), ShardKey.of("ann"), ShardKey.of("bob"), ShardKey.of("empty"));
        tenants.createShardKeys(keys);
        keys.subList(0, 3)
                .forEach(key -> tenants.withShardKey(key).upsert(Point.of(1), Point.of(-1), Point.of(new UUID(1, 2))));

        copy(ExitCode.OK, "tenants", "all");
        copy(ExitCode.OK, "tenants", "some", "--shard-key=7", "--shard-key=empty", "--shard-key=7");
        assertThat(copy(ExitCode.OK, "tenants", "first", "--filter", "{\"must\": {\"has_id\": [1]}}"))
                .contains("3 points");

        assertThat(points("all")).hasSize(9).isEqualTo(points("tenants"));
        assertThat(points("some")).hasSize(3).isEqualTo(points("tenants", "--shard-key=7"));
        assertThat(client.collection("some").shardKeys()).containsExactly(keys.getFirst(), keys.getLast());
        assertThat(client.collection("first").shardKeys()).isEqualTo(keys);
        assertThat(copy(ExitCode.REJECTED, "tenants", "none", "--shard-key=ann", "--shard-key=eve"))
                .contains("UNKNOWN_SHARD_KEY", "eve");
        assertThat(names()).hasSize(4);
    }

    @Test
    void mistakesAreExplainedAndCreateNothing() {
        createFilms();
        client.updateAliases(AliasAction.create("movies", "films"));

        assertThat(copy(ExitCode.REJECTED, "films", "films")).contains("'films' is already a collection");
        assertThat(copy(ExitCode.REJECTED, "films", "movies")).contains("already an alias of 'films'");
        assertThat(copy(ExitCode.REJECTED, "flims", "copy")).contains("'flims' does not exist");
        assertThat(copy(ExitCode.REJECTED, "films", "a/b")).contains("a/b");
        assertThat(copy(ExitCode.REJECTED, "films", "_restoring-@films")).contains("unfinished");
        assertThat(copy(ExitCode.REJECTED, "films", "copy", "--shard-key=1")).contains("no shard key 1");
        assertThat(copy(ExitCode.USAGE, "films", "copy", "--where", "year <")).contains("--where");
        assertThat(copy(ExitCode.USAGE, "films", "copy", "--filter", "{\"mst\": []}"))
                .contains("mst");
        assertThat(names()).containsExactly("films");
    }

    @Test
    void copyShowsOneInstantOfConcurrentWrites() {
        CollectionClient source = fill(client, 100);
        AtomicInteger written = new AtomicInteger(100);
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                source.upsert(Point.of(written.get()));
                written.incrementAndGet();
            }
        });
        Wait.until("writes", () -> written.get() > 110);
        List<Long> progress = new ArrayList<>();
        try {
            copyWith(read -> {
                progress.add(read);
                assertThat(client.findCollection("copy")).isEmpty();
                source.update(Update.delete(Selector.ids(98, 99)));
                int before = written.get();
                Wait.until("writes during the copy", () -> written.get() > before + 2);
            });
        } finally {
            isDone.set(true);
            writer.join();
        }

        long copied = client.collection("copy").count().points();
        assertThat(progress).hasSizeGreaterThan(1).isSorted().endsWith(copied);
        assertThat(copied).isBetween(111L, written.get() - 1L);
        assertThat(client.collection("copy")
                        .scrollAll(ScrollRequest.all()
                                .withPayload(PayloadSelector.NONE)
                                .limit(500)))
                .extracting(hit -> (int) hit.id().number())
                .isEqualTo(IntStream.range(0, (int) copied).boxed().toList());
    }

    @Test
    void failedCopyIsDroppedAndThatOfACrashIsReclaimed() {
        fill(client, 50);

        assertThatThrownBy(() -> copyWith(_ -> {
                    throw new IllegalStateException("failure");
                }))
                .hasMessage("failure");
        assertThat(names()).containsExactly("source");
        assertThatThrownBy(() -> copyWith(_ -> {
                    throw new InternalError("crash");
                }))
                .hasMessage("crash");
        assertThat(names()).hasSize(2).doesNotContain("copy");

        assertThat(copy(ExitCode.REJECTED, names().getLast(), "copy")).contains("unfinished");
        copy(ExitCode.OK, "source", "copy");
        assertThat(names()).containsExactly("source", "copy");
        assertThat(client.listDroppedCollections()).isEmpty();
    }

    @Test
    void laterCopyToTheSameTargetReplacesARunningOne() {
        fill(client, 50);

        LongConsumer secondCopy = _ -> {
            if (!names().contains("copy")) {
                copyWith(_ -> {});
            }
        };

        assertThatThrownBy(() -> copyWith(secondCopy)).hasMessageContaining("Another copy or restore");

        assertThat(names()).containsExactly("source", "copy");
        assertThat(client.collection("copy").count().points()).isEqualTo(50);
    }

    @Test
    @Tag("slow")
    void signalsLeaveNoPartialTargetAndAUrlWorks() throws IOException {
        fill(client, 600);
        String url = node.awaitGateway().orElseThrow().httpUrl();

        signalCopy(Process::destroy, node.node().config().endpoint());
        assertThat(names()).containsExactly("source");
        signalCopy(Process::destroyForcibly, url);
        assertThat(names()).doesNotContain("copy");

        assertThat(execute(ExitCode.OK, Stream.of("collection", "copy", "source", "copy", "-e", url)))
                .contains("600 points");
        assertThat(names()).containsExactly("source", "copy");
    }

    /** A copy that finishes before the signal must be complete, and is then dropped. */
    private static void signalCopy(Consumer<Process> signal, String endpoint) throws IOException {
        Process process = new ProcessBuilder(
                        "sh", "-c", "exec " + Shell.grape() + " collection copy source copy -e " + endpoint)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("copy.log").toFile())
                .start();
        Wait.until("the copy", () -> names().size() > 1);
        signal.accept(process);
        process.onExit().join();
        client.findCollection("copy").ifPresent(copy -> {
            assertThat(copy.points()).isEqualTo(600);
            client.dropCollectionPermanently("copy");
        });
    }

    @Test
    @Tag("slow")
    void scopedKeyAndExhaustedBudgetLeaveNothing() throws IOException {
        String keys = directory.resolve("keys").toString();
        Path admin = addKey(keys, "admin", "*");
        Path scoped = addKey(keys, "scoped", "source");
        Map<String, String> settings = Map.of(
                "GRAPE_SECURITY_KEYS_FILE",
                keys,
                "GRAPE_LIMITS_NODE_BUDGET_MIB",
                "100",
                "GRAPE_LIMITS_IN_FLIGHT_MIB",
                "4");
        try (ServedNode small = launch("small", settings);
                GrapeClient owner = GrapeClient.connect(small.node()
                        .clientConfig()
                        .credentials(ClientOptions.credentials(admin))
                        .build())) {
            assertThatThrownBy(() -> fill(owner, 2000)).hasMessageContaining("budget");
            String command =
                    "collection copy source copy -e " + small.node().config().endpoint() + " --api-key-file ";

            assertThat(execute(ExitCode.REJECTED, Stream.of((command + scoped).split(" "))))
                    .contains("wider scope");
            assertThat(execute(ExitCode.REJECTED, Stream.of((command + admin).split(" "))))
                    .contains("node-budget-mib");

            assertThat(owner.listCollections()).extracting(CollectionInfo::name).containsExactly("source");
        }
    }

    private static Path addKey(String keys, String name, String scope) throws IOException {
        StringWriter key = new StringWriter();
        GrapeCli.run(
                new PrintWriter(key, true),
                new PrintWriter(new StringWriter()),
                "keys",
                "add",
                name,
                "--role=admin",
                "--collections=" + scope,
                "--file",
                keys);
        return Files.writeString(directory.resolve(name + ".key"), key.toString());
    }

    private static CollectionClient createFilms() {
        run(ExitCode.OK, "collection", "create", "-c", "films", "--schema", SCHEMA);
        CollectionClient films = client.fixedCollection("films");
        films.upsert(IntStream.range(0, 30)
                .mapToObj(id -> {
                    String title = id % 3 == 0 ? "Pruning vines" : "Pressing grapes";
                    return Point.of(id)
                            .payload(Map.of("year", id, "title", title, "owner", id % 2 == 0 ? "ann" : "bob"))
                            .vector("gone", 1)
                            .vector("meaning", 3, id)
                            .vector("tokens", Vector.multi(new float[] {1, 2}, new float[] {id, 4}))
                            .vector("words", Vector.text(title));
                })
                .toList());
        films.upsert(Point.of(new UUID(1, 2)), Point.of(99).vector("words", Vector.sparse(new int[0], new float[0])));
        return films;
    }

    /** Writes points of 100 kB, so that a copy has several pages. */
    private static CollectionClient fill(GrapeClient owner, int points) {
        CollectionClient source = owner.createCollection("source", 1, Metric.DOT);
        Map<String, String> payload = Map.of("text", "x".repeat(100_000));
        for (int first = 0; first < points; first += 10) {
            source.upsert(IntStream.range(first, first + 10)
                    .mapToObj(id -> Point.of(id).payload(payload))
                    .toList());
        }
        return source;
    }

    private static void copyWith(LongConsumer progress) {
        new CollectionCopy(client, List.of(), Filter.all(), null)
                .run(client.fixedCollection("source").info(), "copy", progress);
    }

    private static List<String> names() {
        return client.listCollections().stream().map(CollectionInfo::name).toList();
    }

    private static JsonNode schema(String name) {
        return SchemaCodec.encode(client.fixedCollection(name).info().schema());
    }

    private static List<String> points(String name, String... options) {
        Stream<String> scroll = Stream.of("collection", "scroll", "-c", name, "--vectors", "--json");
        return run(ExitCode.OK, Stream.concat(scroll, Stream.of(options)).toArray(String[]::new))
                .replaceAll("\"version\":\"?\\d+\"?", "")
                .lines()
                .toList();
    }

    private static String copy(int exitCode, String... arguments) {
        return run(
                exitCode,
                Stream.concat(Stream.of("collection", "copy"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static String run(int exitCode, String... arguments) {
        return execute(
                exitCode,
                Stream.concat(
                        Stream.of(arguments),
                        Stream.of("-e", node.node().config().endpoint())));
    }

    private static String execute(int exitCode, Stream<String> arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(GrapeCli.run(out, out, arguments.toArray(String[]::new)))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString();
    }
}
