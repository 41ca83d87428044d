package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.raft.journal.SyncPolicy;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code grape serve} with its warm-up, which all other tests disable. */
@Tag("extended")
class WarmUpSystemTest {
    private static final String KEY = "a key";
    private static final String VECTOR = "[0.5, -0.25, 0.125, 1, 2, 3, 4, %d]";

    @TempDir
    private Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Path scratch;
    private Shell shell;
    private int port;

    @BeforeEach
    void prepare() throws IOException {
        scratch = Files.createDirectory(directory.resolve("tmp"));
        shell = new Shell(directory);
        port = FreePorts.find(1).getFirst();
    }

    @AfterEach
    void stop() {
        http.close();
        shell.close();
    }

    @Test
    @Tag("slow")
    void firstSearchesAfterARestartLoadFewClassesAndTheWarmUpLeavesNoTrace() throws IOException {
        start(0);
        await("/readyz", "are ready");
        send("PUT", "/collections/c", "{'vectors': {'size': 8, 'distance': 'Euclid'}}");
        send(
                "PUT",
                "/collections/c/points?wait=true",
                IntStream.range(0, 3000)
                        .mapToObj(id -> "{'id': %d, 'vector': %s, 'payload': {'a': %d}}"
                                .formatted(id, VECTOR.formatted(id), id % 5))
                        .collect(Collectors.joining(",", "{'points': [", "]}")));
        shell.close();

        start(200, "-Xlog:class+load:file=" + directory.resolve("classes"));
        await("/cluster/health", "warming up (");
        assertThat(send("POST", "/collections/c/points/count", "{}")).contains("3000");
        assertThat(send("GET", "/livez", "")).startsWith("200");
        assertThat(send("GET", "/startupz", "")).startsWith("200");
        await("/readyz", "are ready");

        assertThat(classesLoadedBySearch("")).hasSizeLessThanOrEqualTo(30);
        assertThat(classesLoadedBySearch(", 'filter': {'must': [{'key': 'a', 'match': {'value': 1}}]}"))
                .hasSizeLessThanOrEqualTo(30);
        assertThat(scratchDirectories()).isEmpty();
        assertThat(directory.resolve("0.log"))
                .content()
                .containsOnlyOnce("Node started")
                .containsSubsequence("\nhttp  ", "warm-up   started", "warm-up   40 %", "warm-up   done")
                .doesNotContain("Audit", "exercise", "Warm-up", "Node stopped");
        assertThat(send("GET", "/metrics", "")).startsWith("200").doesNotContain("exercise");
        assertThat(Shell.run("grep -rl exercise " + directory.resolve("data") + " || true"))
                .isEmpty();
    }

    @Test
    void filesAreDeletedOnTerminationAndByTheStartAfterAKill() throws IOException {
        start(200);
        shell.await(
                "the temporary node",
                () -> scratchDirectories().stream().anyMatch(root -> Files.exists(root.resolve("files/aeron-0"))));
        shell.kill(0);
        Path abandoned = scratchDirectories().getFirst();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(abandoned)))
                .isEqualTo("rwx------");

        start(200);
        shell.await("the deletion", () -> !Files.exists(abandoned));
        shell.close();
        assertThat(scratchDirectories()).isEmpty();
    }

    @Test
    void nodeBecomesReadyAfterAFailedWarmUp() throws IOException {
        start(200, "-Xmx160m");
        await("/readyz", "are ready");
        assertThat(directory.resolve("0.log")).content().contains("Warm-up failed", "raise -Xmx");
    }

    @Test
    void nodeBecomesReadyAtTheTimeLimitAndTheFilesAreStillDeleted() throws IOException {
        start(1);
        await("/readyz", "are ready");
        shell.await("the deletion", () -> scratchDirectories().isEmpty());
    }

    @Test
    void replicatedExerciseSucceedsOverTlsAndRecordsNoEvents() throws Exception {
        try (Recording recording = new Recording()) {
            recording.start();
            assertThat(new WarmUp(2, Shell.TIMEOUT, new WarmUp.Shape(true, true, true, SyncPolicy.FORCE)).run(_ -> {}))
                    .isTrue();
            recording.dump(directory.resolve("events.jfr"));
        }
        assertThat(RecordingFile.readAllEvents(directory.resolve("events.jfr")))
                .noneMatch(event -> event.getEventType().getName().contains("grape"));
    }

    @Test
    void temporaryNodeAuthenticatesClientsAndPeers() throws IOException {
        var config = new WarmUp(1, Shell.TIMEOUT, new WarmUp.Shape(false, false, true, SyncPolicy.NONE))
                .configure(scratch, KEY)
                .getFirst();
        assertThat(config.operation().security().requiresKeys()).isTrue();
        assertThat(config.operation().security().tlsCa()).startsWith(scratch);
        assertThat(config.aeron().directory()).startsWith(scratch.toString());
    }

    @Test
    void scratchDirectoryAvoidsUnusableParentsAndKeepsOthersThatAreInUse() throws IOException {
        List<Path> parents = List.of(directory.resolve("missing"), scratch);
        try (ScratchDirectory inUse = ScratchDirectory.create(parents, 1)) {
            assertThatThrownBy(() -> ScratchDirectory.create(parents, Long.MAX_VALUE))
                    .hasMessageContaining("MiB free");
            assertThat(scratchDirectories()).containsExactly(inUse.root());
        }
    }

    private void start(int warmUpSeconds, String... jvmOptions) throws IOException {
        List<String> options = new ArrayList<>(List.of(jvmOptions));
        options.add("-Djava.io.tmpdir=" + scratch);
        shell.start(
                0,
                "exec %s serve --data %s --port %d --http-port %d"
                        .formatted(Shell.grape(options.toArray(String[]::new)), directory.resolve("data"), port, port),
                Map.of("GRAPE_WARM_UP_MAX_S", Integer.toString(warmUpSeconds), "GRAPE_SERVER_API_KEY", KEY));
    }

    private List<Path> scratchDirectories() {
        return Stream.of(scratch.toFile().list())
                .filter(name -> name.startsWith("grape-warm-up"))
                .map(scratch::resolve)
                .toList();
    }

    private List<String> classesLoadedBySearch(String options) throws IOException {
        int before = Files.readAllLines(directory.resolve("classes")).size();
        assertThat(send("POST", "/collections/c/points/query", "{'query': " + VECTOR.formatted(7) + options + "}"))
                .startsWith("200")
                .contains("score");
        List<String> classes = Files.readAllLines(directory.resolve("classes"));
        return classes.subList(before, classes.size());
    }

    private void await(String path, String text) {
        shell.await(text, () -> send("GET", path, "").contains(text));
    }

    /** Returns the status and the body, or the failure. */
    private String send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .headers("api-key", KEY, "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(reply -> reply.statusCode() + " " + reply.body())
                .exceptionally(Throwable::toString)
                .join();
    }
}
