package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Implements {@code grape bench vectors}: prepares a dataset, builds the indexes and measures searches. */
public final class VectorsBenchmark {
    private VectorsBenchmark() {}

    /** The phases to run. */
    public enum Phase {
        /** Rebuilds every index and measures the build. */
        BUILD,
        /** Searches the existing indexes. */
        SEARCH,
        /** Builds any missing indexes, then searches. */
        ALL
    }

    /**
     * Benchmark parameters.
     *
     * @param set dataset name
     * @param maxRows maximum number of rows to use
     * @param baselines engines to compare Grape with
     * @param home repository root, used to locate driver sources and downloaded data
     * @param workDir directory for prepared datasets and indexes
     */
    public record Plan(
            String set, int maxRows, List<String> baselines, Phase phase, Path home, Path workDir, boolean quick) {}

    /**
     * Runs the benchmark.
     *
     * @return the results, or empty if only the build phase was requested
     * @throws IOException if files are missing or a driver fails
     */
    public static Optional<VectorsResult> run(Plan plan, PrintWriter out) throws IOException {
        Files.createDirectories(plan.workDir());
        VectorSet set =
                VectorSets.prepare(plan.set(), plan.home().resolve("data/full"), plan.workDir(), plan.maxRows());
        List<IndexEngine> engines = new Drivers(plan.home(), plan.workDir(), out).find(plan.baselines());
        VectorsComparison comparison = new VectorsComparison(set, engines, out, plan.quick());
        if (plan.phase() != Phase.SEARCH) {
            comparison.build(plan.phase() == Phase.BUILD);
        }
        return plan.phase() == Phase.BUILD ? Optional.empty() : Optional.of(comparison.search());
    }
}
