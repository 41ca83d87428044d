package io.grape.benchmarks.visibility;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.vectors.data.LatentVectors;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * Offers points at one rate. Some of them are probes, for which a thread searches from the moment that they are added until it finds
 * them, whether or not they have been acknowledged. All times count from when a request was due. An instance runs once.
 */
final class Trial {
    static final int PROBES_PER_SECOND = 200;
    static final double PROBE_PAUSE_SECONDS = 0.002;

    /** Waking up for each point would take CPU time from the servers. This delay is part of the measured times. */
    private static final long PACE_NS = 250_000;

    private static final int MAX_PROBES_PER_SEARCH = 256;
    private static final LatentVectors VECTORS = new LatentVectors(StreamTarget.DIMENSION);

    private final StreamTarget target;
    private final NavigableMap<Long, Long> dueNsOfUnseen = new ConcurrentSkipListMap<>();

    record Result(Outcome commits, Histogram untilVisibleNs, Outcome searches) {
        double visibleMs(double percentile) {
            return untilVisibleNs.getValueAtPercentile(percentile) / 1e6;
        }
    }

    Trial(StreamTarget target) {
        this.target = target;
    }

    /** Returns the points per second when a window of them is always waiting for acknowledgement, while searches run. */
    double peak(int window, double seconds, int searchRate) {
        try (BackgroundTask<Outcome> _ = searches(searchRate)) {
            return Load.closed(window, id -> target.add(id, vector(id)))
                    .polling(() -> LockSupport.parkNanos(PACE_NS))
                    .run(seconds)
                    .requireSuccess()
                    .responsesPerSecond();
        }
    }

    Result run(int rate, double seconds, int searchRate) {
        int interval = Math.max(1, rate / PROBES_PER_SECOND);
        try (BackgroundTask<Outcome> searches = searches(searchRate);
                BackgroundTask<Histogram> probes = BackgroundTask.call("probes", this::watch)) {
            Outcome commits = Load.openTimed(rate, (id, dueNs) -> add(id, dueNs, id % interval == 0))
                    .polling(() -> LockSupport.parkNanos(PACE_NS))
                    .run(seconds)
                    .requireSuccess();
            return new Result(commits, probes.finish(), searches.finish());
        }
    }

    private CompletableFuture<?> add(long id, long dueNs, boolean isProbe) {
        CompletableFuture<?> committed = target.add(id, vector(id));
        if (isProbe) {
            dueNsOfUnseen.put(id, dueNs);
        }
        return committed;
    }

    private BackgroundTask<Outcome> searches(int rate) {
        return Load.open(rate, number -> target.search(vector(-1 - number))).start();
    }

    /** Continues after the stop until every probe is found, so that the slowest ones are not left out. */
    private Histogram watch(BooleanSupplier isStopped) {
        Histogram latencyNs = new Histogram(3);
        float[] query = vector(-1);
        while (!isStopped.getAsBoolean() || !dueNsOfUnseen.isEmpty()) {
            List<Long> ids =
                    dueNsOfUnseen.keySet().stream().limit(MAX_PROBES_PER_SEARCH).toList();
            if (!ids.isEmpty()) {
                List<Long> found = target.searchAmong(ids, query);
                long nowNs = System.nanoTime();
                if (nowNs - dueNsOfUnseen.firstEntry().getValue() > BenchCluster.TIMEOUT.toNanos()) {
                    throw new IllegalStateException("point " + ids.getFirst() + " did not become visible");
                }
                found.forEach(id -> latencyNs.recordValue(nowNs - dueNsOfUnseen.remove(id)));
            }
            BenchCluster.pause(PROBE_PAUSE_SECONDS);
        }
        return latencyNs;
    }

    private static float[] vector(long row) {
        float[] vector = new float[StreamTarget.DIMENSION];
        VECTORS.read(row, vector);
        return vector;
    }
}
