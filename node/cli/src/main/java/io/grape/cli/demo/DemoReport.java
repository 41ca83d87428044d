package io.grape.cli.demo;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Measurements from a demo run, printed as the final summary. */
record DemoReport(
        int nodes,
        String syncPolicy,
        WordLoader.Result ingest,
        int dimension,
        Histogram linearizable,
        Histogram local,
        FailoverStep.Result failover) {
    void print(DemoOutput out) {
        out.line("nodes                 %d local processes", nodes);
        out.line("sync policy           %s: %s", syncPolicy, describeSyncPolicy(syncPolicy));
        out.line(
                "ingestion             %,.0f points/s (%,d points, %d dimensions, %,d ms)",
                ingest.pointsPerSecond(),
                ingest.acknowledged().cardinality(),
                dimension,
                TimeUnit.NANOSECONDS.toMillis(ingest.elapsedNs()));
        out.line("search, linearizable  %s", percentiles(linearizable));
        out.line("search, local         %s", percentiles(local));
        out.line(
                "failover              %d ms longest write gap (%,d acknowledged, %,d with unknown outcome)",
                TimeUnit.NANOSECONDS.toMillis(failover.gapNs()),
                failover.acknowledged().cardinality(),
                failover.unknown());
    }

    private static String percentiles(Histogram histogram) {
        return String.format(
                Locale.ROOT,
                "p50 %.2f ms, p99 %.2f ms (%,d sequential searches)",
                histogram.getValueAtPercentile(50) / 1e6,
                histogram.getValueAtPercentile(99) / 1e6,
                histogram.getTotalCount());
    }

    private static String describeSyncPolicy(String policy) {
        return switch (policy) {
            case "force" -> "writes are acknowledged after fsync on a majority of replicas";
            case "async" -> "writes are acknowledged before fsync; a power failure can lose the most recent ones";
            case "none" -> "no fsync; writes stay in the page cache until the OS flushes them";
            default -> "unrecognized policy";
        };
    }
}
