package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.History;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and rewinds collections on a node with two data groups. */
class HistoryCommandsTest {
    private static final ShardKey ANN = ShardKey.of("ann");
    private static final ShardKey BOB = ShardKey.of("bob");

    @TempDir
    private static Path directory;

    private static int port;
    private static ServedNode node;
    private static GrapeClient client;

    @BeforeAll
    static void start() throws IOException {
        port = port == 0 ? FreePorts.find(1).getFirst() : port;
        Map<String, String> settings =
                Map.of("GRAPE_CLUSTER_GROUPS", "2", "GRAPE_SYNC_POLICY", "none", "GRAPE_JOURNAL_SEGMENT_MIB", "16");
        node = ServedNode.launch(
                NodeConfigFile.single(directory.resolve("data"), port, settings), BootstrapPolicy.ALL_MEMBERS);
        client = GrapeClient.connect(node.node().clientConfig().build());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String run(int exitCode, String command, String... more) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] words = Stream.of(command.split(" "), more, new String[] {
                    "-e", node.node().config().endpoint()
                })
                .flatMap(Stream::of)
                .toArray(String[]::new);
        assertThat(GrapeCli.run(out, out, words)).as("%s", text).isEqualTo(exitCode);
        return text.toString();
    }

    /** Returns a time between the writes so far and all later ones. */
    private static Instant nextSecond(CollectionClient collection) {
        Instant last = collection.history().until();
        Wait.until("the next second", () -> collection.history().until().isAfter(last));
        return last.plusSeconds(1);
    }

    private static List<Point> points(int from, int until, int year) {
        return IntStream.range(from, until)
                .mapToObj(id -> Point.of(id, new float[] {id + 0.3f, year}, Map.of("year", year)))
                .toList();
    }

    private static List<String> contents(String name) {
        List<String> points = new ArrayList<>();
        client.collection(name)
                .scrollAll(ScrollRequest.all().limit(1000).withVectors(VectorSelector.ALL))
                .forEach(hit ->
                        points.add(hit.shardKey() + " " + hit.id() + Arrays.toString(hit.vector()) + hit.payload()));
        return points.stream().sorted().toList();
    }

    /** Overwrites 25 of 100 points, deletes 25, changes the payloads of 5 and adds 10. Returns the time before that. */
    private static Instant deployBadly(CollectionClient films) {
        Instant before = nextSecond(films);
        films.upsert(points(0, 25, 2));
        films.delete(LongStream.range(25, 50).toArray());
        films.update(Update.setPayload(Selector.ids(LongStream.range(50, 55).toArray()), Map.of("year", 3)));
        films.upsert(points(100, 110, 2));
        return before;
    }

    private static CollectionClient create(String name) {
        CollectionClient films = client.createCollection(name, 2, Metric.COSINE);
        films.upsert(points(0, 100, 1));
        return films;
    }

    @Test
    void earlierTimeIsCopiedExportedAndRewoundAfterACompactionAndARestart() throws IOException {
        CollectionClient films = create("films");
        List<String> good = contents("films");
        Instant before = deployBadly(films);
        List<String> bad = contents("films");
        films.compact();
        stop();
        start();

        assertThat(run(ExitCode.OK, "collection history films")).contains("can be read", before.toString());
        assertThat(client.collection("films").history().changes().stream()
                        .mapToLong(History.Changes::deleted)
                        .sum())
                .isEqualTo(25);
        run(ExitCode.OK, "collection copy films before --at " + before);
        assertThat(contents("before")).isEqualTo(good);
        assertThat(run(ExitCode.OK, "export -c films " + directory.resolve("before.jsonl") + " --at " + before))
                .contains("100 points");

        String rewind = "collection rewind films --to " + before;
        assertThat(run(ExitCode.OK, rewind + " --dry-run"))
                .contains("would restore 25 points, revert 30 and delete 10");
        assertThat(run(ExitCode.USAGE, rewind)).contains("would restore 25", "add --yes");
        assertThat(contents("films")).isEqualTo(bad);
        String undoTime =
                run(ExitCode.OK, rewind + " --yes").replaceFirst("(?s).*repeat the command with --to (\\S+).*", "$1");
        assertThat(contents("films")).isEqualTo(good);
        assertThat(run(ExitCode.OK, rewind + " --yes"))
                .contains("0 points restored, 0 reverted, 0 deleted")
                .doesNotContain("undo");
        run(ExitCode.OK, "collection rewind -c films --yes --to " + undoTime);
        assertThat(contents("films")).isEqualTo(bad);
    }

    @Test
    void rewindSelectsMissingOrMatchingPoints() throws Exception {
        Instant before = deployBadly(create("selected"));

        assertThat(post("selected/rewind", "{'to': '" + before + "', 'only_missing': true}"))
                .contains("\"restored\":25,\"reverted\":0,\"deleted\":0");
        assertThat(run(ExitCode.OK, "collection rewind selected --yes --to " + before, "--where", "year = 3"))
                .contains("0 points restored, 5 reverted, 0 deleted");
        assertThat(post("selected/rewind", "{'to': '" + before + "', 'dry_run': true}"))
                .contains("\"restored\":0,\"reverted\":25,\"deleted\":10");
        assertThat(post("selected/rewind", "{'to': '" + before + "', 'dryrun': true}"))
                .contains("error", "dryrun");
        assertThat(post("selected/copy", "{'at': '" + before + "', 'target': 'by-rest'}"))
                .contains("\"points\":100");
    }

    private static String post(String path, String body) throws Exception {
        URI url = URI.create(node.awaitGateway().orElseThrow().httpUrl() + "/grape/v1/collections/" + path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(url)
                    .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    @Test
    void rewindOfOneShardKeyLeavesTheOthersAlone() {
        CollectionClient notes = client.createCollection(
                "notes", CollectionSchema.of(2, Metric.DOT).sharding(Sharding.BY_KEY));
        notes.createShardKeys(List.of(ANN, BOB));
        notes.withShardKey(ANN).upsert(points(0, 3, 1));
        notes.withShardKey(BOB).upsert(points(0, 3, 1));
        List<String> good = contents("notes");
        Instant before = nextSecond(notes);
        String rewind = "collection rewind notes --yes --to " + before;
        notes.deleteShardKey(ANN);
        notes.withShardKey(BOB).upsert(points(2, 4, 2));
        notes.createShardKey(ShardKey.of("cy"));
        assertThat(notes.history().changes().stream()
                        .filter(period -> !period.time().isBefore(before))
                        .reduce(History.Changes::plus))
                .get()
                .extracting(History.Changes::written, History.Changes::deleted)
                .containsExactly(2L, 3L);

        assertThat(run(ExitCode.REJECTED, rewind + " --shard-key ann --shard-key anne"))
                .contains("anne");
        assertThat(run(ExitCode.OK, rewind + " --shard-key ann")).contains("3 points restored, 0 reverted, 0 deleted");
        assertThat(notes.withShardKey(BOB).count().points()).isEqualTo(4);
        assertThat(run(ExitCode.OK, rewind)).contains("0 points restored, 1 reverted, 1 deleted");
        assertThat(contents("notes")).isEqualTo(good);
        assertThat(notes.shardKeys()).containsExactlyInAnyOrder(ANN, BOB);
    }

    @Test
    void copyHasTheSchemaOfItsTimeAndARewindSkipsWhatHasExpired() {
        CollectionClient dated = client.createCollection("dated", 2, Metric.DOT);
        dated.upsert(Point.of(1, new float[] {1, 1}, Map.of("born", "2001-01-01T00:00:00Z")));
        Instant before = nextSecond(dated);
        dated.setExpiry("born");
        Wait.until("the deletion", () -> dated.history().changes().stream().anyMatch(period -> period.deleted() == 1));

        run(ExitCode.OK, "collection copy dated undated --at " + before);
        assertThat(contents("undated")).hasSize(1);
        assertThat(run(ExitCode.OK, "collection rewind dated --yes --to " + before))
                .contains("0 points restored", "1 points of that time have expired");
    }

    @Test
    void timeOutsideTheHistoryIsRefusedWithTheRange() {
        CollectionClient recent = create("recent");
        Instant first = nextSecond(recent);

        assertThat(run(ExitCode.REJECTED, "collection copy recent none --at", "10 minutes ago"))
                .contains("reaches from " + recent.history().from());
        assertThat(run(ExitCode.REJECTED, "collection copy recent none --at " + first.plusSeconds(3600)))
                .contains("reaches from", "in the future");
        assertThat(run(ExitCode.USAGE, "collection copy recent none --at 2027-01-05T09:30:00"))
                .contains("no time zone");
        assertThat(client.findCollection("none")).isEmpty();
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = {"never", "before", "after", "both"})
    void droppedVectorLeavesTheRestOfTheHistory(String compaction) {
        String name = "shrunk-" + compaction;
        CollectionClient shrunk = create(name);
        List<String> good = contents(name);
        Instant withoutVectors = nextSecond(shrunk);
        shrunk.addVector("dense", VectorSpec.dense(2, Metric.DOT));
        shrunk.addVector("sparse", VectorSpec.sparse());
        shrunk.upsert(points(0, 100, 1).stream()
                .map(point -> point.vector("dense", Vector.dense(1, 2))
                        .vector("sparse", Vector.sparse(new int[] {1}, new float[] {2})))
                .toList());
        Instant withVectors = deployBadly(shrunk);
        if (compaction.equals("before") || compaction.equals("both")) {
            shrunk.compact();
        }
        shrunk.dropVector("dense");
        shrunk.dropVector("sparse");
        shrunk.addVector("dense", VectorSpec.dense(2, Metric.DOT));
        if (compaction.equals("after") || compaction.equals("both")) {
            shrunk.compact();
        }

        run(ExitCode.OK, "collection copy " + name + " " + name + "-old --at " + withoutVectors);
        assertThat(contents(name + "-old")).isEqualTo(good);
        assertThat(run(ExitCode.REJECTED, "collection copy " + name + " none --at " + withVectors))
                .contains("vector 'dense'", "rewind");
        assertThat(run(ExitCode.OK, "collection rewind " + name + " --yes --to " + withVectors))
                .contains("25 points restored, 30 reverted, 10 deleted");
        assertThat(contents(name)).isEqualTo(good);
        assertThat(shrunk.count(Filter.hasVector("dense")).points()).isZero();
    }

    @Test
    void purgeErasesTheHistory() throws IOException {
        CollectionClient secret = create("secret");
        Instant before = deployBadly(secret);
        secret.compact();
        assertThat(archiveFiles(secret)).isNotEmpty();

        run(ExitCode.OK, "purge -c secret");

        assertThat(archiveFiles(secret)).isEmpty();
        assertThat(run(ExitCode.REJECTED, "collection copy secret none --at " + before))
                .contains("does not have " + before);
    }

    @Test
    void damagedArchiveIsDiscardedAndTheReplicaStaysInService() throws IOException {
        CollectionClient damaged = create("damaged");
        Instant before = deployBadly(damaged);
        damaged.compact();
        for (Path file : archiveFiles(damaged)) {
            if (file.getFileName().toString().startsWith("payload")) {
                byte[] bytes = Files.readAllBytes(file);
                IntStream.range(bytes.length / 64, bytes.length).forEach(i -> bytes[i] ^= 1);
                Files.write(file, bytes);
            }
        }

        assertThat(run(ExitCode.REJECTED, "collection copy damaged none --at " + before))
                .contains("does not have " + before);
        damaged.upsert(points(0, 1, 4));
        assertThat(damaged.count().points()).isEqualTo(85);
    }

    private static List<Path> archiveFiles(CollectionClient collection) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int group : client.groupIds()) {
            Path archive = directory.resolve("data/checkpoints/" + group + "/history/"
                    + collection.info().id());
            if (Files.exists(archive)) {
                try (Stream<Path> tree = Files.walk(archive)) {
                    tree.filter(Files::isRegularFile).forEach(files::add);
                }
            }
        }
        return files;
    }
}
