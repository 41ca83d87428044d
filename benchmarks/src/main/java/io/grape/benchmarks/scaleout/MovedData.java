package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.Scrape;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * What the nodes have counted of data that moved, from one look to the next, over processes that end and begin again at zero. Looked at before a
 * process is killed, it misses nothing but what that one counted since.
 */
final class MovedData {
    private static final int DIGITS = 3;

    private final BenchCluster cluster;
    private final Map<String, Double> last = new HashMap<>();
    private final Map<Seal, Long> lastSealedNs = new HashMap<>();

    MovedData(BenchCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * What moved.
     *
     * @param bytes    of snapshots that arrived and of shards that were handed over
     * @param sealedNs for each shard that was sealed, for how long by the leader that saw it longest
     */
    record Moved(double bytes, Histogram sealedNs) {
        /** Returns a percentile of those times, milliseconds; NaN if no shard was sealed. */
        double sealedMillis(double percentile) {
            return sealedNs.getTotalCount() == 0 ? Double.NaN : sealedNs.getValueAtPercentile(percentile) / 1e6;
        }
    }

    private record Seal(int node, int shard) {}

    private record Pages(Scrape metrics, String migrations) {}

    /** Looks at every node that runs, and returns what is new. */
    Moved look() {
        double bytes = 0;
        Map<Integer, Long> longestNs = new HashMap<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Pages pages = cluster.processes().isRunning(node) ? ask(node) : null;
            if (pages != null) {
                bytes += grown(node, pages.metrics(), "grape_snapshot_received_bytes_total")
                        + grown(node, pages.metrics(), "grape_migration_sent_bytes_total");
                addNewSeals(node, pages.migrations(), longestNs);
            }
        }
        Histogram sealedNs = new Histogram(DIGITS);
        longestNs.values().forEach(sealedNs::recordValue);
        return new Moved(bytes, sealedNs);
    }

    /** A process that has just been started may not answer yet: what it counts is in the next look. */
    private @Nullable Pages ask(int node) {
        try {
            return new Pages(
                    cluster.scrape(node), Scrape.page(cluster.processes().endpoint(node), "/migrations"));
        } catch (IOException starting) {
            return null;
        }
    }

    /** The page has the last seal of each shard, or 0; no two are equal to the nanosecond. */
    private void addNewSeals(int node, String migrations, Map<Integer, Long> longestNs) {
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), migrations)) {
            int shard = 0;
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String name = token.isNumeric() ? json.currentName() : "";
                if (name.equals("shard")) {
                    shard = json.getIntValue();
                } else if (name.equals("sealedNs") && json.getLongValue() > 0) {
                    Long ns = json.getLongValue();
                    if (!ns.equals(lastSealedNs.put(new Seal(node, shard), ns))) {
                        longestNs.merge(shard, ns, Math::max);
                    }
                }
            }
        }
    }

    private double grown(int node, Scrape scrape, String metric) {
        double now = scrape.sum(metric);
        Double before = last.put(node + metric, now);
        return before == null || now < before ? now : now - before;
    }
}
