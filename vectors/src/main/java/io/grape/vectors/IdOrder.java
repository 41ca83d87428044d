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
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.function.ObjIntConsumer;

/**
 * Iterates over a store's rows in ascending order of id, by merging sorted runs of row numbers. An instance serves one
 * order: that of the stored ids, or a {@link RowPosition.Order}.
 *
 * <p>Level n divides the rows into aligned runs of 64^n rows. A cursor
 * covers its snapshot with the longest complete runs, so starting it costs a binary search in at most 63 runs per
 * level plus one run per 262,144 rows. A run is sorted by the first cursor that needs it, so writes pay nothing, and a restart repeats only the longest ones.
 * They take up to 12 bytes of native memory per row.
 *
 * <p>Thread-safe without locks: cursors that sort the same run at the same time write identical values, and a
 * cancelled cursor keeps the runs that it completed. Users must hold a pin.
 */
final class IdOrder {
    private static final int FAN_OUT_BITS = 6;
    private static final int TOP_LEVEL = 3;

    /** The cost of one step of a merge, in the units of {@link WorkMeter}. */
    private static final int STEP_COST = 512;

    private static final VarHandle ENTRY = ValueLayout.JAVA_INT.varHandle();

    private final RecordTable rows;

    /** Each entry is a row plus one. The first of a run is written last, so it is 0 until the run is sorted. */
    private final NativeArray[] levels = new NativeArray[TOP_LEVEL];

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
        PriorityQueue<Run> runs = new PriorityQueue<>((a, b) -> a.head.compare(b.head));
        int start = 0;
        for (int level = TOP_LEVEL; level >= 0; level--) {
            for (; rowCount - start >= runLength(level); start += runLength(level)) {
                meter.charge(STEP_COST);
                if (level > 0) {
                    ensureSorted(levels[level - 1], start, runLength(level), reader, meter);
                }
                Run run = new Run(level, start, reader);
                if (run.seek(first)) {
                    runs.add(run);
                }
            }
        }
        return () -> {
            meter.charge(STEP_COST);
            Run run = runs.poll();
            if (run == null || run.head.section() != first.section()) {
                return StoreView.NO_ROW;
            }
            int row = run.row;
            if (run.moveTo(run.position + 1)) {
                runs.add(run);
            }
            return row;
        };
    }

    private static void ensureSorted(
            NativeArray level, int start, int length, ObjIntConsumer<RowPosition> reader, WorkMeter meter) {
        level.ensureCapacity(start + length);
        if ((int) ENTRY.getAcquire(AddressSpace.ALL, level.address(start)) != 0) {
            return;
        }
        int[] order = PositionSort.sort(length, (position, i) -> {
            meter.charge(STEP_COST);
            reader.accept(position, start + i);
        });
        for (int i = length - 1; i > 0; i--) {
            ENTRY.set(AddressSpace.ALL, level.address(start + i), start + order[i] + 1);
        }
        ENTRY.setRelease(AddressSpace.ALL, level.address(start), start + order[0] + 1);
    }

    private static int runLength(int level) {
        return 1 << (FAN_OUT_BITS * level);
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
            row = level == 0 ? next : AddressSpace.ALL.get(ValueLayout.JAVA_INT, levels[level - 1].address(next)) - 1;
            reader.accept(head, row);
            return true;
        }
    }
}
