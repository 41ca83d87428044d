package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.chaos.network.NamespaceLauncher;
import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code grape chaos} with the faults that {@link ChaosScenario} excludes or may not reach. */
@Tag("slow")
class ChaosCommandScenario {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"figure-8, figure 8", "membership, node 4"})
    void survivesOneFault(String fault, String description) throws IOException {
        List<String> grape = JavaCommand.of(GrapeCli.class.getName(), FaultyCluster.FAST_START_JVM_OPTIONS);

        assertThat(chaos(grape, "--minutes=0.01", "--faults=" + fault, "--shared-disk"))
                .contains(description);
    }

    @Test
    void survivesLongNetworkFaults() throws IOException {
        List<String> grape = List.of(NamespaceLauncher.command(GrapeCli.class));

        assertThat(chaos(grape, "--minutes=1.5", "--faults=figure-8,membership,partition,firewall,no-route,bad-link"))
                .contains("one namespace per node");
    }

    private String chaos(List<String> grape, String... options) throws IOException {
        List<String> command = new ArrayList<>(grape);
        command.addAll(List.of("chaos", "--seed=1", "--dir=" + directory));
        command.addAll(List.of(options));
        String output = Subprocess.run(Duration.ofMinutes(15), command.toArray(String[]::new));
        assertThat(output).contains("LINEARIZABLE", "1 runs, 0 with violations");
        return output;
    }
}
