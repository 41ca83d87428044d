package io.grape.vectors.id;

import io.grape.platform.AwaitedTask;
import io.grape.platform.Processors;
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
 * <p>{@link #stop}, {@link #isDone} and {@link #take} are called by the writer thread.
 */
final class IdMapGrowth {
    /** The task ends when at most this many rows remain to be copied. */
    private static final int ROWS_LEFT = 1_024;

    /** Rows copied between pauses. A batch occupies the core for a fraction of a millisecond. */
    private static final int ROWS_A_TURN = 128;

    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** Pause when ahead of schedule. Leaves about 80% of the core for quantizing new rows. */
    private static final long LONG_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /**
     * The copy aims to finish by the time new rows amount to this fraction of the new capacity, well before the
     * writer would block.
     */
    private static final double ARRIVED_SHARE = 0.05;

    private final LiveRows rows;
    private final long rowsAtFirst;
    private final AwaitedTask<Filled> result;
    private volatile boolean stopped;

    /**
     * Result of the task.
     *
     * @param file the larger map
     * @param copied number of leading rows processed
     */
    record Filled(IdMapFile file, long copied) {}

    private IdMapGrowth(Path path, long entries, DiskBudget budget, LiveRows rows) {
        this.result = new AwaitedTask<>(() -> make(path, entries, budget));
        this.rows = rows;
        this.rowsAtFirst = rows.rowCount();
    }

    /**
     * Reserves disk budget for the new map and starts the background thread.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}
     */
    static IdMapGrowth begin(Path path, long entries, DiskBudget budget, LiveRows rows) {
        IdMapFile.reserve(path, entries, budget);
        IdMapGrowth growth = new IdMapGrowth(path, entries, budget, rows);
        Processors.unboundThreads("grape-id-map-resizer").newThread(growth.result).start();
        return growth;
    }

    private Filled make(Path path, long entries, DiskBudget budget) {
        IdMapFile file = IdMapFile.createReserved(path, entries, budget);
        try {
            return new Filled(file, copy(file));
        } catch (RuntimeException | Error e) {
            file.delete(budget);
            throw e;
        }
    }

    private long copy(IdMapFile file) {
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        long copied = 0;
        while (!stopped && rows.rowCount() - copied > ROWS_LEFT) {
            for (long end = copied + ROWS_A_TURN; copied < end; copied++) {
                if (rows.read(copied, key, entry)) {
                    file.map().put(key, entry);
                }
            }
            double due = (rows.rowCount() - rowsAtFirst) / (ARRIVED_SHARE * file.entries());
            LockSupport.parkNanos(copied < due * rows.rowCount() ? PAUSE_NS : LONG_PAUSE_NS);
        }
        return copied;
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
    Filled take() {
        return result.join();
    }
}
