package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.Repository;
import io.grape.cli.demo.cluster.ClusterRecord;
import io.grape.model.schema.Metric;
import io.grape.node.EmbeddedGrape;
import io.grape.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands through {@code bin/grape} in a real JVM, and checks that only Grape writes to the console. */
@Tag("extended")
class QuietCommandsTest {
    /** Matches warnings of the class library and HotSpot, unified logging, and java.util.logging. */
    static final String JVM_WARNING = "WARNING|VM warning|\\[(warning|error) *]|INFO: |SLF4J";

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void helpAndStatusPrintNoWarningEvenWithAnUnusableCache() throws IOException {
        assertThat(grape(ExitCode.OK, "--help")).startsWith("Usage: grape");
        // A class path with directories cannot be recorded, so the launcher leaves an empty file.
        grape("aot-cache");
        Files.writeString(directory.resolve("cache").toFile().listFiles()[0].toPath(), "recorded by another JVM");
        try (EmbeddedGrape grape = EmbeddedGrape.start(TestNode.config(directory.resolve("data")))) {
            grape.client().createCollection("films", 1, Metric.DOT);
            assertThat(grape("status --json -e " + grape.node().config().endpoint())
                            .output())
                    .startsWith("{");
        }
    }

    @Test
    @Tag("slow")
    void everyKindOfCommandIsQuietAndSpawnedNodesUseSimd() throws IOException {
        for (String command : List.of("", "statsu")) {
            grape(ExitCode.USAGE, command);
        }
        grape(ExitCode.OK, "serve --help");
        // Each of these formats or codecs has a library of its own.
        Files.createSymbolicLink(directory.resolve("in"), Repository.root().resolve("tools/ingest/src/test/resources"));
        for (String file : List.of(
                "writers/brotli.parquet", "writers/lz4.parquet", "writers/chunked.h5", "import/pandas-index.csv")) {
            grape(ExitCode.OK, "ingest --dry-run in/" + file);
        }
        try {
            grape(ExitCode.OK, "cluster start --nodes 1");
            String endpoint = ClusterRecord.read(directory.resolve("cluster"))
                    .orElseThrow()
                    .endpoints()
                    .getFirst();
            for (String command : List.of(
                    "ingest in/import/zstd.parquet -c films --create --state state",
                    "collection alter -c films --index title=text",
                    "export -c films films.parquet",
                    "collection recall -c films -k 1 --samples 1",
                    "backup create backups")) {
                grape(ExitCode.OK, command + " -e " + endpoint);
            }
        } finally {
            grape(ExitCode.OK, "cluster stop");
        }
        assertThat(directory.resolve("cluster/node-1/node.log"))
                .content()
                .contains("Node started")
                .doesNotContain("scalar kernels");
        grape(ExitCode.OK, "checkpoint verify cluster/node-1/data");
    }

    private String grape(int exitCode, String arguments) throws IOException {
        Outcome outcome = grape(arguments);
        assertThat(outcome.exitCode()).as("%s: %s", arguments, outcome).isEqualTo(exitCode);
        return outcome.output();
    }

    private Outcome grape(String arguments) throws IOException {
        String launcher = Repository.root().resolve("bin/grape").toString();
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "\"$0\" " + arguments, launcher)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("GRAPE_CLASSPATH", System.getProperty("java.class.path"));
        environment.put("GRAPE_WARM_UP_MAX_S", "0");
        environment.put("GRAPE_WORK_DIR", directory.toString());
        environment.put("GRAPE_AOT_CACHE", directory.resolve("cache").toString());
        Process process = builder.start();
        String output = process.inputReader().readAllAsString();
        assertThat(output).as(arguments).doesNotContainPattern(JVM_WARNING).doesNotContain("scalar kernels");
        return new Outcome(process.onExit().join().exitValue(), output);
    }

    private record Outcome(int exitCode, String output) {}
}
