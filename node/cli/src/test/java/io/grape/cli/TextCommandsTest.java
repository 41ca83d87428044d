package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.json.Trees;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.StrictMode;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that embed text, over UDP. The vector of a text is the two numbers at its end. */
class TextCommandsTest {
    private static final AtomicInteger CALLS_UNTIL_OUTAGE = new AtomicInteger(-1);
    private static final AtomicInteger FAILING_CALLS = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static volatile int outageStatus;
    private static HttpServer endpoint;
    private static ServedNode node;

    @BeforeAll
    static void start() throws IOException {
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/embeddings", TextCommandsTest::answer);
        endpoint.start();
        String models =
                "[{name: a, url: '%s'}, {name: b, url: '%1$s'}, {name: mpnet, url: '%1$s', query-prefix: 'wider,', document-prefix: 'wider,'}, {name: unknown, url: '%1$s', query-prefix: 'endless,', document-prefix: 'endless,'}]"
                        .formatted("http://127.0.0.1:" + endpoint.getAddress().getPort());
        node = ServedNode.launch(
                NodeConfigFile.single(
                        directory.resolve("data"),
                        FreePorts.find(1).getFirst(),
                        Map.of(
                                "GRAPE_EMBEDDING_MODELS",
                                models,
                                "GRAPE_SYNC_POLICY",
                                "none",
                                "GRAPE_JOURNAL_SEGMENT_MIB",
                                "16")),
                BootstrapPolicy.ALL_MEMBERS);
    }

