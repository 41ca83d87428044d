package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Scrape;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tracks the data transferred between nodes from one poll to the next, handling counter resets caused by restarts.
 * Anything that a killed process counted after the last poll is missed.
 */
final class TransferMonitor {
    private static final int SIGNIFICANT_DIGITS = 3;

    private final BenchCluster cluster;
    private final Map<String, Double> lastCounters = new HashMap<>();
    private final Map<Seal, Long> lastSealedNs = new HashMap<>();

    TransferMonitor(BenchCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Transfers since the previous poll.
     *
     * @param bytes bytes of received snapshots and migrated shards
     * @param sealedNs time that each shard was sealed against writes; the maximum if several leaders report one
     */
    record TransferStats(double bytes, Histogram sealedNs) {
        /** Returns a percentile of the seal durations in milliseconds, or NaN if no shard was sealed. */
        double sealedMillis(double percentile) {
            return sealedNs.getTotalCount() == 0 ? Double.NaN : sealedNs.getValueAtPercentile(percentile) / 1e6;
        }
    }

    private record Seal(int node, int shard) {}

    private record NodeSample(Scrape metrics, String migrations) {}

    /** Scrapes all running nodes and returns the transfers since the previous call. */
    TransferStats poll() {
        double bytes = 0;
        Map<Integer, Long> longestNs = new HashMap<>();
        for (int node = 1; node <= cluster.processes().size(); node++) {
            NodeSample sample = cluster.processes().isRunning(node) ? scrapeNode(node) : null;
            if (sample != null) {
                bytes += counterDelta(node, sample.metrics(), "grape_snapshot_received_bytes_total")
                        + counterDelta(node, sample.metrics(), "grape_migration_sent_bytes_total");
                addNewSeals(node, sample.migrations(), longestNs);
            }
        }
        Histogram sealedNs = new Histogram(SIGNIFICANT_DIGITS);
        longestNs.values().forEach(sealedNs::recordValue);
        return new TransferStats(bytes, sealedNs);
    }

    /** Returns null if the node does not respond, for example during startup. The next poll picks up its counters. */
    private @Nullable NodeSample scrapeNode(int node) {
        try {
            return new NodeSample(cluster.scrape(node), cluster.fetch(node, "/migrations"));
        } catch (UncheckedIOException ex) {
            return null;
        }
    }

    /**
     * The endpoint reports each shard's latest seal duration in nanoseconds, or 0. A changed value indicates a new
     * seal.
     */
    private void addNewSeals(int node, String migrations, Map<Integer, Long> longestNs) {
        for (JsonNode migration : JsonMapper.shared().readTree(migrations).findParents("sealedNs")) {
            int shard = migration.required("shard").intValue();
            Long durationNs = migration.required("sealedNs").longValue();
            if (durationNs > 0 && !durationNs.equals(lastSealedNs.put(new Seal(node, shard), durationNs))) {
                longestNs.merge(shard, durationNs, Math::max);
            }
        }
    }

    private double counterDelta(int node, Scrape scrape, String metric) {
        double current = scrape.sum(metric);
        Double previous = lastCounters.put(node + metric, current);
        return previous == null || current < previous ? current : current - previous;
    }
}
