package io.grape.cli;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.DataDirectory;
import io.grape.node.EmbeddedGrape;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages each kind of file of a single node whose log is trimmed. The node must serve exactly the right data, or fail
 * with a command that salvages it. {@code -Dgrape.test.seed=N} selects other files and positions.
 */
@Tag("extended")
class FileDamageScenario {
    private static final long SEED = Long.getLong("grape.test.seed", 1);

    @TempDir
    private static Path templates;

    private static Map<String, Point> expected;
    private static CollectionSchema expectedSchema;

    @TempDir
    private Path directory;

    private enum Kind {
        IDENTITY("node\\.identity", true),
        IDENTITY_COPY("node\\.identity\\.copy", true),
        ENDPOINT("node\\.endpoint", true),
        CLOCK("node\\.clock", true),
        BALLAST("ballast", true),
        LOCK("node\\.lock.*", true),
        CLUSTER_IDENTITY("cluster\\.identity", false),
        JOURNAL("journal/0+\\.journal", false),
        FREE_JOURNAL("journal/0+1\\.journal", true),
        SYNC_MARK("journal/synced", true),
        METADATA_MANIFEST("checkpoints/0/.*\\.checkpoint", true),
        MANIFEST("checkpoints/1/.*\\.checkpoint", true),
        MANIFEST_COPY(".*\\.checkpoint\\.copy", true),
        HISTORY_MARKS(".*/history/.*\\.marks", true),
        ROWS(".*/rows-\\d+", false),
        REVISIONS(".*/revisions-\\d+", false),
        VECTORS(".*/segment-\\d+-\\d+", false),
        PAYLOADS(".*/payload-\\d+", false),
        GRAPH(".*/graph-\\d+", true),
        GRAPH_MANIFEST(".*/graph\\.(manifest|changed)", true),
        PAYLOAD_INDEX(".*/payload-index/.*", true);

        final String pattern;
        final boolean isSurvivable;

        Kind(String pattern, boolean isSurvivable) {
            this.pattern = pattern;
            this.isSurvivable = isSurvivable;
        }
    }

    private enum Damage {
        FLIP,
        TRUNCATE,
        DELETE
    }

    /** Creates the directory of a node that was "stopped", and of one that "crashed" before its last checkpoint of the points. */
    @BeforeAll
    static void createTemplates() throws IOException {
        Path first = templates.resolve("first");
        try (EmbeddedGrape grape = start(first)) {
            CollectionSchema schema = CollectionSchema.of(2, Metric.EUCLIDEAN)
                    .withVector("sparse", VectorSpec.sparse())
                    .withIndex("n", IndexType.INTEGER);
            grape.client().createCollection("films", schema).upsert(points(0, 600));
        }
        // Trimmed entries stay readable until their segment is reused. A recovery removes them at once.
        Path stopped = templates.resolve("stopped");
        RecoveryFixture.run("recover", first, "--data", stopped);
        Files.delete(stopped.resolve(ClusterRecovery.REPORT_FILE));
        try (EmbeddedGrape grape = start(stopped)) {
            CollectionClient films = grape.client().collection("films");
            films.upsert(points(598, 605));
            films.update(Update.delete(Selector.ids(1, 2)), Update.increment(Selector.ids(3, 4), "n", 1000));
            Wait.until("the graph", () -> films.describe().unindexedVectors() == 0);
        }
        Path crashed = templates.resolve("crashed");
        copy(stopped.resolve("checkpoints/1"), crashed.resolve("checkpoints/1"));
        try (EmbeddedGrape grape = start(stopped)) {
            grape.client().updateAliases(AliasAction.create("current", "films"));
            grape.client().collection("films").addVector("late", VectorSpec.dense(2, Metric.DOT));
            CollectionClient films = grape.client().collection("current");
            films.upsert(points(605, 610));
            films.update(Update.increment(Selector.ids(4, 5, 6), "n", 1000));
            films.update(Update.updateVectors(Point.of(7).vector("late", 1, 2)));
            films.update(Update.delete(Selector.where(field("n").eq(8))));
            films.upsert(points(610, 611));
            expected = read(grape);
            expectedSchema = films.describe().schema();
        }
        for (Path file : files(stopped, "(?!checkpoints/1).*")) {
            copy(file, crashed.resolve(stopped.relativize(file)));
        }
    }