    @AfterAll
    static void stop() {
        node.close();
        endpoint.stop(0);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        List<String> texts = Trees.fromJson(exchange.getRequestBody().readAllBytes())
                .path("input")
                .valueStream()
                .map(text -> text.asString().replace("dimension", "0,0").replaceFirst("^(wider,)?.* ", "$1"))
                .map(text -> text.replace("wider,", "0,".repeat(766)))
                .toList();
        byte[] body = texts.stream()
                .map(text -> "{\"embedding\":[" + text + "]}")
                .collect(Collectors.joining(",", "{\"data\":[", "]}"))
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(
                    CALLS_UNTIL_OUTAGE.decrementAndGet() == 0 || FAILING_CALLS.decrementAndGet() >= 0
                            ? outageStatus
                            : texts.stream().anyMatch(text -> text.startsWith("endless")) ? 400 : 200,
                    body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String run(boolean succeeds, String command) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String line = command.replace('\'', '"') + " -e " + node.node().config().endpoint();
        assertThat(GrapeCli.run(out, out, line.split(" ")) == 0).as("%s", text).isEqualTo(succeeds);
        return text.toString();
    }

    @Test
    void importEmbedsAColumnAndRejectsOnlyTheRowsThatCannotBeEmbedded() throws IOException {
        Path file = Files.writeString(directory.resolve("notes.csv"), """
                id,text,x1,x2
                1,"east 1,0",0.5,0.5
                2,endless,0.5,0.5
                3,,0.5,0.5
                4,"north 0,1",0.5,0.5
                """);
        assertThat(run(false, "ingest " + file + " -c notes --create --text-column text --model a --model bm25"))
                .contains("2 inserted, 0 replaced, 2 rejected");
        assertThat(Files.readString(Path.of(file + ".notes.rejects.jsonl"))).contains("status 400", "blank");

        assertThat(run(true, "search -c notes -k 1 --text 0,1")).contains("north", "x1");
        assertThat(run(true, "search -c notes --using bm25 --text east"))
                .contains("1 hit")
                .doesNotContain("north");
        assertThat(run(true, "query -c notes {'query':{'text':'1,0','model':'a'},'limit':1}"))
                .contains("east");
        assertThat(run(false, "search -c notes --text 0,1 --model b")).contains("holds embeddings of the model a");
        assertThat(run(false, "ingest " + file + " -c notes --text-column text --model b"))
                .contains("holds embeddings");
        assertThat(run(false, "ingest " + file + " -c notes --text-column text"))
                .contains("--model");
        assertThat(run(false, "upsert -c notes {'id':1,'vector':{'text':'1,0','model':'a'}}"))
                .contains("cannot be embedded here");
    }

    @Test
    void importThatStoresNothingRecordsNoModel() throws IOException {
        Path rejected = Files.writeString(directory.resolve("unused.csv"), "id,text\n1,endless\n");
        Path file = Files.writeString(directory.resolve("accepted.csv"), "id,text\n1,\"1,0\"\n");
        run(false, "ingest " + rejected + " -c unused --create --text-column text --model a --model bm25");
        try (GrapeClient client = GrapeClient.connect(node.node().clientConfig().build())) {
            CollectionClient unused = client.collection("unused");
            unused.setStrictMode(StrictMode.enabled(true).limit(StrictMode.Limit.UPSERT_MAX_BATCHSIZE, 1));
            Files.writeString(rejected, "id,text\n1,\"1,0\"\n2,\"0,1\"\n");
            assertThat(run(
                            false,
                            "ingest " + rejected + " -c unused --restart --text-column text --model a --model bm25"))
                    .contains("upsert_max_batchsize");
            assertThat(client.fixedCollection("unused").info().schema().columns())
                    .allSatisfy(column ->
                            assertThat(RecordedModel.of(column.spec())).isIn("", RecordedModel.BM25));
            unused.setStrictMode(StrictMode.enabled(false));
        }
        run(true, "ingest " + file + " -c unused --text-column text --model b");
    }

    @Test
    void importResumesAfterTheEndpointHasFailed() throws IOException {
        Path file = Files.write(
                directory.resolve("many.jsonl"),
                IntStream.range(0, 500)
                        .mapToObj(i -> "{\"text\":\"" + i + ",1\"}")
                        .toList());
        String command =
                "ingest " + file + " -c many --create --metric euclidean --batch 50 --text-column text --model a";
        outageStatus = 401;
        CALLS_UNTIL_OUTAGE.set(8);
        assertThat(run(false, command)).contains("status 401", "first 100 rows");
        outageStatus = 500;
        CALLS_UNTIL_OUTAGE.set(3);
        assertThat(run(true, command)).contains("Resumed from row 100", "500 inserted");
        assertThat(run(true, "search -c many -k 1 --exact --text 321,1")).containsPattern("321 +0.0");
    }

    @Test
    void importOutlastsAnOutageThatTheNodeGivesUpOn() throws IOException {
        Path file = Files.writeString(directory.resolve("outage.csv"), "id;text\n1;a 5,1\n");
        run(true, "collection create -c outage --schema {'vectors':{'size':2,'distance':'Dot'}}");
        outageStatus = 503;
        FAILING_CALLS.set(3);

        assertThat(run(true, "ingest " + file + " -c outage --text-column text --model a"))
                .contains("1 inserted");
    }

    @Test
    void correctedFileIsImportedIfNothingWasSaved() throws IOException {
        Path file = Files.writeString(directory.resolve("early.csv"), "id;text\n1;a 6,1\n");
        run(true, "collection create -c early --schema {'vectors':{'size':2,'distance':'Dot'}}");
        String ingest = "ingest " + file + " -c early --text-column text --model a";
        outageStatus = 401;
        FAILING_CALLS.set(1);
        assertThat(run(false, ingest)).contains("first 0 rows");

        Files.writeString(file, "id;text\n1;b 6,1\n");
        assertThat(run(true, ingest)).contains("1 inserted");

        Files.writeString(file, "key;text\n1;b 6,1\n");
        assertThat(run(false, ingest + " --delete-missing")).contains("--id-column", "--generate-ids");
    }

    @ParameterizedTest
    @ValueSource(strings = {"float32", "float16"})
    void changedFileKeepsOnlyTheVectorsThatAreStillRight(String datatype) throws IOException {
        String name = "sync" + datatype;
        run(
                true,
                "collection create -c " + name + " --schema {'vectors':{'size':2,'distance':'Cosine','datatype':'"
                        + datatype + "'}}");
        Path first = Files.writeString(directory.resolve(name + "1.csv"), """
                id,title,text
                1,"t 0,1","a 3,1"
                2,"t 0,2","b 7,2"
                3,"t 0,3","c 1,9"
                4,"t 0,4","d 5,3"
                5,"t 0,5","e 2,3"
                """);
        Path second = Files.writeString(directory.resolve(name + "2.csv"), """
                id,title,text
                1,"u 0,1","a 3,1"
                2,"t 0,2","b -1,0"
                3,"t 0,3","c 1,9"
                5,"t 0,5",
                """);
        String options = " -c " + name + " --model a --text-column ";
        assertThat(run(true, "ingest " + first + options + "text")).doesNotContain("Kept");
        assertThat(run(true, "ingest " + first + options + "text")).contains("Kept 5 vectors");
        run(true, "upsert -c " + name + " {'id':3,'vector':[0,-1],'payload':{'text':'c'}}");

        assertThat(run(false, "ingest " + second + options + "text --delete-missing"))
                .contains("Kept 1 vectors", "Deleting 1 points", "1 deleted", "1 rejected");
        String search = "search -c " + name + " -k 1 --exact --text ";
        assertThat(run(true, search + "3,1")).contains("u 0,1");
        assertThat(run(true, search + "-1,0")).contains("b -1,0");
        assertThat(run(true, search + "1,9")).contains("c 1,9");
        assertThat(run(true, "collection scroll -c " + name)).contains("e 2,3").doesNotContain("d 5,3");

        assertThat(run(true, "ingest " + second + options + "title")).doesNotContain("Kept");
    }

    @Test
    void missingPointsAreDeletedOnlyUnderTheKeysOfTheRowsAndIfEveryRowHasAnId() throws IOException {
        Path file = directory.resolve("keyed.csv");
        String ingest = "ingest " + file
                + " -c keyed --create --shard-key-column k --text-column text --model a --delete-missing";
        Files.writeString(file, "id;k;text\n1;ann;a 1,0\n2;ann;b 1,1\n2;bob;c 1,2\n");
        assertThat(run(true, ingest)).contains("0 deleted");

        Files.writeString(file, "id;k;text\n1;ann;a 1,0\n3;cy;d 1,3\n2;ann;b;1,1\n");
        assertThat(run(false, ingest)).contains("no point was deleted", "row 2");

        Files.writeString(file, "id;k;text\n1;ann;a 1,0\n4;dee;e 1,4\n");
        assertThat(run(true, ingest)).contains("Kept 1 vectors", "1 deleted");
        assertThat(run(true, "collection scroll -c keyed"))
                .contains("a 1,0", "c 1,2", "d 1,3")
                .doesNotContain("b 1,1");
    }

    @Test
    void exportsAndMigrationsKeepTheirModel() throws IOException {
        Path file = Files.writeString(directory.resolve("one.csv"), "id,text\n1,\"1,0\"\n");
        String ingest = "ingest " + file + " --create --text-column text -c ";
        run(true, ingest + "ofA --model a");
        run(true, ingest + "ofB --model b");
        run(true, ingest + "named --model v=a");
        Path export = directory.resolve("ofA.parquet");
        run(true, "export -c ofA " + export);

        assertThat(run(false, "ingest " + export + " -c ofB")).contains("cannot be compared");
        run(true, "ingest " + export + " -c ofA");

        for (String name : List.of("ofA", "named")) {
            String source = node.awaitGateway().orElseThrow().httpUrl();
            run(true, "migrate %s -c %s --as %2$sCopy --state %s".formatted(source, name, directory));
            assertThat(run(false, "search -c " + name + "Copy --text 0,1 --model b"))
                    .contains("holds embeddings");
        }
    }

    @Test
    void restoreWarnsOfAModelThatTheClusterLacks() {
        run(
                true,
                "collection create -c foreign --schema {'vectors':{'size':2,'distance':'Dot','embedding_model':'e5'}}");
        Path backup = directory.resolve("backup");
        run(true, "backup create " + backup);

        assertThat(run(true, "backup restore " + backup + " -c foreign --as restored"))
                .contains("Warning: collection 'restored' cannot be searched by text", "e5", "embedding.models");
        assertThat(run(false, "collection alias foreign=restored")).contains("rename that collection");
    }

    @Test
    void importStopsIfTheEndpointRefusesEveryText() throws IOException {
        Path file = Files.writeString(directory.resolve("refused.csv"), "text\nx\ny\n");
        run(true, "collection create -c refused --dimension 2 --metric dot");

        assertThat(run(false, "ingest " + file + " -c refused --text-column text --model unknown"))
                .contains("status 400");
        assertThat(Path.of(file + ".refused.rejects.jsonl")).doesNotExist();
    }

    @Test
    void textThatLooksLikeANumberIsNotReformatted() throws IOException {
        Path file = Files.writeString(directory.resolve("versions.csv"), "id,text\n1,10.10\n");
        run(true, "ingest " + file + " -c versions --create --text-column text --model bm25");

        assertThat(run(true, "get -c versions 1")).contains("\"10.10\"");
    }

    @Test
    void documentedStepsChangeTheModelWhileSearchesContinue() throws IOException {
        Path file = Files.writeString(directory.resolve("v1.csv"), """
                id,text,topic
                1,"east 1,0",x
                2,"north 0,1",y
                3,"west -1,0",z
                """);
        run(true, "ingest " + file + " -c docs-v1 --create --text-column text --model meaning=a --model words=bm25");
        run(true, "collection alter -c docs-v1 --index topic=keyword");
        run(true, "collection alias docs=docs-v1");
        Path late = Files.writeString(directory.resolve("late.csv"), "id,text\n4,\"south 0,-1\"\n");
        String writeLate = "ingest " + late + " --text-column text --model words=bm25 --model meaning=";
        String search = "search -k 1 --using meaning -c ";

        try (Runbook guide = new Runbook("collections.md", "## Change the embedding model")) {
            while (guide.hasNext()) {
                String step = guide.next().replace("grape ", "").replace("notes", "docs");
                if (step.startsWith("collection alias")) {
                    assertThat(run(true, "collection scroll -c docs-v2"))
                            .contains("west")
                            .doesNotContain("south");
                    run(true, writeLate + "mpnet -c docs-v2");
                    run(true, "delete -c docs-v2 3");
                }
                run(
                        true,
                        step.replace(
                                "docs.parquet",
                                directory.resolve("docs.parquet").toString()));
                if (step.startsWith("collection copy")) {
                    run(true, writeLate + "a -c docs");
                    run(true, "delete -c docs 3");
                }
                assertThat(run(true, search + "docs --text 0,1")).contains("north", "\"topic\":\"y\"");
                assertThat(run(true, search + "docs --text 0,-1")).contains("south");
            }
        }

        assertThat(run(true, "collection describe -c docs --json")).contains("mpnet", "768", "keyword", "\"points\":3");
        assertThat(run(true, "search -c docs --using words --text east")).contains("1 hit");
        assertThat(run(false, search + "docs --text 0,1 --model a")).contains("holds embeddings of the model mpnet");
    }

    @Test
    void payloadFieldOfAJsonLinesExportIsEmbedded() {
        Path export = directory.resolve("plain.jsonl");
        run(true, "collection create -c plain --schema {}");
        run(true, "upsert -c plain [{'id':1,'payload':{'text':'1,0'}},{'id':2}]");
        run(true, "export -c plain " + export);
        run(true, "collection alter -c plain --vector v=2:dot");

        assertThat(run(false, "ingest " + export + " -c plain --text-column payload.text --model v=a"))
                .contains("0 inserted, 1 replaced, 1 rejected");
    }
}
