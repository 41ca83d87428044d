package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.CpuAffinity;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadAffinityTest {
    @TempDir
    private Path directory;

    @Test
    void pinsOnlyConfiguredThreads() {
        List<Integer> allowed = CpuAffinity.allowedCpus();
        assumeTrue(allowed.size() > 1);
        int first = allowed.getFirst();
        int last = allowed.getLast();

        try (GrapeNode node = GrapeNode.launch(
                config("{pipeline: %d, sync: %d, apply: %d, query: %d}".formatted(last, last, first, first)))) {
            Wait.until("a leader", () -> node.leaderNodeId() == 0);
            Wait.until(
                    "only the configured threads to be pinned",
                    () -> boundTo(last).equals(List.of("pipeline", "sync"))
                            && boundTo(first).equals(List.of("apply", "query")));
        }
    }

    @Test
    void rejectsUnavailableProcessorBeforeCreatingFiles() {
        assertThatThrownBy(() -> GrapeNode.launch(config("{apply: 100000}")))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageContaining("threads.processors: {apply=100000}, but this ");
        assertThat(directory).isEmptyDirectory();
    }

    private NodeConfig config(String processors) {
        return NodeConfigFile.single(
                directory,
                TestPorts.free(),
                Map.of(
                        "GRAPE_THREADS_PROCESSORS",
                        processors,
                        "GRAPE_HTTP_ENABLED",
                        "false",
                        "GRAPE_THREADING",
                        "shared"));
    }

    /** Returns the sorted names of this process's threads that are pinned to the processor. */
    private static List<String> boundTo(int processor) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.map(ThreadAffinityTest::status)
                    .filter(status -> status.contains("Cpus_allowed_list:\t" + processor))
                    .map(status -> status.getFirst().replace("Name:\t", ""))
                    .sorted()
                    .toList();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static List<String> status(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("status"));
        } catch (IOException threadExited) {
            return List.of();
        }
    }
}
