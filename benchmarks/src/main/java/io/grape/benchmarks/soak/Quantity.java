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
enum Quantity {
    HEAP_MIB("heap after GC, MiB", 8),
    NATIVE_MIB("off-heap, MiB", 32),
    THREADS("threads", 2),
    FILES("open files", 8),
    MAPPINGS("mappings", 32),
    SESSIONS("sessions", 1),
    DISK_MIB("disk, MiB", 192);

    /** Minimum number of samples needed to evaluate a trend. */
    static final int LEAST_SAMPLES = 8;

    private static final double MOST_GROWTH = 0.10;

    private final String label;
    private final double allowance;

    Quantity(String label, double allowance) {
        this.label = label;
        this.allowance = allowance;
    }

    String label() {
        return label;
    }

    double of(Sample sample) {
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
    record Verdict(double before, double after, boolean isFlat) {}

    /** Evaluates one node's samples, which must be in time order. Requires at least {@link #LEAST_SAMPLES}. */
    Verdict judge(List<Sample> samples) {
        List<Sample> judged = samples.subList(samples.size() / 4, samples.size());
        int third = judged.size() / 3;
        double before = median(judged.subList(0, third));
        double after = median(judged.subList(judged.size() - third, judged.size()));
        return new Verdict(before, after, after <= before * (1 + MOST_GROWTH) + allowance);
    }

    private double median(List<Sample> some) {
        double[] sorted = some.stream().mapToDouble(this::of).sorted().toArray();
        return sorted.length % 2 == 1
                ? sorted[sorted.length / 2]
                : (sorted[sorted.length / 2 - 1] + sorted[sorted.length / 2]) / 2;
    }

    /** Returns a description of the growth limit for reports. */
    static String rule() {
        StringBuilder text = new StringBuilder(300);
        text.append(
                "after discarding the first quarter of the samples, the median of the last third may exceed" + " the median of the first third by at most 10% plus");
        for (Quantity each : values()) {
            text.append(String.format(Locale.ROOT, " %.0f (%s)", each.allowance, each.label));
        }
        return text.toString();
    }
}
