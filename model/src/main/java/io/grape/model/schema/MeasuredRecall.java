package io.grape.model.schema;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The recall of recent searches, as a replica has measured it against exact results; see {@link RecallTarget}.
 *
 * @param vector the name of the searched vector
 * @param searches {@code plain} or {@code filtered}; for more than 32 results, {@code large} or {@code filtered_large}
 * @param margin twice the standard error of the recall
 * @param audits the number of searches that were compared so far
 * @param ef the candidate list size that the searches use, unless a scan is cheaper
 * @param capped whether the target is missed, because it would take more than 16 times the default {@code ef}
 */
public record MeasuredRecall(
        String vector, String searches, double recall, double margin, long audits, int ef, boolean capped) {
    private static final Comparator<MeasuredRecall> BY_SUBJECT =
            Comparator.comparing(MeasuredRecall::vector).thenComparing(MeasuredRecall::searches);

    /** Combines the measurements of several groups. Of those for one vector and kind of search, it keeps the worst. */
    public static List<MeasuredRecall> worstOf(List<MeasuredRecall> some, List<MeasuredRecall> others) {
        TreeMap<MeasuredRecall, MeasuredRecall> worst = new TreeMap<>(BY_SUBJECT);
        Stream.concat(some.stream(), others.stream()).forEach(next -> worst.merge(next, next, MeasuredRecall::worse));
        return List.copyOf(worst.values());
    }

    private static MeasuredRecall worse(MeasuredRecall a, MeasuredRecall b) {
        return (a.capped == b.capped ? a.recall <= b.recall : a.capped) ? a : b;
    }
}
