package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrapeCliTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void helpListsCommandsAndExitCodes() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("serve", "demo", "status", "collections", "search", "get", "journal")
                .contains("Exit codes:", "69", "70", "74", "78");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serve",
                "demo",
                "status",
                "collections",
                "search",
                "get",
                "journal",
                "journal inspect",
                "journal verify"
            })
    void commandPrintsHelpAndRejectsUnknownOption(String command) {
        assertThat(run((command + " --help").split(" "))).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Usage: grape " + command);

        assertThat(run((command + " --no-such-option").split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).containsAnyOf("--no-such-option", "Usage: grape " + command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " search", " collection", " collection create", " backup restore", " help"})
    void helpCommandPrintsTheSameAsTheOption(String command) {
        assertThat(run((command + " --help").strip().split(" "))).isEqualTo(ExitCode.OK);
        String help = out.toString();

        assertThat(run(("help" + command).split(" "))).isEqualTo(ExitCode.OK);
        assertThat(out).hasToString(help + help);
    }

    @Test
    void helpForAnUnknownCommandListsTheKnownOnes() {
        assertThat(run("help", "backup", "make")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("'grape backup' has no subcommand 'make'", "restore");
    }

    @Test
    void serveFastPathReportsSameErrorAsParsedPath() throws IOException {
        Path file = Files.writeString(directory.resolve("grape.yaml"), "nodes: {}\n");
        assertThat(run("serve", "--config", file.toString())).isEqualTo(ExitCode.CONFIGURATION);
        String fastPathError = err.toString();
        assertThat(fastPathError).startsWith("grape: INVALID_CONFIGURATION: ").contains("nodes");
        assertThat(run("serve", "--config=" + file)).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err).hasToString(fastPathError + fastPathError);
    }

    @Test
    void printsBuildVersion() {
        assertThat(run("--version")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).matches("grape \\d+\\.\\d+\\.\\d+\\S* \\(Java .*\\)\\R");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "xyzzy",
                "search",
                "search --collection x",
                "search --collection x --id 1 --vector 1,2",
                "search --collection x --id 1 --consistency sometimes",
                "get --collection x",
                "search --collection x --id=",
                "demo --nodes three",
                "status --timeout soon"
            })
    void invalidArgumentsPrintUsage(String line) {
        assertThat(run(line.isEmpty() ? new String[0] : line.split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("Usage: grape");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ingest f -c x --create --metric l2                  | expected dot, cosine, euclidean or manhattan, but got 'l2'; use euclidean
            ingest f -c x --create --metric null_val            | expected dot, cosine, euclidean or manhattan
            collection create -c x --dimension 2 --metric ip       | but got 'ip'; use dot
            ingest f -c a/b --create                            | invalid collection name 'a/b'
            ingest f -c x --id-column a --first-id 5            | --first-id has no effect with --id-column
            ingest f -c x --stall-timeout 0                     | --stall-timeout must be greater than 0, but is 0
            search -c x --id 1 --exact --ef 9                   | --ef has no effect with --exact
            search -c x --id 1 --min-score NaN                  | --min-score has no effect when it is NaN
            collection scroll -c x --limit -1                      | --limit must be greater than 0, but is -1
            collection changes -c x --from 0                       | --from must be greater than 0, but is 0
            collection list --timeout 0                         | --timeout must be greater than 0, but is 0
            node drain 1 --no-wait --wait 5                     | --wait has no effect with --no-wait
            node drain 1 --cancel --wait 5                      | --wait has no effect with --cancel
            node replace 1 2 --wait -1                          | --wait must be at least 0, but is -1
            top --interval 0                                    | --interval must be greater than 0, but is 0
            top --iterations -1                                 | --iterations must be at least 0, but is -1
            top --iterations 1 --interval 5                     | --interval has no effect with --iterations 1
            serve --print-config --unsafe-bootstrap-with-quorum | has no effect with --print-config
            """)
    void rejectsOptionThatCannotTakeEffect(String line, String message) {
        assertThat(run(line.split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains(message).doesNotContain("SBE_UNKNOWN", "NULL_VAL");
    }

    @Test
    void completionOffersOnlyRealMetrics() {
        assertThat(run("completion")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("euclidean").doesNotContain("SBE_UNKNOWN", "NULL_VAL");
    }

    @Test
    void rejectsUnknownSyncPolicyBeforeStartingNodes() {
        assertThat(run("cluster", "start", "--sync", "often", "--directory", directory.toString()))
                .isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("force, async or none", "'often'");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void ingestReportsUnreadableFileWithReason() {
        Path missing = directory.resolve("missing.csv");
        assertThat(run("ingest", missing.toString(), "--collection", "x")).isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("IO_FAILURE: " + missing + ": no such file or directory");
        assertThat(run("ingest", directory.toString(), "--collection", "x")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains(directory + ": there are no rows");
    }

    @Test
    void reportsInvalidConfiguration() {
        assertThat(run("demo", "--nodes", "0", "--no-prompt")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("INVALID_CONFIGURATION", "nodes");
        assertThat(run("status", "--endpoints", "nowhere")).isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("'nowhere' is not host:port");
    }

    @ParameterizedTest
    @CsvSource({
        "OK, 0",
        "UNKNOWN_COLLECTION, 3",
        "INVALID_K, 3",
        "TIMED_OUT, 69",
        "NOT_LEADER, 69",
        "INTERNAL, 70",
        "PORT_IN_USE, 74",
        "DATA_CORRUPT, 74",
        "DATA_OWNED_BY_OTHER_NODE, 78",
        "INVALID_CONFIGURATION, 78"
    })
    void mapsErrorCodesToExitCodes(ErrorCode code, int exitCode) {
        assertThat(ExitCode.of(code)).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void onlyOkMapsToZero(ErrorCode code) {
        assertThat(ExitCode.of(code) == ExitCode.OK).isEqualTo(code == ErrorCode.OK);
    }

    private int run(String... arguments) {
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
