package io.grape.vectors.id;

import io.grape.platform.CpuAffinity;
import io.grape.platform.JoinableTask;
import io.grape.vectors.segment.DiskBudget;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Creates and fills a larger id map on a background thread while the writer continues to use the current one.
 *
 * <p>Rows are copied in order, so the latest row of each point wins. The task ends when it has nearly caught up. The
 * writer then copies the remaining rows and applies the removals made in the meantime.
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

    private final LiveRows rows;
    private final long initialRowCount;
    private final JoinableTask<Result> result;
    private volatile boolean stopped;

    /**
     * Result of the task.
     *
     * @param file the larger map
     * @param copiedRows number of leading rows processed
     */
    record Result(IdMapFile file, long copiedRows) {}

    private IdMapResizeTask(Path path, long capacity, DiskBudget budget, LiveRows rows) {
        this.result = new JoinableTask<>(() -> createAndFill(path, capacity, budget));
        this.rows = rows;
        this.initialRowCount = rows.rowCount();
    }

    /**
     * Reserves disk budget for the new map and starts the background thread.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}
     */
    static IdMapResizeTask start(Path path, long capacity, DiskBudget budget, LiveRows rows) {
        IdMapFile.reserve(path, capacity, budget);
        IdMapResizeTask growth = new IdMapResizeTask(path, capacity, budget, rows);
        CpuAffinity.unboundThreads("grape-id-map-resizer")
                .newThread(growth.result)
                .start();
        return growth;
    }

    private Result createAndFill(Path path, long capacity, DiskBudget budget) {
        IdMapFile file = IdMapFile.createReserved(path, capacity, budget);
        try {
            return new Result(file, copy(file));
        } catch (RuntimeException | Error e) {
            file.delete(budget);
            throw e;
        }
    }

    private long copy(IdMapFile file) {
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        long copiedRows = 0;
        while (!stopped && rows.rowCount() - copiedRows > MAX_ROWS_FOR_WRITER) {
            for (long end = copiedRows + ROWS_PER_BATCH; copiedRows < end; copiedRows++) {
                if (rows.read(copiedRows, key, entry)) {
                    file.map().put(key, entry);
                }
            }
            double targetProgress = (rows.rowCount() - initialRowCount) / (DEADLINE_FRACTION * file.capacity());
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
