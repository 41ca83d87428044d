package io.grape.vectors.id;

import io.grape.platform.CpuAffinity;
import io.grape.platform.HotPath;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import net.openhft.chronicle.core.shutdown.PriorityHook;
import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.map.ExternalMapQueryContext;
import net.openhft.chronicle.map.MapEntry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps each id that occurs in a store to its latest row. Deleted ids stay until compaction, so that older snapshots
 * can still find them.
 *
 * <p>The map is built from verified rows whenever the store is opened, and has no file: if a file were damaged, a
 * lookup that finds nothing could not be told from a correct one.
 *
 * <p>It is resized incrementally. At {@value #GROW_AT_PERCENT}% load, a background {@link IdMapResizeTask} fills a
 * table of twice the capacity. The writer then copies a few of the remaining rows on each write, and switches tables
 * when none remain.
 *
 * <p>Single writer. Any reader that holds a pin may call {@link #get}.
 */
public final class IdMap implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdMap.class);
    private static final int GROW_AT_PERCENT = 60;
    private static final int WAIT_AT_PERCENT = 85;
    private static final int REJECT_AT_PERCENT = 95;
    private static final int RETRIES_PER_MAP = 64;
    private static final int MIN_COPY_STEP = 4;

    private final DiskBudget budget;
    private final ReaderPins pins;
    private final RowIds rows;
    private final PointKey scratchKey = new PointKey();
    private final RowEntry scratchEntry = new RowEntry();
    private volatile IdTable current;
    private @Nullable IdMapResizeTask resizeTask;
    private @Nullable IdTable next;
    private long copiedRows;
    private int copyStep;
    private long retryAtSize;

    /** Capacity of the current table, or of the next one once its memory is reserved. */
    private volatile long reservedCapacity;

    private IdMap(IdTable table, RowIds rows, DiskBudget budget, ReaderPins pins) {
        this.current = table;
        this.reservedCapacity = table.capacity();
        this.rows = rows;
        this.budget = budget;
        this.pins = pins;
    }

    /**
     * Builds a map for twice the existing ids or, if the budget is short, the smallest map that holds them.
     *
     * @param idCount number of distinct ids in the rows
     * @param pins keeps replaced tables open while readers use them
     * @throws VectorsException with {@code CORRUPT_FILE}, or {@code BUDGET_EXCEEDED} for an empty store
     */
    public static IdMap build(RowIds rows, long idCount, long minCapacity, DiskBudget budget, ReaderPins pins) {
        long capacity = minCapacity;
        while (capacity < idCount
                || (capacity < 2 * idCount
                        && budget.fits(2 * capacity * IdTable.BYTES_PER_ENTRY + rows.nextFileBytes()))) {
            capacity *= 2;
        }
        if (idCount == 0) {
            budget.reserveMemory("the id map", capacity * IdTable.BYTES_PER_ENTRY);
        } else {
            // The store already used this space, so skip the limit check, as for its existing files.
            budget.reserveUnchecked(capacity * IdTable.BYTES_PER_ENTRY);
        }
        IdTable table = IdTable.create(capacity);
        try {
            table.putRows(rows, 0, rows.rowCount(), new PointKey(), new RowEntry());
        } catch (RuntimeException e) {
            table.map().close();
            throw e;
        }
        return new IdMap(table, rows, budget, pins);
    }

    /** Looks up an id and returns whether it has a row. Fills {@code using} only if it does. */
    @HotPath
    public boolean get(PointKey key, RowEntry using) {
        return current.map().getUsing(key, using) != null;
    }

    /** Sets the latest row of an id, and returns the previous one or -1, in a single lookup. Writer thread only. */
    @HotPath
    public int advance(PointKey key, int row) {
        try (ExternalMapQueryContext<PointKey, RowEntry, ?> query =
                current.map().queryContext(key)) {
            query.updateLock().lock();
            MapEntry<PointKey, RowEntry> existing = query.entry();
            int previousRow = existing == null
                    ? -1
                    : existing.value().getUsing(scratchEntry).row();
            Data<RowEntry> value = query.wrapValueAsData(scratchEntry.set(row, previousRow));
            if (existing == null) {
                Objects.requireNonNull(query.absentEntry()).doInsert(value);
            } else {
                existing.doReplaceValue(value);
            }
            return previousRow;
        }
    }

    /** Returns the number of entries that the current table was sized for. */
    public long capacity() {
        return current.capacity();
    }

    /** Returns the additional budget that resizing would need to hold {@code ids} ids in total. Thread-safe. */
    @HotPath
    public long growthBytes(long ids) {
        long bytes = 0;
        for (long capacity = reservedCapacity; ids * 100 >= capacity * REJECT_AT_PERCENT; capacity *= 2) {
            bytes += 2 * capacity * IdTable.BYTES_PER_ENTRY;
        }
        return bytes;
    }

    /**
     * Registers Chronicle's shutdown hook early, without loading Chronicle Map. Otherwise, opening the first map
     * during JVM shutdown would fail to register the hook and leave Chronicle's classes unusable. Thread-safe.
     */
    public static void registerShutdownHook() {
        PriorityHook.add(0, () -> {});
    }

    /** Loads Chronicle Map's classes, which would otherwise delay the first store. Thread-safe. */
    public static void loadClasses() {
        try (var map = IdTable.create(1 << 10).map()) {
            map.put(new PointKey(), new RowEntry());
        }
    }

    /**
     * Performs a bounded amount of resize work, if any is due. The writer calls this before each operation, while the
     * map and the rows are consistent.
     */
    @HotPath
    public void advanceResize(long idCount) {
        if (next != null) {
            copyBatch(next);
        } else if (resizeTask != null) {
            // Block only as a last resort, when points arrive faster than the new table can be created.
            if (resizeTask.isDone() || idCount * 100 >= capacity() * WAIT_AT_PERCENT) {
                takeOverResize(resizeTask, idCount);
            }
        } else if (idCount * 100 >= capacity() * GROW_AT_PERCENT && idCount >= retryAtSize) {
            tryStartResize(idCount);
        }
    }

    /**
     * Ensures capacity for one more id. The writer calls this after {@link #advanceResize}.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} if the map is nearly full and cannot be resized
     */
    @HotPath
    public void ensureCapacity(long idCount) {
        if (idCount * 100 >= capacity() * REJECT_AT_PERCENT && next == null) {
            takeOverResize(resizeTask == null ? startResize(true) : resizeTask, idCount);
        }
    }

    private void tryStartResize(long idCount) {
        retryAtSize = idCount + capacity() / RETRIES_PER_MAP;
        // The table still has free entries, so the files of rows that were already accepted take precedence.
        if (budget.fits(2 * capacity() * IdTable.BYTES_PER_ENTRY + rows.nextFileBytes())) {
            resizeTask = startResize(false);
        } else {
            LOGGER.warn("Id map resize deferred, insufficient budget: capacity={}", capacity());
        }
    }

    private IdMapResizeTask startResize(boolean checkBudget) {
        long bytes = 2 * capacity() * IdTable.BYTES_PER_ENTRY;
        if (checkBudget) {
            budget.reserveMemory("the id map", bytes);
        } else {
            budget.reserveUnchecked(bytes);
        }
        reservedCapacity = 2 * capacity();
        return IdMapResizeTask.start(reservedCapacity, rows);
    }

    private void takeOverResize(IdMapResizeTask task, long idCount) {
        task.stop();
        resizeTask = null;
        try {
            IdMapResizeTask.Result result = task.join();
            next = result.table();
            copiedRows = result.copiedRows();
        } catch (CompletionException e) {
            throw e.getCause() instanceof VectorsException cause ? cause : e;
        }
        // Choose the step so that copying finishes before half of the free entries are used.
        long freeEntries = capacity() * REJECT_AT_PERCENT / 100 - idCount;
        copyStep = MIN_COPY_STEP + (int) (2 * (rows.rowCount() - copiedRows) / Math.max(1, freeEntries));
        retryAtSize = 0;
    }

    private void copyBatch(IdTable target) {
        long end = Math.min(rows.rowCount(), copiedRows + copyStep);
        target.putRows(rows, copiedRows, end, scratchKey, scratchEntry);
        copiedRows = end;
        if (copiedRows == rows.rowCount()) {
            IdTable old = current;
            current = target;
            next = null;
            pins.retire(() -> free(old));
            LOGGER.debug("Id map resized: capacity={}", target.capacity());
        }
    }

    /** Frees a table on a background thread, because the OS blocks while it releases the pages. */
    private void free(IdTable old) {
        budget.release(old.capacity() * IdTable.BYTES_PER_ENTRY);
        CpuAffinity.unboundThreads("grape-id-map-remover")
                .newThread(old.map()::close)
                .start();
    }

    /** Frees the memory. No reader may hold a pin. */
    @Override
    public void close() {
        if (resizeTask != null) {
            resizeTask.stop();
            try {
                next = resizeTask.join().table();
            } catch (CompletionException e) {
                LOGGER.debug("Aborted id map resize had already failed: reason=\"{}\"", e.getMessage());
            }
        }
        if (next != null) {
            next.map().close();
        }
        current.map().close();
    }
}
