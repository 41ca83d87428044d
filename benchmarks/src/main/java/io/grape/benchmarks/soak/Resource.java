package io.grape.benchmarks.soak;

import java.util.List;
import java.util.Locale;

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

    double usage(ResourceSample sample) {
        return switch (this) {
            case HEAP_MIB -> sample.heapMib();
            case NATIVE_MIB -> sample.nativeMib();
            case THREADS -> sample.threads();
            case FILES -> sample.files();
            case MAPPINGS -> sample.mappings();
            case SESSIONS -> sample.sessions();
            case DISK_MIB -> sample.diskMib();
        };
    }

    /** The two medians that are compared, and whether the growth is within the limit. */
    record Trend(double earlyMedian, double lateMedian, boolean isStable) {}

    /** Evaluates one node's samples, which must be in time order. Requires at least {@link #MIN_SAMPLES}. */
    Trend evaluate(List<ResourceSample> samples) {
        List<ResourceSample> steadyState = samples.subList(samples.size() / 4, samples.size());
        int third = steadyState.size() / 3;
        double earlyMedian = median(steadyState.subList(0, third));
        double lateMedian = median(steadyState.subList(steadyState.size() - third, steadyState.size()));
        return new Trend(earlyMedian, lateMedian, lateMedian <= earlyMedian * (1 + MAX_GROWTH) + allowance);
    }

    private double median(List<ResourceSample> samples) {
        double[] sorted = samples.stream().mapToDouble(this::usage).sorted().toArray();
        return sorted.length % 2 == 1
                ? sorted[sorted.length / 2]
                : (sorted[sorted.length / 2 - 1] + sorted[sorted.length / 2]) / 2;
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
