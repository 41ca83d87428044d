package io.grape.engine.stage;

import io.grape.model.query.FacetCount;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bounded part of a group's facet counts: the most frequent values if the counts are final, and otherwise
 * one page of the smallest values, which the coordinator adds to those of the other groups.
 */
final class FacetCollector {

    private static final int ENTRY_BYTES = 64;

    private final Stage.Facet stage;
    private final boolean isFinal;
    private final int pageBytes;
    private final LongConsumer onResize;
    private final Comparator<FacetCount> order;
    private final TreeSet<FacetCount> kept;
    private @Nullable FacetCount firstOmitted;
    private long bytes;

    /** Creates a collector that reports each change of its size, in bytes, to {@code onResize}. */
    FacetCollector(Stage.Facet stage, boolean isFinal, int pageBytes, LongConsumer onResize) {
        this.stage = stage;
        this.isFinal = isFinal;
        this.pageBytes = pageBytes;
        this.onResize = onResize;
        this.order = isFinal ? Ranking.FACET_COUNTS : Comparator.comparing(FacetCount::value, Ranking.FACET_VALUES);
        this.kept = new TreeSet<>(order);
    }

    void add(Object value, long points) {
        FacetCount count = new FacetCount(value, points);
        if ((stage.after() != null && Ranking.FACET_VALUES.compare(value, stage.after()) <= 0)
                || (firstOmitted != null && order.compare(count, firstOmitted) > 0)) {
            return;
        }
        long before = bytes;
        kept.add(count);
        bytes += sizeOf(count);
        while (isFinal ? kept.size() > stage.request().limit() : (bytes > pageBytes && kept.size() > 1)) {
            firstOmitted = kept.removeLast();
            bytes -= sizeOf(firstOmitted);
        }
        onResize.accept(bytes - before);
    }

    StageResult.Facet result() {
        return new StageResult.Facet(List.copyOf(kept), !isFinal && firstOmitted != null);
    }

    private static int sizeOf(FacetCount count) {
        return ENTRY_BYTES + (count.value() instanceof String text ? text.length() : 0);
    }
}
