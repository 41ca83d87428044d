package io.grape.benchmarks.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.chaos.nodes.Disks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short {@code ./grape chaos} run with three nodes and 12 seconds of faults. */
class ChaosScenario {
    private static final long SEED = 2;

    /** Excludes long outages, any one of which would use up the whole run. */
    private static final List<String> FAULTS = Arrays.stream(Episode.Kind.values())
            .filter(kind -> !kind.breaksStreams())
            .map(Enum::name)
            .toList();

    @Test
    void nothingAcknowledgedIsLostAndEveryHistoryIsLinearizable(@TempDir Path directory) throws IOException {
        StringWriter told = new StringWriter();

        ChaosRun.Settings settings = new ChaosRun.Settings(
                SEED, 3, 0, Duration.ofSeconds(12), directory, Disks.bestIn(directory, told::write), null, FAULTS);

        ChaosResult result = ChaosRun.run(settings, new PrintWriter(told));

        assertThat(result.violations())
                .as("rerun with: GRAPE_NETWORK=loopback %s%n%s", settings.command(), told)
                .isEmpty();
        assertThat(result.did()).isNotEmpty();
        assertThat(result.answered()).isPositive();
    }
}
