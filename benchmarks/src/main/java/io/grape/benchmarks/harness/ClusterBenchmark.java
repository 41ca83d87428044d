package io.grape.benchmarks.harness;

import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Option;

/** A benchmark that starts servers. Their data and logs are kept only if it throws an exception. */
public abstract class ClusterBenchmark extends BenchmarkCommand {
    @Option(names = "--dir", paramLabel = "DIR", description = "Directory for temporary data, on the disk under test.")
    private Path directory = Path.of("target/bench");

    private Map<String, String> machine;

    @Override
    protected final void run() throws IOException {
        Path home = Directories.recreate(directory.toAbsolutePath().resolve(spec.name() + "-run"));
        machine = MachineInfo.describe(home);
        measure(home);
        Directories.deleteRecursively(home);
    }

    /** Measures and publishes the results, using an empty subdirectory of {@code --dir}. */
    protected abstract void measure(Path home) throws IOException;

    /** Also adds the description of the machine to the report. */
    @Override
    protected final void publish(Report report, String name) throws IOException {
        super.publish(report.metadata(machine), name);
    }
}
