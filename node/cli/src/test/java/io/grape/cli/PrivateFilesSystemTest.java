package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.server.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Grape with umask 000 and without its launcher, which would set another, and looks at its files as a stranger. */
class PrivateFilesSystemTest {
    private static final String AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups ";

    @TempDir
    private Path directory;

    @BeforeEach
    void openTheDirectory() {
        run("chmod 777 . && echo control > control");
        assertThat(exposed(directory))
                .containsExactly(directory.resolve("control").toString());
        run("rm control");
    }

    @Test
    void filesOfNodesClientsAndToolsAreClosed() throws IOException {
        String endpoint = "localhost:" + TestPorts.free();
        // As an earlier release left them.
        run("mkdir -p data backup/chunks && echo old | tee data/old backup/chunks/old");
        run(
                "grape cluster init cluster --hosts db1 && grape certs tls && grape keys add a --role read --file keys.yaml");
        try (var shell = new Shell(directory)) {
            shell.start(
                    0,
                    script("exec grape serve --data data --port " + endpoint.split(":", -1)[1]),
                    Map.of("GRAPE_HTTP_ENABLED", "false"));
            shell.await("the node", () -> run("cat 0.log").contains("endpoint  "));
            try (GrapeClient client = GrapeClient.connect(
                    ClientConfig.builder().endpoint(endpoint).build())) {
                client.createCollection("films", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}));
            }
            run("grape backup create backup -e %1$s && grape export -c films films.parquet -e %1$s"
                    .formatted(endpoint));
            shell.start(1, script("exec grape top --iterations 200 -e " + endpoint), Map.of());
            shell.await(
                    "the drivers of the node and the client",
                    () -> driversOfChildren().size() == 2);

            assertThat(driversOfChildren())
                    .allSatisfy(driver -> assertThat(exposed(driver)).isEmpty());
            // The test itself wrote the logs, and certificates are public.
            assertThat(exposed(directory)).allMatch(file -> file.matches(".*/(\\d\\.log|tls/\\w+\\.pem)"));
        }
    }

    @Test
    @Tag("extended")
    void logsAndDataOfALocalClusterAreClosed() {
        run("mkdir local");
        try {
            run("GRAPE_WARM_UP_MAX_S=0 grape cluster start --nodes 1 --directory local");
            assertThat(directory).isDirectoryRecursivelyContaining("glob:**.log");
            assertThat(exposed(directory)).isEmpty();
        } finally {
            run("grape cluster stop --directory local");
        }
    }

    private static List<Path> driversOfChildren() {
        List<String> marks = ProcessHandle.current()
                .children()
                .map(child -> "." + child.pid() + ".")
                .toList();
        return Stream.of("/dev/shm", System.getProperty("java.io.tmpdir"))
                .flatMap(parent ->
                        Stream.ofNullable(new File(parent).listFiles()).flatMap(Stream::of))
                .filter(driver -> marks.stream().anyMatch(driver.getName()::contains))
                .map(File::toPath)
                .filter(driver -> Files.exists(driver.resolve("cnc.dat")))
                .toList();
    }

    /** Returns the files that another user can open by name. Only root can act as one; others judge by the modes. */
    private static List<String> exposed(Path root) {
        boolean isRoot = Shell.run("id -u").strip().equals("0")
                && !Shell.run("command -v setpriv || true").isBlank();
        String script = isRoot
                ? "find " + root + " -type f | " + AS_NOBODY
                        + "sh -c 'while read -r f; do if head -c 1 \"$f\" >/dev/null 2>&1 || [ -w \"$f\" ]; then echo \"$f\"; fi; done'"
                : "find " + root
                        + " -type d ! -perm -001 ! -perm -010 -prune -o -type f '(' -perm -004 -o -perm -040 ')' -print";
        return Shell.run("exec 2>/dev/null; " + script).lines().toList();
    }

    private String run(String command) {
        return Shell.run(script(command));
    }

    private String script(String command) {
        return "umask 000; cd " + directory + " && " + command.replace("grape ", Shell.grape() + " ");
    }
}
