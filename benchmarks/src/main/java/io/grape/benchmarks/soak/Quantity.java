package io.grape.benchmarks.soak;

import java.util.List;
import java.util.Locale;

/**
 * What is judged, and the rule by which it counts as flat; it was written down before the first run.
 *
 * <p>The first quarter of the samples is left out: caches and pools fill then. Of the rest, the median of the last third must not be above
 * the median of the first third by more than a tenth and an allowance, which is the grain of the thing: a segment, a thread that comes and
 * goes with a connection.
 */
enum Quantity {
    HEAP_MIB("heap after GC, MiB", 8),
    NATIVE_MIB("off-heap, MiB", 32),
    THREADS("threads", 2),
    FILES("open files", 8),
    MAPPINGS("mappings", 32),
    SESSIONS("sessions", 1),
    DISK_MIB("disk, MiB", 192);

    /** Fewer cannot be judged. */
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

    /** Both medians that the rule compares, and what it says. */
    record Verdict(double before, double after, boolean isFlat) {}

    /** Judges one node's samples, in the order of time; at least {@link #LEAST_SAMPLES}. */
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

    /** Returns the rule in words. */
    static String rule() {
        StringBuilder text = new StringBuilder(300);
        text.append(
                "the first quarter of the samples is left out; of the rest, the median of the last third is at most a tenth above the"
                        + " median of the first third, plus");
        for (Quantity each : values()) {
            text.append(String.format(Locale.ROOT, " %.0f (%s)", each.allowance, each.label));
        }
        return text.toString();
    }
}
