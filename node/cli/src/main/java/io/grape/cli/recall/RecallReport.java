package io.grape.cli.recall;

import io.grape.model.json.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The measurements of a {@link RecallMeter} and the ef that they suggest. The steps are in ascending order of ef. */
public record RecallReport(Setup setup, Measurement exact, Measurement current, List<Measurement> steps) {
    private static final double MAX_UNINDEXED_FRACTION = 0.05;

    /** The conditions of the measurements; {@code sampled} means that the queries are synthetic. */
    record Setup(String collection, long points, long unindexed, int queries, boolean sampled, int k, double target) {}

    /** Returns whether enough vectors are in the graph for a measurement to stay valid once indexing ends. */
    public static boolean isIndexed(long points, long unindexedVectors) {
        return unindexedVectors <= MAX_UNINDEXED_FRACTION * points;
    }

    /** Returns whether any measured ef reaches the target recall. */
    public boolean reachesTarget() {
        return steps.stream().anyMatch(step -> step.reaches(setup.target()));
    }

    /** Formats the report as JSON. {@code command} returns the command line that makes an ef the default. */
    public ObjectNode json(IntFunction<String> command) {
        Integer ef = recommendedEf();
        return Trees.object()
                .put("collection", setup.collection())
                .put("points", setup.points())
                .put("unindexedVectors", setup.unindexed())
                .put("queries", setup.queries())
                .put("sampled", setup.sampled())
                .put("k", setup.k())
                .put("target", setup.target())
                .set("exact", exact.json())
                .set("default", current.json())
                .set("results", Trees.array(steps, Measurement::json))
                .put("recommendedEf", ef)
                .put("command", ef == null ? null : command.apply(ef))
                .put("advice", advice());
    }

    /** Formats the report as text. {@code command} returns the command line that makes an ef the default. */
    public List<String> lines(IntFunction<String> command) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "Recall@%d of '%s' (%,d points) against exact search, over %,d queries",
                setup.k(),
                setup.collection(),
                setup.points(),
                setup.queries()));
        lines.add("");
        lines.add("      ef  recall     +/-    p50 ms    p99 ms");
        steps.forEach(step -> lines.add(step.line(Integer.toString(step.ef()))));
        lines.addAll(List.of(current.line("default"), exact.line("exact"), ""));
        if (setup.sampled()) {
            lines.add("The queries are blends of neighbouring points, since stored points are too easy to search for.");
            lines.add("Real queries can have lower recall; measure yours with --queries.");
        }
        if (exact.recall() < 1) {
            lines.add("The collection changed during the measurement, so the results are unreliable.");
        }
        lines.add(advice());
        Integer ef = recommendedEf();
        if (ef != null) {
            lines.add("  " + command.apply(ef));
        }
        return lines;
    }

    private boolean isAlwaysExact() {
        return steps.stream().allMatch(Measurement::exact);
    }

    private @Nullable Integer recommendedEf() {
        if (isAlwaysExact() || !isIndexed(setup.points(), setup.unindexed())) {
            return null;
        }
        return steps.stream()
                .filter(step -> step.reaches(setup.target()))
                .map(Measurement::ef)
                .findFirst()
                .orElse(null);
    }

    private String advice() {
        if (!isIndexed(setup.points(), setup.unindexed())) {
            return "No recommendation: " + setup.unindexed() + " vectors are not indexed yet. Measure again later.";
        }
        if (isAlwaysExact()) {
            return "No recommendation: the server answered every search exactly, as it does when few points match.";
        }
        return reachesTarget()
                ? "Recommended ef: " + recommendedEf() + ", the smallest measured that reaches recall " + setup.target()
                        + " after subtracting the sampling error."
                : "No measured ef reaches recall " + setup.target() + ". Use a larger ef or exact search.";
    }
}
