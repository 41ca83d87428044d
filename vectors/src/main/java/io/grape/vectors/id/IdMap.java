package io.grape.vectors.id;

import io.grape.platform.CpuAffinity;
import io.grape.platform.HotPath;
import io.grape.platform.JoinableTask;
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
 * <p>The map has no file: if a file were damaged, a lookup that finds nothing could not be told from a correct one.
 * Opening a store builds its {@link InitialRows} from verified rows. The tables hold only the ids that have been written
 * since, but have room for all.
 *
 * <p>It grows {@linkplain IdMapSizes one part at a time}. A background thread creates the larger table. The writer
 * then copies a few hundred entries at intervals, and applies its writes to both tables. Readers use the old table
 * until the copy is complete.
 *
 * <p>Single writer. Any reader that holds a pin may call {@link #get}.
 */
public final class IdMap implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdMap.class);
    private static final int RETRIES_PER_MAP = 64;

    /** Average rate of copying. About one entry per write would just keep up with a divided map. */
    private static final int COPIES_PER_WRITE = 6;

    private final DiskBudget budget;
    private final ReaderPins pins;
    private final RowIds rows;
    private final InitialRows initialRows;
    private final PointKey scratchKey = new PointKey();
    private final RowEntry scratchEntry = new RowEntry();
    private volatile IdTables current;
    private @Nullable JoinableTask<IdTables> creation;
    private @Nullable IdTables next;
    private @Nullable ExternalMapQueryContext<PointKey, RowEntry, ?> update;
    private int copiedSegments;
    private long copiedEntries;
    private long writesUntilCopy;
    private long retryAtSize;
    private long maxCopiedEntries;
    private long writerLookups;

    /** The current stage, or the next one once its memory is reserved. */
    private volatile int reservedStage;

    private IdMap(InitialRows initialRows, IdTables tables, RowIds rows, DiskBudget budget, ReaderPins pins) {
        this.initialRows = initialRows;
        this.current = tables;
        this.reservedStage = tables.stage();
        this.rows = rows;
        this.budget = budget;
        this.pins = pins;
    }

    /**
     * Builds a map that need not grow yet or, if the budget is short, the smallest map that holds the existing ids.
     *
     * @param idCount number of distinct ids in the rows
     * @param pins keeps replaced tables open while readers use them
     * @throws VectorsException with {@code CORRUPT_FILE}, or {@code BUDGET_EXCEEDED} for an empty store
     */
    public static IdMap build(RowIds rows, long idCount, long minCapacity, DiskBudget budget, ReaderPins pins) {
        int stage = 0;
        while (IdMapSizes.capacity(stage) < minCapacity
                || IdMapSizes.maxIds(stage) < idCount
                || (IdMapSizes.growAtIds(stage) <= idCount
                        && budget.fits(IdMapSizes.bytes(stage + 1) + rows.nextFileBytes()))) {
            stage++;
        }
        if (idCount == 0) {
            budget.reserveMemory("the id map", IdMapSizes.bytes(stage));
        } else {
            // The store already used this space, so skip the limit check, as for its existing files.
            budget.reserveUnchecked(IdMapSizes.bytes(stage));
        }
        return new IdMap(InitialRows.of(rows), IdTables.create(stage), rows, budget, pins);
    }

    /** Looks up an id and returns whether it has a row, which is then in {@code using}. */
    @HotPath
    public boolean get(PointKey key, RowEntry using) {
        return current.tableOf(key).map().getUsing(key, using) != null || initialRows.get(key, using);
    }

    /**
     * Looks up an id and returns its latest row or -1. The writer may then call {@link #setRow}, and must call
     * {@link #endUpdate} before any other method. Does not block readers.
     */
    @HotPath
    public int beginUpdate(PointKey key) {
        writerLookups++;
        scratchKey.set(key.idHigh(), key.idLow());
        ExternalMapQueryContext<PointKey, RowEntry, ?> query =
                current.tableOf(key).map().queryContext(scratchKey);
        update = query;
        query.updateLock().lock();
        MapEntry<PointKey, RowEntry> existing = query.entry();
        if (existing != null) {
            return existing.value().getUsing(scratchEntry).row();
        }
        try {
            return initialRows.get(key, scratchEntry) ? scratchEntry.row() : -1;
        } catch (VectorsException damagedRow) {
            endUpdate();
            throw damagedRow;
        }
    }

    /** Sets the latest two rows of the id that is being updated, without another lookup. */
    @HotPath
    public void setRow(int row, int previousRow) {
        scratchEntry.set(row, previousRow);
        if (next != null && current.isInSmallest(scratchKey)) {
            next.put(scratchKey, scratchEntry);
        }
        ExternalMapQueryContext<PointKey, RowEntry, ?> query = Objects.requireNonNull(update);
        Data<RowEntry> value = query.wrapValueAsData(scratchEntry);
        MapEntry<PointKey, RowEntry> existing = query.entry();
        if (existing == null) {
            Objects.requireNonNull(query.absentEntry()).doInsert(value);
        } else {
            existing.doReplaceValue(value);
        }
    }

    /** Ends the update that {@link #beginUpdate} began. */
    @HotPath
    public void endUpdate() {
        Objects.requireNonNull(update).close();
        update = null;
    }

    /** Returns the number of calls to {@link #beginUpdate}. Writer thread only. */
    public long writerLookups() {
        return writerLookups;
    }

    /** Returns the largest number of entries that one growth has copied. Writer thread only. */
    public long maxCopiedEntries() {
        return maxCopiedEntries;
    }

    /** Returns the number of entries that the current tables were sized for. */
    public long capacity() {
        return IdMapSizes.capacity(current.stage());
    }

    /** Returns the additional budget that resizing would need to hold {@code ids} ids in total. Thread-safe. */
    @HotPath
    public long growthBytes(long ids) {
        long bytes = 0;
        for (int stage = reservedStage; stage < IdMapSizes.LAST_STAGE && ids >= IdMapSizes.maxIds(stage); stage++) {
            bytes += IdMapSizes.growthBytes(stage);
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
        IdTables source = IdTables.create(/* stage= */ 8);
        IdTables target = source.createNext();
        source.put(new PointKey(), new RowEntry());
        source.smallest().copySegment(0, target, new PointKey(), new RowEntry());
        source.close();
        target.close();
    }

    /**
     * Performs a bounded amount of resize work, if any is due. The writer calls this before each operation, while the
     * map and the rows are consistent.
     */
    @HotPath
    public void advanceResize(long idCount) {
        if (next != null) {
            // If the table was created late, copy faster, so that no write has to copy all that remains.
            long freeIds = IdMapSizes.maxIds(current.stage()) - idCount;
            int remainingSegments = current.smallest().map().segments() - copiedSegments;
            writesUntilCopy = Math.min(writesUntilCopy - 1, freeIds / remainingSegments - 1);
            if (writesUntilCopy <= 0) {
                copySegment(next);
            }
        } else if (creation != null) {
            if (creation.isDone()) {
                beginCopy(creation);
            }
        } else if (idCount >= IdMapSizes.growAtIds(current.stage()) && idCount >= retryAtSize) {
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
        // Blocks only if the budget deferred the growth, or points arrived faster than a table could be created.
        while (idCount >= IdMapSizes.maxIds(current.stage())) {
            if (next != null) {
                copySegment(next);
            } else {
                beginCopy(creation == null ? startResize(true) : creation);
            }
        }
    }

    private void tryStartResize(long idCount) {
        retryAtSize = idCount + capacity() / RETRIES_PER_MAP;
        // The table still has free entries, so the files of rows that were already accepted take precedence.
        if (budget.fits(IdMapSizes.growthBytes(current.stage()) + rows.nextFileBytes())) {
            creation = startResize(false);
        } else {
            LOGGER.warn("Id map resize deferred, insufficient budget: capacity={}", capacity());
        }
    }

    private JoinableTask<IdTables> startResize(boolean checkBudget) {
        long bytes = IdMapSizes.growthBytes(current.stage());
        if (checkBudget) {
            budget.reserveMemory("the id map", bytes);
        } else {
            budget.reserveUnchecked(bytes);
        }
        reservedStage = current.stage() + 1;
        JoinableTask<IdTables> task = new JoinableTask<>(current::createNext);
        CpuAffinity.unboundThreads("grape-id-map-resizer").newThread(task).start();
        return task;
    }

    private void beginCopy(JoinableTask<IdTables> task) {
        creation = null;
        next = task.join();
        copiedSegments = 0;
        copiedEntries = 0;
        writesUntilCopy = 0;
        retryAtSize = 0;
    }

    private void copySegment(IdTables target) {
        IdTable old = current.smallest();
        long entries = old.copySegment(copiedSegments++, target, scratchKey, scratchEntry);
        writesUntilCopy = entries / COPIES_PER_WRITE;
        copiedEntries += entries;
        maxCopiedEntries = Math.max(maxCopiedEntries, copiedEntries);
        if (copiedSegments == old.map().segments()) {
            current = target;
            next = null;
            pins.retire(() -> free(old));
            LOGGER.debug("Id map resized: capacity={} copiedEntries={}", capacity(), copiedEntries);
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
        if (creation != null && !creation.cancel()) {
            try {
                next = creation.join();
            } catch (CompletionException e) {
                LOGGER.debug("Aborted id map resize had already failed: reason=\"{}\"", e.getMessage());
            }
        }
        if (next != null) {
            next.close();
        }
        current.close();
        initialRows.close();
    }
}
