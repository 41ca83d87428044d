package io.grape.benchmarks.vectors.driver;

import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The parsed command-line arguments of a driver. */
record Job(
        String mode,
        Path baseFile,
        Path queryFile,
        int rows,
        int queries,
        int dimension,
        Metric metric,
        Path directory,
        int threads) {
    static Job parse(List<String> arguments) {
        return new Job(
                arguments.get(0),
                Path.of(arguments.get(1)),
                Path.of(arguments.get(2)),
                Integer.parseInt(arguments.get(3)),
                Integer.parseInt(arguments.get(4)),
                Integer.parseInt(arguments.get(5)),
                Metric.valueOf(arguments.get(6).toUpperCase(Locale.ROOT)),
                Path.of(arguments.get(7)),
                Integer.parseInt(arguments.get(8)));
    }
}
