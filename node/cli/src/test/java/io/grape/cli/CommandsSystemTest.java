package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.Repository;
import io.grape.cli.demo.WordVectors;
import io.grape.ingest.gvec.VectorFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a single-node demo with {@code --keep}, then runs the client commands against that node. Also runs {@code --partition}. */
@Tag("extended")
class CommandsSystemTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private long processId = -1;

    @TempDir
    private Path directory;

    @AfterEach
    void stopNode() {
        ProcessHandle.of(processId).ifPresent(node -> {
            node.destroy();
            node.onExit()
                    .orTimeout(Duration.ofSeconds(30).toSeconds(), java.util.concurrent.TimeUnit.SECONDS)
                    .join();
        });
    }

    @Test
    void singleNodeDemoPassesAndLeavesNodeRunning(@TempDir Path inputs) throws IOException {
        int exitCode = run(
                "demo",
                "--no-prompt",
                "--keep",
                "--nodes",
                "1",
                "--words",
                writeFirstWords(inputs.resolve("words.gvec"), 2500).toString(),
                "--data",
                directory.toString());
        String output = out.toString();
        processId = Long.parseLong(find(output, "kill (\\d+) "));
        String endpoint = find(output, "status --endpoints (\\S+)");
        assertThat(exitCode).as("%s%n%s", output, err).isEqualTo(ExitCode.OK);
        assertThat(output)
                .contains("2,500 points of 100 dimensions acknowledged")
                .contains("50 exact top-10 searches match a float64 brute-force reference")
                .contains("Nearest to 'king' where length >= 6", "{\"text\":\"prince\",\"length\":6}")
                .contains("Killed the leader, node 1")
                .contains("No acknowledged writes were lost.")
                .contains("sync policy: force")
                .containsPattern("console at http://\\S+:\\d+/dashboard")
                .doesNotContainPattern("\\d ms|\\d( points)?/s\\b");

        assertThat(run("status", "--endpoints", endpoint)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).containsPattern("1\\s+leader").contains(Long.toString(processId));

        assertThat(run("collections", "--endpoints", endpoint)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("words", "2,500 points", "failover");

        assertThat(run("get", "--endpoints", endpoint, "--collection", "words", "0", "--vectors"))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("the").contains("[-0.0065");
        assertThat(run("get", "--endpoints", endpoint, "--collection", "words", "0", "20000"))
                .isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(out.toString()).contains("20000  not found");

        assertThat(run("search", "--endpoints", endpoint, "--collection", "words", "--id", "0", "-k", "3"))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("1.000000  {\"text\":\"the\",\"length\":3}", "3 hits, ");
        assertThat(run("search", "--endpoints", endpoint, "--collection", "words", "--id", "20000"))
                .isEqualTo(ExitCode.CHECK_FAILED);

        assertThat(run("search", "--endpoints", endpoint, "--collection", "words", "--vector", "1,2"))
                .isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("DIMENSION_MISMATCH");
        assertThat(run("search", "--endpoints", endpoint, "--collection", "absent", "--id", "1"))
                .isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("UNKNOWN_COLLECTION");
        assertThat(run("search", "--endpoints", endpoint, "--collection", "words", "--id", "0", "-k", "0"))
                .isEqualTo(ExitCode.REJECTED);
        assertThat(err.toString()).contains("INVALID_K");
    }

    @Test
    @Tag("slow")
    void demoPartitionsTheClusterUnderWrites(@TempDir Path inputs) throws IOException {
        String words = writeFirstWords(inputs.resolve("words.gvec"), 2500).toString();

        int exitCode = run("demo", "--no-prompt", "--partition", "--words", words, "--data", directory.toString());

        assertThat(exitCode).as("%s%n%s", out, err).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("Node 4 joined", "node 4, 'partition': all")
                .containsPattern("(\\d+) of \\1 moved")
                .contains("No acknowledged writes were lost.");
    }

    private static Path writeFirstWords(Path file, int count) throws IOException {
        WordVectors words = WordVectors.load(Repository.wordFile(), count);
        List<String> labels = IntStream.range(0, count).mapToObj(words::word).toList();
        float[][] rows = IntStream.range(0, count).mapToObj(words::vector).toArray(float[][]::new);
        return Files.write(file, VectorFiles.encode(labels, rows));
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    private static String find(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("%s in%n%s", pattern, text).isTrue();
        return matcher.group(1);
    }
}
