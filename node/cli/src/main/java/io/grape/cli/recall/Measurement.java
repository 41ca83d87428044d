package io.grape.cli.recall;

import io.grape.model.json.Trees;
import java.util.Arrays;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/**
 * Recall and latency of one search setting.
 *
 * @param ef requested candidate list size; 0 for exact search and for the collection's default
 * @param recall mean over the queries
 * @param margin two standard errors of that mean
 * @param exact whether the server answered every query with an exact search
 */
record Measurement(int ef, double recall, double margin, double p50Ms, double p99Ms, boolean exact) {
    static Measurement of(int ef, double[] recalls, long[] latenciesNs, boolean exact) {
        int count = recalls.length;
        double mean = Arrays.stream(recalls).sum() / count;
        double variance = Arrays.stream(recalls)
                        .map(recall -> (recall - mean) * (recall - mean))
                        .sum()
                / Math.max(1, count - 1);
        long[] sortedNs = Arrays.stream(latenciesNs).sorted().toArray();
        return new Measurement(
                ef,
                mean,
                2 * Math.sqrt(variance / count),
                percentileMs(sortedNs, 50),
                percentileMs(sortedNs, 99),
                exact);
    }

    /** Allows for the sampling error, so that a lucky sample does not lead to too small an ef. */
    boolean reaches(double target) {
        return recall - margin >= target;
    }

    ObjectNode json() {
        return (ef == 0 ? Trees.object() : Trees.object().put("ef", ef))
                .put("recall", recall)
                .put("margin", margin)
                .put("p50Ms", p50Ms)
                .put("p99Ms", p99Ms)
                .put("exact", exact);
    }

    String line(String label) {
        return String.format(Locale.ROOT, "%8s  %6.4f  %6.4f  %8.2f  %8.2f", label, recall, margin, p50Ms, p99Ms);
    }

    private static double percentileMs(long[] sortedNs, int percent) {
        return sortedNs[Math.ceilDiv(sortedNs.length * percent, 100) - 1] / 1e6;
    }
}
