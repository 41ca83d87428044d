package io.grape.benchmarks.report.compare;

import io.grape.benchmarks.report.Report.Direction;
import io.grape.benchmarks.report.compare.ResultFile.Measurement;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares two result files of the same benchmark.
 *
 * <p>For each measurement in both files, reports the ratio of new to old and the range of that ratio over all pairs
 * of rounds. A difference is significant only if the ranges of the two runs do not overlap. Immutable.
 */
public final class Comparison {
    private final String title;
    private final List<Line> lines;

    /**
     * One measurement compared across both runs.
     *
     * @param name row and column name
     * @param before median of the old run
     * @param after median of the new run
     * @param minRatio minimum ratio of a new round to an old round, or NaN if either run has only one round
     * @param maxRatio maximum such ratio, or NaN if either run has only one round
     * @param better direction of improvement
     */
    record Line(String name, double before, double after, double minRatio, double maxRatio, Direction better) {
        double ratio() {
            return safeRatio(after, before);
        }

        boolean isNoiseKnown() {
            return !Double.isNaN(minRatio);
        }

        boolean isSignificant() {
            return minRatio > 1 || maxRatio < 1;
        }

        /**
         * Returns the factor by which the new run is worse: below 1 for an improvement, and 1 for an informational
         * column.
         */
        double regressionFactor() {
            return switch (better) {
                case LOWER -> ratio();
                case HIGHER -> 1 / ratio();
                case NEITHER -> 1;
            };
        }

        String verdict() {
            if (!isNoiseKnown()) {
                return "single round: noise unknown";
            }
            if (!isSignificant()) {
                return "within the noise";
            }
            if (better == Direction.NEITHER) {
                return "differs";
            }
            return regressionFactor() > 1 ? "WORSE" : "better";
        }
    }

    private Comparison(String title, List<Line> lines) {
        this.title = title;
        this.lines = lines;
    }

    /**
     * Reads and compares two result files.
     *
     * @throws IOException if a file is unreadable or malformed, or the files share no measurements
     */
    public static Comparison of(Path before, Path after) throws IOException {
        ResultFile baseline = ResultFile.read(before);
        ResultFile current = ResultFile.read(after);
        List<Line> lines = new ArrayList<>();
        current.measurements().forEach((row, columns) -> {
            Map<String, Measurement> baselineColumns = baseline.measurements().getOrDefault(row, Map.of());
            columns.forEach((column, value) -> {
                Measurement baselineValue = baselineColumns.get(column);
                if (baselineValue != null && (baselineValue.median() != 0 || value.median() != 0)) {
                    lines.add(line(row + ", " + column, baselineValue, value));
                }
            });
        });
        if (lines.isEmpty()) {
            throw new IOException(before + " and " + after + " have no measurements in common");
        }
        return new Comparison(current.title(), lines);
    }

    private static Line line(String name, Measurement before, Measurement after) {
        boolean noiseKnown = before.rounds() > 1 && after.rounds() > 1;
        return new Line(
                name,
                before.median(),
                after.median(),
                noiseKnown ? safeRatio(after.min(), before.max()) : Double.NaN,
                noiseKnown ? safeRatio(after.max(), before.min()) : Double.NaN,
                after.better());
    }

    /** Divides, treating 0/0 as 1. Any increase from zero, such as newly failing requests, gives infinity. */
    private static double safeRatio(double after, double before) {
        return after == before ? 1 : after / before;
    }

    /** Prints a Markdown table with one row per measurement. */
    public void print(PrintWriter out) {
        out.println("## " + title);
        out.println();
        out.println("| | old | new | new / old | range across rounds | |");
        out.println("|---|---:|---:|---:|---:|---|");
        for (Line line : lines) {
            out.printf(
                    Locale.ROOT,
                    "| %s | %,.2f | %,.2f | %.2f | %s | %s |%n",
                    line.name(),
                    line.before(),
                    line.after(),
                    line.ratio(),
                    line.isNoiseKnown()
                            ? String.format(Locale.ROOT, "%.2f-%.2f", line.minRatio(), line.maxRatio())
                            : "-",
                    line.verdict());
        }
        out.println();
        out.flush();
    }

    /**
     * Returns the number of measurements that regressed by more than a factor, ignoring differences known to be
     * within the noise.
     *
     * @param factor threshold greater than 1, such as 1.2
     */
    public int countRegressions(double factor) {
        return (int) lines.stream()
                .filter(line -> (line.isSignificant() || !line.isNoiseKnown()) && line.regressionFactor() > factor)
                .count();
    }
}
