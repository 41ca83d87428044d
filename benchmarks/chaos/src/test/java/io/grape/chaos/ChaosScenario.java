package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.journal.JournalBackEnd;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short {@code ./grape chaos} run with three nodes and 12 seconds of faults, followed by disk damage. */
class ChaosScenario {
    private static final long SEED = 2;

    /** Excludes long outages, any one of which would use up the whole run. */
    private static final List<String> FAULTS = Arrays.stream(FaultEvent.Kind.values())
            .filter(kind -> !kind.breaksStreams())
            .map(Enum::name)
            .toList();

    @Test
    @Tag("extended")
    void acknowledgedWritesSurviveAndHistoryIsLinearizable(@TempDir Path directory) throws IOException {
        // Each bit flip waits for its repair, so this run, which CI includes, has only one kind.
        run(
                0,
                Threading.MIXED,
                JournalBackEnd.WRITE,
                FAULTS.stream()
                        .filter(name -> !name.matches("(STORE|MANIFEST)_BIT_FLIP"))
                        .toList(),
                directory);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"SHARED, MAPPED", "DEDICATED, WRITE"})
    void holdsWithEveryNodeInTheSameMode(Threading threading, JournalBackEnd journal, @TempDir Path directory)
            throws IOException {
        run(0, threading, journal, FAULTS, directory);
    }

    @Test
    @Tag("slow")
    void holdsWhileFullCopiesArePartitionedAndMerged(@TempDir Path directory) throws IOException {
        run(
                FaultyCluster.FULL_COPIES,
                Threading.MIXED,
                JournalBackEnd.WRITE,
                List.of("membership", "migration", "wipe"),
                directory);
    }

    private static void run(
            int groups, Threading threading, JournalBackEnd journal, List<String> faults, Path directory)
            throws IOException {
        StringWriter output = new StringWriter();

        ChaosRun.Settings settings = new ChaosRun.Settings(
                SEED,
                3,
                groups,
                Duration.ofSeconds(12),
                directory,
                DiskMode.detect(directory, output::write),
                null,
                faults,
                threading,
                journal);

        ChaosResult result = ChaosRun.run(settings, new PrintWriter(output));

        assertThat(result.violations())
                .as("rerun with: GRAPE_NETWORK=loopback %s%n%s", settings.command(), output)
                .isEmpty();
        assertThat(result.faults()).anyMatch(fault -> fault.contains("wiped"));
        assertThat(result.responses()).isPositive();
    }
}
