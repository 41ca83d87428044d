package io.grape.vectors.id;

import io.grape.platform.CpuAffinity;
import io.grape.platform.JoinableTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Creates and fills a larger id map on a background thread while the writer continues to use the current one.
 *
 * <p>Rows are copied in order, so the latest row of each point wins. The task ends when it has nearly caught up. The
 * writer then copies the remaining rows.
 *
 * <p>{@link #stop}, {@link #isDone} and {@link #join} are called by the writer thread.
 */
final class IdMapResizeTask {
    /** The task ends when at most this many rows remain to be copied. */
    private static final int MAX_ROWS_FOR_WRITER = 1_024;

    /** Rows copied between pauses. A batch occupies the core for a fraction of a millisecond. */
    private static final int ROWS_PER_BATCH = 128;

    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** Pause when ahead of schedule. Leaves about 80% of the core for quantizing new rows. */
    private static final long LONG_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /**
     * The copy aims to finish by the time new rows amount to this fraction of the new capacity, well before the
     * writer would block.
     */
    private static final double DEADLINE_FRACTION = 0.05;

    private final RowIds rows;
    private final long initialRowCount;
    private final JoinableTask<Result> result;
    private volatile boolean stopped;

    /**
     * Result of the task.
     *
     * @param table the larger map
     * @param copiedRows number of leading rows processed
     */
    record Result(IdTable table, long copiedRows) {}

    private IdMapResizeTask(long capacity, RowIds rows) {
        this.result = new JoinableTask<>(() -> createAndFill(capacity));
        this.rows = rows;
        this.initialRowCount = rows.rowCount();
    }

    /** Starts the background thread. */
    static IdMapResizeTask start(long capacity, RowIds rows) {
        IdMapResizeTask task = new IdMapResizeTask(capacity, rows);
        CpuAffinity.unboundThreads("grape-id-map-resizer")
                .newThread(task.result)
                .start();
        return task;
    }

    private Result createAndFill(long capacity) {
        IdTable table = IdTable.create(capacity);
        try {
            return new Result(table, copy(table));
        } catch (RuntimeException | Error e) {
            table.map().close();
            throw e;
        }
    }

    private long copy(IdTable table) {
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        long copiedRows = 0;
        while (!stopped && rows.rowCount() - copiedRows > MAX_ROWS_FOR_WRITER) {
            table.putRows(rows, copiedRows, copiedRows + ROWS_PER_BATCH, key, entry);
            copiedRows += ROWS_PER_BATCH;
            double targetProgress = (rows.rowCount() - initialRowCount) / (DEADLINE_FRACTION * table.capacity());
            LockSupport.parkNanos(copiedRows < targetProgress * rows.rowCount() ? PAUSE_NS : LONG_PAUSE_NS);
        }
        return copiedRows;
    }

    /** Stops copying, leaving the remaining rows to the writer. */
    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return result.isDone();
    }

    /**
     * Waits for the task and returns its result.
     *
     * @throws java.util.concurrent.CompletionException if the task failed
     */
    Result join() {
        return result.join();
    }
}