    @Test
    void everyFileHasAKind() throws IOException {
        String known = Arrays.stream(Kind.values()).map(kind -> kind.pattern).collect(Collectors.joining("|"));
        assertThat(files(templates.resolve("stopped"), "(?!(" + known + ")$).*"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"stopped, JOURNAL, FLIP", "crashed, JOURNAL, DELETE", "crashed, ROWS, TRUNCATE"})
    void sampleIsSurvivedOrSalvaged(String template, Kind kind, Damage damage) throws IOException {
        everyDamageIsSurvivedOrSalvaged(template, kind, damage);
    }

    static Stream<Arguments> matrix() {
        return Stream.of("crashed", "stopped")
                .flatMap(template -> Arrays.stream(Kind.values())
                        .flatMap(kind ->
                                Arrays.stream(Damage.values()).map(damage -> Arguments.of(template, kind, damage))));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("matrix")
    void everyDamageIsSurvivedOrSalvaged(String template, Kind kind, Damage damage) throws IOException {
        Path data = copyOf(template);
        String description = inflict(data, kind, damage);
        boolean isCovered = template.equals("stopped") && kind == Kind.JOURNAL && damage == Damage.FLIP;
        String error;
        try (EmbeddedGrape grape = start(data)) {
            assertThat(read(grape)).as(description).isEqualTo(expected);
            assertUsable(grape, expected);
            return;
        } catch (GrapeException failure) {
            error = failure.getMessage();
            assertThat(kind.isSurvivable || isCovered)
                    .as("%s: %s", description, error)
                    .isFalse();
            assertThat(failure.code()).as("%s: %s", description, error).isEqualTo(ErrorCode.DATA_CORRUPT);
        }
        boolean isValue = kind == Kind.VECTORS || kind == Kind.PAYLOADS;
        if (!isValue || damage != Damage.FLIP) {
            assertThat(error)
                    .as(description)
                    .containsAnyOf(
                            "grape recover " + data + " --data " + recovered(),
                            "grape recover DIR --data DIR.recovered");
        }
        Map<String, Point> saved = recoverAndCheck(data, description);
        if (isValue && damage == Damage.FLIP) {
            assertThat(saved).as(description).hasSizeGreaterThanOrEqualTo(expected.size() - 1);
        } else if (damage == Damage.FLIP || kind == Kind.JOURNAL || kind == Kind.CLUSTER_IDENTITY) {
            assertThat(saved).as(description).isEqualTo(expected);
        }
    }

    @Test
    void manifestsAndIdentityAreRestoredFromTheirCopies() throws IOException {
        Path data = copyOf("crashed");
        inflict(data, Kind.MANIFEST, Damage.DELETE);
        inflict(data, Kind.METADATA_MANIFEST, Damage.FLIP);
        inflict(data, Kind.IDENTITY, Damage.DELETE);
        try (EmbeddedGrape grape = start(data)) {
            assertThat(read(grape)).isEqualTo(expected);
            assertThat(files(data, Kind.MANIFEST.pattern)).isNotEmpty();
        }
    }

    @Test
    void entryThatNeedsADamagedPointIsAppliedToTheOthersInASetAsideReplica() throws IOException {
        Path data = copyOf("crashed");
        damagePayload(data, 5);
        // The checkpoint covers the entry that wrote this point, but the journal still has it.
        damagePayload(data, 603);
        Files.writeString(Path.of(files(data, Kind.MANIFEST.pattern).getFirst() + ".damage"), "corrupt");
        Path manifests = Files.move(data.resolve("checkpoints/1"), data.resolve("manifests"));
        Path discarded = Files.createDirectories(data.resolve("checkpoints/1/discarded/1"));
        Files.move(manifests, discarded.resolve("checkpoints"));
        Files.move(data.resolve("collections/1"), discarded.resolve("collections"));
        Files.move(
                data.resolve("journal"),
                Files.createDirectory(data.resolve("damaged-3")).resolve("journal"));

        assertThat(recoverAndCheck(data, "set aside"))
                .hasSize(expected.size() - 1)
                .containsEntry("603", expected.get("603"));
        assertThat(report())
                .filteredOn(line -> !line.startsWith("problem"))
                .containsExactly("lost\tfilms\t5", "uncertain\tfilms\t603");
    }

    @Test
    void pointsAreSalvagedWithoutAnyManifest() throws IOException {
        Path data = copyOf("stopped");
        IoUtil.delete(data.resolve("checkpoints").toFile(), false);

        assertThat(recoverAndCheck(data, "no manifests")).isEqualTo(expected);
    }

    @Test
    void vectorsThatAreLostTogetherWithTheManifestsAreReported() throws IOException {
        Path data = copyOf("stopped");
        IoUtil.delete(data.resolve("checkpoints").toFile(), false);
        for (Path file : files(data, Kind.VECTORS.pattern)) {
            Files.delete(file);
        }

        var result = ClusterRecovery.recover(data, DataDirectory.origin(data), recovered(), 0);

        assertThat(result.losses().problems())
                .filteredOn(problem -> problem.contains("no readable value"))
                .satisfiesExactly(
                        problem -> assertThat(problem).contains("'films'", "the default vector"),
                        problem -> assertThat(problem).contains("'films'", "vector 'late'"));
    }

    @Test
    void storesWithoutJournalAndCheckpointsAreNotTakenForANewNode() throws IOException {
        Path data = copyOf("stopped");
        IoUtil.delete(data.resolve("checkpoints").toFile(), false);
        IoUtil.delete(data.resolve("journal").toFile(), false);
        Map<Path, Integer> before = contents(data);

        assertThatThrownBy(() -> start(data).close()).hasMessageContainingAll("holds points", "grape recover");
        assertThat(contents(data)).isEqualTo(before);
    }

    @Test
    void failedRecoveryLeavesADirectoryThatNoNodeStartsOnAndCanBeRetried() throws IOException {
        Path data = copyOf("crashed");
        // Listing this file fails after group 1 has been copied.
        Path obstacle = Files.createFile(
                Files.createDirectory(data.resolve("checkpoints/2")).resolve("discarded"));

        assertThatThrownBy(() -> ClusterRecovery.recover(data, DataDirectory.origin(data), recovered(), 0))
                .hasMessageContaining("retry with an empty target");
        assertThat(files(recovered(), Kind.ROWS.pattern)).isNotEmpty();
        assertThatThrownBy(() -> start(recovered()).close()).hasMessageContaining("incomplete copy: delete it");
        assertThatThrownBy(() -> ClusterRecovery.recover(recovered(), Optional.empty(), directory.resolve("other"), 0))
                .hasMessageContaining("incomplete copy");

        IoUtil.delete(obstacle.getParent().toFile(), false);
        IoUtil.delete(recovered().toFile(), false);
        assertThat(recoverAndCheck(data, "retry")).isEqualTo(expected);
    }

    /** Checks that the report admits every difference from the expected points, and returns the recovered ones. */
    private Map<String, Point> recoverAndCheck(Path data, String description) throws IOException {
        Map<Path, Integer> before = contents(data);
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int exitCode = GrapeCli.run(
                out, out, "recover", data.toString(), "--data", recovered().toString());
        String context = description + ": " + output;
        List<String> report = report();
        assertThat(exitCode).as(context).isEqualTo(report.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED);
        assertThat(contents(data)).as(context).isEqualTo(before);
        try (EmbeddedGrape grape = start(recovered())) {
            Map<String, Point> saved = read(grape);
            saved.forEach((id, point) -> assertThat(
                            point.equals(expected.get(id)) || report.contains("uncertain\tfilms\t" + id))
                    .as("%s: point %s is right or reported", context, id)
                    .isTrue());
            if (!context.contains("lost together with their ids")) {
                assertThat(expected.keySet())
                        .as(context)
                        .allMatch(id -> saved.containsKey(id) || report.contains("lost\tfilms\t" + id));
            }
            assertUsable(grape, saved);
            return saved;
        }
    }

    private static void assertUsable(EmbeddedGrape grape, Map<String, Point> points) {
        CollectionClient films = grape.client().collection("current");
        assertThat(films.describe().schema()).isEqualTo(expectedSchema);
        assertThat(films.count(field("n").lt(1_000_000)).points()).isEqualTo(points.size());
        if (points.containsKey("50")) {
            assertThat(films.query(QueryRequest.nearest(50, 1).ef(1000))
                            .hits()
                            .getFirst()
                            .id())
                    .isEqualTo(PointId.of(50));
        }
        films.upsert(points(1000, 1001));
        grape.client().createCollection("later", 1, Metric.DOT);
        assertThat(films.describe().points()).isEqualTo(points.size() + 1);
    }

    private static void damagePayload(Path data, int id) throws IOException {
        for (Path file : files(data, Kind.PAYLOADS.pattern)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    file, text.replace("{\"n\":" + id + "}", "{\"o\":" + id + "}"), StandardCharsets.ISO_8859_1);
        }
    }

    /** Chooses a byte that is not zero, because most of each file is unused. */
    private static String inflict(Path data, Kind kind, Damage damage) throws IOException {
        Random random = new Random(SEED * 31 + (kind + " " + damage).hashCode());
        List<Path> candidates = files(data, kind.pattern);
        if (kind == Kind.FREE_JOURNAL && candidates.isEmpty()) {
            return "no segment has been preallocated";
        }
        Path file = candidates.get(random.nextInt(candidates.size()));
        byte[] bytes = Files.size(file) == 0 ? new byte[] {1} : Files.readAllBytes(file);
        int[] used = IntStream.range(0, bytes.length)
                .filter(i -> i == 0 || bytes[i] != 0)
                .toArray();
        int offset = used[random.nextInt(used.length)];
        bytes[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        switch (damage) {
            case FLIP -> Files.write(file, bytes);
            case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, offset));
            case DELETE -> Files.delete(file);
        }
        return "seed " + SEED + ": " + damage + " " + data.relativize(file) + " at " + offset;
    }

