package io.grape.vectors.id;

import io.grape.platform.AwaitedTask;
import io.grape.platform.Processors;
import io.grape.vectors.segment.DiskBudget;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A larger map, made and filled by a thread of its own while the writer goes on with the one in use.
 *
 * <p>It copies rows in their order until hardly any are left, so that of two rows of one point the later one stays. The rest is the writer's: rows that
 * were appended since, and points that were removed after their row had been copied.
 *
 * <p>Threads: {@link #stop}, {@link #isDone} and {@link #take} are the writer's.
 */
final class IdMapGrowth {
    /** Rows that are left to the writer: more than come while it is told. */
    private static final int ROWS_LEFT = 1_024;

    /** Copied between two pauses: a fraction of a millisecond in which others may wait for the core. */
    private static final int ROWS_A_TURN = 128;

    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** While there is time: leaves four fifths of the core to whoever codes the rows that arrive. */
    private static final long LONG_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /** It is to be done when this share of the larger map's entries has arrived, long before the writer would wait. */
    private static final double ARRIVED_SHARE = 0.05;

    private final LiveRows rows;
    private final long rowsAtFirst;
    private final AwaitedTask<Filled> result;
    private volatile boolean stopped;

    /**
     * What became of it.
     *
     * @param file   the larger map
     * @param copied rows up to which it is filled
     */
    record Filled(IdMapFile file, long copied) {}

    private IdMapGrowth(Path path, long entries, DiskBudget budget, LiveRows rows) {
        this.result = new AwaitedTask<>(() -> make(path, entries, budget));
        this.rows = rows;
        this.rowsAtFirst = rows.rowCount();
    }

    /**
     * Begins to make a map.
     *
     * @throws io.grape.vectors.model.VectorsException BUDGET_EXCEEDED, DISK_FULL
     */
    static IdMapGrowth begin(Path path, long entries, DiskBudget budget, LiveRows rows) {
        IdMapFile.reserve(path, entries, budget);
        IdMapGrowth growth = new IdMapGrowth(path, entries, budget, rows);
        Processors.unboundThreads("grape-id-map-maker").newThread(growth.result).start();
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

    /** Copies no more: whoever takes the map fills it. */
    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return result.isDone();
    }

    /**
     * Waits for the map.
     *
     * @throws java.util.concurrent.CompletionException with the reason why there is none
     */
    Filled take() {
        return result.join();
    }
}
