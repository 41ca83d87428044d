package io.grape.store.migration.staged;

import io.grape.store.state.EntryTask;
import io.grape.vectors.PointReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Visits rows of several stores in slices, as part of one log entry. Confined to the apply thread. */
final class StoreScan implements EntryTask {
    /** Costs are in bytes copied; other work is charged its approximate equivalent. */
    private static final int SLICE_COST = 512 << 10;

    private static final int STEP_COST = 2048;
    private static final int IDS_PER_STEP = 64;

    /**
     * The scan of one store.
     *
     * @param open creates a reader and starts its scan
     * @param filter selects the rows
     * @param visitor processes the reader's current row and returns the number of bytes that it copied
     */
    record Source(Supplier<PointReader> open, PointReader.IdFilter filter, ToIntFunction<PointReader> visitor) {}

    private final Deque<Source> sources;
    private @Nullable PointReader current;

    StoreScan(List<Source> sources) {
        this.sources = new ArrayDeque<>(sources);
    }

    @Override
    public boolean runSlice() {
        for (long cost = 0; cost < SLICE_COST && !sources.isEmpty(); cost += STEP_COST) {
            Source source = sources.getFirst();
            PointReader reader = current == null ? source.open().get() : current;
            current = reader;
            switch (reader.next(IDS_PER_STEP, source.filter())) {
                case POINT -> cost += source.visitor().applyAsInt(reader);
                case END -> {
                    reader.close();
                    current = null;
                    sources.removeFirst();
                }
                case PAUSE -> {}
            }
        }
        return sources.isEmpty();
    }
}