    private static List<Point> points(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(id -> Point.of(id, new float[] {id, id % 7}, Map.of("n", id))
                        .vector("sparse", Vector.sparse(new int[] {id}, new float[] {to})))
                .toList();
    }

    private static Map<String, Point> read(EmbeddedGrape grape) {
        Map<String, Point> points = new TreeMap<>();
        ScrollRequest all =
                ScrollRequest.all().limit(1000).withPayload(PayloadSelector.ALL).withVectors(VectorSelector.ALL);
        for (Hit hit : grape.client().collection("current").scrollAll(all)) {
            points.put(hit.id().toString(), new Point(hit.id(), hit.vectors(), hit.payload()));
        }
        return points;
    }

    private static EmbeddedGrape start(Path data) {
        Map<String, String> settings =
                Map.of("GRAPE_THREADING", "shared", "GRAPE_JOURNAL_SEGMENT_MIB", "16", "GRAPE_INDEX_MIN_ROWS", "256");
        return EmbeddedGrape.start(NodeConfigFile.single(data, TestPorts.free(), settings));
    }

    private Path recovered() {
        return directory.resolve("data.recovered");
    }

    private List<String> report() throws IOException {
        return Files.readAllLines(recovered().resolve(ClusterRecovery.REPORT_FILE));
    }

    private Path copyOf(String template) throws IOException {
        copy(templates.resolve(template), directory.resolve("data"));
        return directory.resolve("data");
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from, ".*")) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }

    private static List<Path> files(Path root, String pattern) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(path -> Files.isRegularFile(path)
                            && root.relativize(path).toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                hashes.put(path, Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return hashes;
    }
}
