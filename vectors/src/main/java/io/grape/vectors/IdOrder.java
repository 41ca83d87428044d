package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.NativeArray;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a store's rows in ascending order of id, by merging sorted runs of row numbers. An instance serves one
 * order: that of the stored ids, or a {@link RowPosition.Order}.
 *
 * <p>Level n divides the rows into aligned runs of 64^n rows, each merged from 64 runs of the level below. A cursor
 * covers its snapshot with the longest complete runs, so starting it costs a binary search in at most 63 runs per
 * level plus one run per 262,144 rows. Runs are built by the first cursor that needs them, so writes pay nothing.
 * They take 12 bytes of native memory per row.
 *
 * <p>Thread-safe without locks: cursors that build the same run at the same time write identical values, and a
 * cancelled cursor keeps the runs that it completed. Users must hold a pin.
 */
final class IdOrder {
    private static final int FAN_OUT_BITS = 6;
    private static final int TOP_LEVEL = 3;

    /** The cost of one step of a merge, in the units of {@link WorkMeter}. */
    private static final int STEP_COST = 512;

    private final RecordTable rows;
    private final NativeArray[] levels = new NativeArray[TOP_LEVEL];
    private final AtomicIntegerArray sortedRows = new AtomicIntegerArray(TOP_LEVEL);

    IdOrder(RowTable table) {
        this.rows = table.files().rows();
        Arrays.setAll(levels, _ -> table.newArray(Integer.BYTES));
    }

    /** Returns the rows below {@code rowCount}, live or not, whose ids are at least the given one. */
    RowCursor cursor(int rowCount, long fromHigh, long fromLow, WorkMeter meter) {
        return cursor(rowCount, new RowPosition().set(0, fromHigh, fromLow, 0), this::readStoredId, meter);
    }

    private void readStoredId(RowPosition target, int row) {
        long record = rows.verify(row);
        target.set(0, RecordTable.field(record, StoreFiles.ID_HIGH), RecordTable.field(record, StoreFiles.ID_LOW), 0);
    }

    /** Returns the rows from {@code first} to the end of its section. All calls must read the same positions. */
    RowCursor cursor(int rowCount, RowPosition first, ObjIntConsumer<RowPosition> reader, WorkMeter meter) {
        for (int level = 1; level <= TOP_LEVEL; level++) {
            buildRuns(level, rowCount, reader, meter);
        }
        return merge(TOP_LEVEL, 0, rowCount, first, reader, meter);
    }

    private void buildRuns(int level, int rowCount, ObjIntConsumer<RowPosition> reader, WorkMeter meter) {
        NativeArray target = levels[level - 1];
        for (int start = sortedRows.get(level - 1); rowCount - start >= runLength(level); ) {
            int end = start + runLength(level);
            target.ensureCapacity(end);
            RowCursor merged = merge(level - 1, start, end, null, reader, meter);
            for (int position = start; position < end; position++) {
                AddressSpace.ALL.set(ValueLayout.JAVA_INT, target.address(position), merged.next());
            }
            start = sortedRows.accumulateAndGet(level - 1, end, Math::max);
        }
    }

    private static int runLength(int level) {
        return 1 << (FAN_OUT_BITS * level);
    }

    /** Merges the rest of the section that contains {@code first}, or all rows if that is null. */
    private RowCursor merge(
            int maxLevel,
            int from,
            int to,
            @Nullable RowPosition first,
            ObjIntConsumer<RowPosition> reader,
            WorkMeter meter) {
        PriorityQueue<Run> runs = new PriorityQueue<>((a, b) -> a.head.compare(b.head));
        int start = from;
        for (int level = maxLevel; level >= 0; level--) {
            for (; to - start >= runLength(level); start += runLength(level)) {
                meter.charge(STEP_COST);
                Run run = new Run(level, start, reader);
                if (first == null ? run.moveTo(start) : run.seek(first)) {
                    runs.add(run);
                }
            }
        }
        return () -> {
            meter.charge(STEP_COST);
            Run run = runs.poll();
            if (run == null || (first != null && run.head.section() != first.section())) {
                return StoreView.NO_ROW;
            }
            int row = run.row;
            if (run.moveTo(run.position + 1)) {
                runs.add(run);
            }
            return row;
        };
    }

    /** A position in one sorted run. */
    private final class Run {
        private final int level;
        private final int end;
        private final ObjIntConsumer<RowPosition> reader;
        private final RowPosition head = new RowPosition();
        private int position;
        private int row;

        Run(int level, int start, ObjIntConsumer<RowPosition> reader) {
            this.reader = reader;
            this.level = level;
            this.position = start;
            this.end = start + runLength(level);
        }

        boolean seek(RowPosition first) {
            int low = position;
            for (int high = end; low < high; ) {
                moveTo((low + high) >>> 1);
                if (head.compare(first) < 0) {
                    low = position + 1;
                } else {
                    high = position;
                }
            }
            return moveTo(low);
        }

        boolean moveTo(int next) {
            if (next == end) {
                return false;
            }
            position = next;
            row = level == 0 ? next : AddressSpace.ALL.get(ValueLayout.JAVA_INT, levels[level - 1].address(next));
            reader.accept(head, row);
            return true;
        }
    }
}
