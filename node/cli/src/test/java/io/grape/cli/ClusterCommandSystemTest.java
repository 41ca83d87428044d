package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.cluster.ClusterRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code grape cluster} against a real node process. */
@Tag("extended")
class ClusterCommandSystemTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        run("cluster", "stop", "--directory", directory.toString());
    }

    @Test
    void startsReportsAndStopsLocalCluster() {
        assertThat(run("cluster", "status", "--directory", directory.toString()))
                .isEqualTo(ExitCode.CONFIGURATION);
        assertThat(run("cluster", "start", "--nodes", "1", "--journal", "mapped", "--directory", directory.toString()))
                .as(err.toString())
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("node 1  127.0.0.1:", "grape status --endpoints");
        assertThat(directory.resolve("node-1/node.yaml")).content().contains("back-end: mapped");
        assertThat(run("cluster", "status", "--directory", directory.toString()))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).startsWith("green");
        assertThat(run("cluster", "start", "--nodes", "1", "--directory", directory.toString()))
                .isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("is already running");
        assertThat(run("cluster", "stop", "--directory", directory.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Stopped 1 node");
        assertThat(run("cluster", "status", "--directory", directory.toString()))
                .isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run("cluster", "start", "--nodes", "2", "--directory", directory.toString()))
                .isEqualTo(ExitCode.CONFIGURATION);
    }

    @Test
    void startExplainsHowToRestartCrashedNode() throws IOException {
        Process liveProcess = new ProcessBuilder("sleep", "60").start();
        long startedMs = liveProcess.info().startInstant().orElseThrow().toEpochMilli();
        new ClusterRecord(List.of(
                        new ClusterRecord.Member(1, liveProcess.pid(), startedMs, "127.0.0.1:1"),
                        new ClusterRecord.Member(2, liveProcess.pid(), startedMs - 1, "127.0.0.1:2")))
                .write(directory);

        assertThat(run("cluster", "start", "--nodes", "2", "--directory", directory.toString()))
                .isEqualTo(ExitCode.FAULT);
        assertThat(err.toString())
                .contains("node 2 is down, restart it with: grape serve --config "
                        + directory.resolve("node-2/node.yaml"))
                .doesNotContain("node 1 is down");
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
