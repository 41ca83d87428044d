package io.grape.benchmarks.soak;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A resource that the soak test checks for leaks.
 *
 * <p>The first quarter of the samples is discarded, because caches and pools are still filling. In the remainder, the
 * median of the last third may exceed the median of the first third by at most 10% plus a fixed allowance. The
 * allowance covers the resource's granularity, such as a segment or a per-connection thread.
 */
enum Resource {
    HEAP_MIB("heap after GC, MiB", 8),
    NATIVE_MIB("off-heap, MiB", 32),
    THREADS("threads", 2),
    FILES("open files", 8),
    MAPPINGS("mappings", 32),
    SESSIONS("sessions", 1),
    DISK_MIB("disk, MiB", 192);

    /** Minimum number of samples needed to evaluate a trend. */
    static final int MIN_SAMPLES = 8;

    private static final double MAX_GROWTH = 0.10;

    private final String label;
    private final double allowance;

    Resource(String label, double allowance) {
        this.label = label;
        this.allowance = allowance;
    }

    String label() {
        return label;
    }

    /** Reads a node's current usage. Its heap must be pre-touched, with a fixed size of {@code heapMib}. */
    double sample(BenchCluster cluster, int node, int heapMib) throws IOException {
        long pid = cluster.processes().pid(node);
        return switch (this) {
            case HEAP_MIB -> cluster.collectGarbage(node) / ProcStat.MIB;
            case NATIVE_MIB -> ProcStat.field(ProcStat.read(pid, "status"), "RssAnon") / 1024.0 - heapMib;
            case THREADS -> ProcStat.field(ProcStat.read(pid, "status"), "Threads");
            case FILES -> new File("/proc/" + pid + "/fd").list().length;
            case MAPPINGS -> ProcStat.read(pid, "maps").lines().count();
            case SESSIONS -> cluster.scrape(node).sum("grape_sessions");
            case DISK_MIB -> sizeBytes(cluster.processes().dataDirectory(node).toFile()) / ProcStat.MIB;
        };
    }

    /** Returns the size of a file or directory tree. Unlike {@code Files.walk}, it tolerates concurrent deletions. */
    private static long sizeBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Resource::sizeBytes).sum();
    }

    /** The two medians that are compared, and whether the growth is within the limit. */
    record Trend(double earlyMedian, double lateMedian, boolean isStable) {}

    /** Evaluates one node's samples, which must be in time order. Requires at least {@link #MIN_SAMPLES}. */
    Trend evaluate(List<Double> samples) {
        List<Double> steadyState = samples.subList(samples.size() / 4, samples.size());
        int third = steadyState.size() / 3;
        double earlyMedian = median(steadyState.subList(0, third));
        double lateMedian = median(steadyState.subList(steadyState.size() - third, steadyState.size()));
        return new Trend(earlyMedian, lateMedian, lateMedian <= earlyMedian * (1 + MAX_GROWTH) + allowance);
    }

    private static double median(List<Double> samples) {
        return Report.median(samples.stream().mapToDouble(Double::doubleValue).toArray());
    }

    /** Returns a description of the growth limit for reports. */
    static String describeRule() {
        StringBuilder text = new StringBuilder(300);
        text.append("after discarding the first quarter of the samples, the median of the last third may exceed"
                + " the median of the first third by at most 10% plus");
        for (Resource resource : values()) {
            text.append(String.format(Locale.ROOT, " %.0f (%s)", resource.allowance, resource.label));
        }
        return text.toString();
    }
}
