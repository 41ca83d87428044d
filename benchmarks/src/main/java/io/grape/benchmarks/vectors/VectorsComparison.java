package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.driver.DriverMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds indexes and measures their search performance.
 *
 * <p>Engines are interleaved: each runs all queries at one {@code ef} before any moves on to the next, so background
 * noise affects them equally. The first round measures the whole curve, and the others only the values next to a target recall.
 * After an initial warm-up, every short measured pass is also preceded by an unmeasured one.
 * Otherwise, the first few queries would run on CPU caches filled by another engine and dominate the p99 latency.
 */
public final class VectorsComparison {
    private static final int[] EF_VALUES = {
        10, 12, 14, 17, 20, 24, 28, 34, 40, 56, 80, 112, 160, 224, 320, 448, 640, 900, 1280, 1800, 2560, 3600
    };
    private static final int[] TARGETS_IN_THOUSANDTHS = {900, 950, 990, 999};
    private static final int[] QUICK_EF_VALUES = {10, 20, 40, 80, 160, 320, 640};
    private static final int ROUNDS = 5;
    /** Warm-up time per engine. Also applies to native engines, for fairness. */
    private static final long WARM_UP_NS = 5_000_000_000L;

    private static final long QUICK_WARM_UP_NS = 500_000_000L;
    /** The sweep stops at the first {@code ef} that reaches this recall. */
    private static final double MAX_RECALL = 0.999;

    /** A longer pass warms the caches itself. */
    private static final long MAX_REPEATED_PASS_NS = 200_000_000L;

    private final VectorSet set;
    private final List<IndexEngine> engines;
    private final PrintWriter out;
    private final boolean quick;

    VectorsComparison(VectorSet set, List<IndexEngine> engines, PrintWriter out, boolean quick) {
        this.set = set;
        this.engines = engines;
        this.out = out;
        this.quick = quick;
    }

    /** Builds the indexes sequentially, keeping existing ones unless a rebuild is requested. */
    void build(boolean rebuild) throws IOException {
        for (IndexEngine engine : engines) {
            if (engine.calls() == IndexEngine.Calls.SINGLE && (rebuild || !IndexBuildStats.exists(engine, set))) {
                IndexBuildStats.deleteIndex(engine, set);
                double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
                DriverProcess.Timing timing = DriverProcess.build(engine, set);
                IndexBuildStats.write(engine, set, timing, load);
                out.printf(
                        "%s: %s built in %.1f s, CPU time %.1f s, load average %.1f%n",
                        set.name(), engine.label(), timing.wallNs() / 1e9, timing.cpuNs() / 1e9, load);
                out.flush();
            }
        }
    }

    /** Measures searches on every index that has been built. */
    VectorsResult search() throws IOException {
        int[] groundTruth = readGroundTruth();
        int rounds = quick ? 2 : ROUNDS;
        List<DriverProcess> drivers = new ArrayList<>();
        Map<IndexEngine, RecallCurve> curves = new LinkedHashMap<>();
        Map<IndexEngine, Double> resident = new LinkedHashMap<>();
        try {
            for (IndexEngine engine : engines) {
                if (IndexBuildStats.exists(engine, set)) {
                    drivers.add(DriverProcess.serve(engine, set));
                    curves.put(engine, new RecallCurve(engine.label(), efValues(engine)));
                    warmUp(drivers.getLast());
                }
            }
            for (int round = 0; round < rounds; round++) {
                for (int efIndex = 0; efIndex < EF_VALUES.length; efIndex++) {
                    for (DriverProcess driver : drivers) {
                        RecallCurve curve = curve(curves, driver);
                        if (round == 0
                                ? curve.needs(efIndex, MAX_RECALL)
                                : curve.brackets(efIndex, VectorsResult.TARGET_RECALLS)) {
                            DriverProcess.Pass pass = measure(driver, efValues(driver.engine())[efIndex]);
                            curve.add(efIndex, pass, recall(pass.resultIds(), groundTruth));
                        }
                    }
                }
                out.println(set.name() + ": round " + (round + 1) + " of " + rounds);
                out.flush();
            }
            for (DriverProcess driver : drivers) {
                resident.put(driver.engine(), driver.residentBytes());
            }
        } finally {
            drivers.forEach(DriverProcess::close);
        }
        Map<IndexEngine, IndexBuildStats> buildStats = new LinkedHashMap<>();
        for (IndexEngine engine : curves.keySet()) {
            if (engine.calls() != IndexEngine.Calls.BATCH) {
                buildStats.put(engine, IndexBuildStats.read(engine, set));
            }
        }
        return new VectorsResult(set, curves, buildStats, resident);
    }

    private static RecallCurve curve(Map<IndexEngine, RecallCurve> curves, DriverProcess driver) {
        RecallCurve curve = curves.get(driver.engine());
        if (curve == null) {
            throw new IllegalStateException("no curve for " + driver.engine().label());
        }
        return curve;
    }

    private int[] efValues(IndexEngine engine) {
        if (engine.calls() == IndexEngine.Calls.BY_TARGET) {
            return TARGETS_IN_THOUSANDTHS;
        }
        return quick ? QUICK_EF_VALUES : EF_VALUES;
    }

    /** Cycles through an engine's settings until the warm-up time has elapsed. */
    private void warmUp(DriverProcess driver) throws IOException {
        int[] efValues = efValues(driver.engine());
        long endNs = System.nanoTime() + (quick ? QUICK_WARM_UP_NS : WARM_UP_NS);
        for (int i = 0; System.nanoTime() - endNs < 0; i++) {
            driver.search(efValues[i % Math.ceilDiv(2 * efValues.length, 3)]);
        }
    }

    private static DriverProcess.Pass measure(DriverProcess driver, int ef) throws IOException {
        DriverProcess.Pass first = driver.search(ef);
        return first.timing().wallNs() > MAX_REPEATED_PASS_NS ? first : driver.search(ef);
    }

    private int[] readGroundTruth() throws IOException {
        int[] groundTruth = new int[set.queries() * VectorSet.GROUND_TRUTH_K];
        ByteBuffer.wrap(Files.readAllBytes(set.groundTruthFile()))
                .order(ByteOrder.LITTLE_ENDIAN)
                .asIntBuffer()
                .get(groundTruth);
        return groundTruth;
    }

    private static double recall(int[] resultIds, int[] groundTruth) {
        int hits = 0;
        for (int first = 0; first < groundTruth.length; first += VectorSet.GROUND_TRUTH_K) {
            for (int i = first; i < first + DriverMain.K; i++) {
                for (int j = first; j < first + VectorSet.GROUND_TRUTH_K; j++) {
                    hits += resultIds[i] == groundTruth[j] ? 1 : 0;
                }
            }
        }
        return hits / (double) groundTruth.length;
    }
}
