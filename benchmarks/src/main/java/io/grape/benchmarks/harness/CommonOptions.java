package io.grape.benchmarks.harness;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options of {@code grape bench} that every benchmark inherits. */
public abstract class CommonOptions {
    @Option(names = "--out", paramLabel = "DIR", scope = ScopeType.INHERIT, description = "Directory for JSON results.")
    private Path outputDirectory = Path.of("target/bench");

    @Option(
            names = "--svg",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Directory for SVG charts (default: same as --out).")
    private @Nullable Path chartDirectory;

    @Option(
            names = "--quick",
            scope = ScopeType.INHERIT,
            description = "Run a short smoke test. The results are not representative.")
    private boolean quick;

    /** Returns the directory for JSON results. */
    public Path outputDirectory() {
        return outputDirectory;
    }

    /** Returns the directory for charts. */
    public Path chartDirectory() {
        return chartDirectory == null ? outputDirectory : chartDirectory;
    }

    /** Returns whether this run is a smoke test. */
    public boolean isQuick() {
        return quick;
    }
}
