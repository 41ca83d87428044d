package io.grape.vectors.id;

import io.grape.platform.CpuAffinity;
import io.grape.platform.HotPath;
import io.grape.platform.JoinableTask;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import net.openhft.chronicle.core.shutdown.PriorityHook;
import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.map.ExternalMapQueryContext;
import net.openhft.chronicle.map.MapAbsentEntry;
import net.openhft.chronicle.map.MapEntry;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps point ids to rows for one store.
 *
 * <p>The map is resized incrementally. At {@value #GROW_AT_PERCENT}% load, a background {@link IdMapResizeTask} creates
 * and fills a map of twice the capacity. The writer then applies each operation to both maps and copies a few of the
 * remaining rows each time. When none remain, the new map is swapped in. The old one is deleted in the background
 * once no reader pins it.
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

    private final Path directory;
    private final DiskBudget budget;
    private final ReaderPins pins;
    private final LiveRows rows;
    private final PointKey copyKey = new PointKey();
    private final RowEntry copyEntry = new RowEntry();

    private volatile IdMapFile current;
    private final LongArrayList pendingRemovals = new LongArrayList();
    private @Nullable IdMapResizeTask resizeTask;
    private @Nullable IdMapFile nextMap;
    private @Nullable JoinableTask<Boolean> deletion;
    private long copiedRows;
    private int copyStep;
    private long retryAtSize;
    /** Capacity of the current map, or of the next map once its disk space is reserved. */
    private volatile long reservedCapacity;

    private int generation;

    /** Takes ownership of an open map file; see {@link IdMapOpener}. */
    IdMap(IdMapFile current, int generation, IdMapOpener opener) {
        this.current = current;
        this.generation = generation;
        this.reservedCapacity = current.capacity();
        this.directory = opener.directory();
        this.budget = opener.budget();
        this.pins = opener.pins();
        this.rows = opener.rows();
    }

    /**
     * Looks up a point and returns whether it exists. Fills {@code using} only if it does. For the writer and pinned
     * readers.
     */
    @HotPath
    public boolean get(PointKey key, RowEntry using) {
        return current.map().getUsing(key, using) != null;
    }

    /** Sets the row of a point. Writer thread only. */
    @HotPath
    public void put(PointKey key, RowEntry entry) {
        if (nextMap != null) {
            nextMap.map().put(key, entry);
        }
        current.map().put(key, entry);
    }

    /**
     * Sets the row of a point and reads its previous row in a single lookup. Writer thread only.
     *
     * @param entry the new row
     * @param previous receives the previous row, if any; must not be the same object as {@code entry}
     * @return whether the point existed
     */
    @HotPath
    public boolean replace(PointKey key, RowEntry entry, RowEntry previous) {
        if (nextMap != null) {
            nextMap.map().put(key, entry);
        }
        try (ExternalMapQueryContext<PointKey, RowEntry, ?> query =
                current.map().queryContext(key)) {
            query.updateLock().lock();
            Data<RowEntry> value = query.wrapValueAsData(entry);
            MapEntry<PointKey, RowEntry> existing = query.entry();
            if (existing == null) {
                insert(query, value);
                return false;
            }
            existing.value().getUsing(previous);
            existing.doReplaceValue(value);
            return true;
        }
    }

    @HotPath
    private static void insert(ExternalMapQueryContext<PointKey, RowEntry, ?> query, Data<RowEntry> value) {
        MapAbsentEntry<PointKey, RowEntry> absent = query.absentEntry();
        if (absent == null) {
            throw neitherFoundNorAbsent();
        }
        absent.doInsert(value);
    }

    private static IllegalStateException neitherFoundNorAbsent() {
        return new IllegalStateException("id map query returned neither a present nor an absent entry");
    }

    /** Removes a point. Writer thread only. */
    @HotPath
    public void remove(PointKey key) {
        if (nextMap != null) {
            nextMap.map().remove(key);
        } else if (resizeTask != null) {
            // The resize task may already have copied this point.
            pendingRemovals.addLong(key.idHigh());
            pendingRemovals.addLong(key.idLow());
        }
        current.map().remove(key);
    }

    /** Returns the number of points in the map. */
    public long size() {
        return current.map().longSize();
    }

    /** Returns the number of entries that the current map was sized for. */
    public long capacity() {
        return current.capacity();
    }

    /**
     * Returns the additional disk space that resizing would need to hold {@code points} points in total. Thread-safe.
     */
    @HotPath
    public long newFileBytes(long points) {
        long bytes = 0;
        for (long capacity = reservedCapacity; points * 100 >= capacity * REJECT_AT_PERCENT; capacity *= 2) {
            bytes += 2 * capacity * IdMapFile.ESTIMATED_BYTES_PER_ENTRY;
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

    /** Returns the number of the current map file, which increases with each resize. */
    public int generation() {
        return generation;
    }

    /**
     * Performs a bounded amount of resize work, if any is due. The writer calls this before each operation, while the
     * map and the rows are consistent.
     */
    @HotPath
    public void advanceResize(long liveCount) {
        if (nextMap != null) {
            copyBatch(nextMap);
        } else if (resizeTask != null) {
            // Block only as a last resort, when points arrive faster than the new file can be created.
            if (resizeTask.isDone() || liveCount * 100 >= current.capacity() * WAIT_AT_PERCENT) {
                takeOverResize(resizeTask, liveCount);
            }
        } else if (liveCount * 100 >= current.capacity() * GROW_AT_PERCENT && liveCount >= retryAtSize) {
            tryStartResize(liveCount);
        }
    }

    /**
     * Ensures capacity for one more point. The writer calls this after {@link #advanceResize}, except for removals.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL} if the map is nearly full and cannot
     *     be resized
     */
    @HotPath
    public void ensureCapacity(long liveCount) {
        if (liveCount * 100 >= current.capacity() * REJECT_AT_PERCENT && nextMap == null) {
            resizeNow(liveCount);
        }
    }

    private void tryStartResize(long liveCount) {
        retryAtSize = liveCount + current.capacity() / RETRIES_PER_MAP;
        if (!budget.fits(2 * current.capacity() * IdMapFile.ESTIMATED_BYTES_PER_ENTRY + rows.nextFileBytes())) {
            // The map still has free entries, and rows already accepted need the remaining budget.
            logResizeFailure("insufficient disk budget");
            return;
        }
        try {
            resizeTask = startResize();
        } catch (VectorsException e) {
            logResizeFailure(e.getMessage());
        }
    }

    private IdMapResizeTask startResize() {
        long capacity = current.capacity() * 2;
        IdMapResizeTask task =
                IdMapResizeTask.start(IdMapOpener.file(directory, generation + 1), capacity, budget, rows);
        reservedCapacity = capacity;
        return task;
    }

    /** Resizes synchronously. Retried for every point, because space may have been freed. */
    private void resizeNow(long liveCount) {
        IdMapResizeTask task = resizeTask;
        takeOverResize(task == null ? startResize() : task, liveCount);
        if (nextMap == null) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "id map " + current.path() + " is full at " + liveCount + " points and could not be resized");
        }
    }

    private void logResizeFailure(@Nullable String reason) {
        LOGGER.warn("Id map resize failed: capacity={} reason=\"{}\"", current.capacity(), reason);
    }

    private void takeOverResize(IdMapResizeTask task, long liveCount) {
        task.stop();
        try {
            IdMapResizeTask.Result result = task.join();
            nextMap = result.file();
            copiedRows = result.copiedRows();
            // Choose the step so that copying finishes before half of the free entries are used.
            long freeEntries = current.capacity() * REJECT_AT_PERCENT / 100 - liveCount;
            long remainingWork = rows.rowCount() - copiedRows + pendingRemovals.size() / 2;
            copyStep = MIN_COPY_STEP + (int) (2 * remainingWork / Math.max(1, freeEntries));
            retryAtSize = 0;
        } catch (CompletionException e) {
            pendingRemovals.clear();
            reservedCapacity = current.capacity();
            logResizeFailure(e.getMessage());
        } finally {
            resizeTask = null;
        }
    }

    private void copyBatch(IdMapFile target) {
        int step = copyStep;
        for (; step > 0 && !pendingRemovals.isEmpty(); step--) {
            applyPendingRemoval(target);
        }
        long end = Math.min(rows.rowCount(), copiedRows + step);
        for (; copiedRows < end; copiedRows++) {
            if (rows.read(copiedRows, copyKey, copyEntry)) {
                target.map().put(copyKey, copyEntry);
            }
        }
        if (copiedRows == rows.rowCount() && pendingRemovals.isEmpty()) {
            swap(target);
        }
    }

    /** Applies a removal made during the background copy, unless the point has been inserted again since. */
    private void applyPendingRemoval(IdMapFile target) {
        long idLow = pendingRemovals.removeAt(pendingRemovals.size() - 1);
        copyKey.set(pendingRemovals.removeAt(pendingRemovals.size() - 1), idLow);
        if (current.map().getUsing(copyKey, copyEntry) == null) {
            target.map().remove(copyKey);
        }
    }

    private void swap(IdMapFile target) {
        IdMapFile old = current;
        current = target;
        nextMap = null;
        generation++;
        pins.retire(() -> deleteAsync(old));
        LOGGER.info("Id map resized: capacity={} points={} file={}", target.capacity(), size(), target.path());
    }

    /**
     * Deletes the file on a background thread, because the OS blocks while it frees the pages and discards the disk
     * blocks.
     */
    private void deleteAsync(IdMapFile old) {
        awaitDeletion();
        budget.release(old.bytes());
        deletion = new JoinableTask<>(() -> {
            old.delete();
            return true;
        });
        CpuAffinity.unboundThreads("grape-id-map-remover").newThread(deletion).start();
    }

    private void awaitDeletion() {
        if (deletion == null) {
            return;
        }
        try {
            deletion.join();
        } catch (CompletionException e) {
            LOGGER.warn("Cannot delete old id map: directory={} reason=\"{}\"", directory, e.getMessage());
        } finally {
            deletion = null;
        }
    }

    /** Closes the files. No reader may hold a pin. */
    @Override
    public void close() {
        awaitDeletion();
        if (resizeTask != null) {
            abortResize(resizeTask);
            resizeTask = null;
        }
        if (nextMap != null) {
            nextMap.delete(budget);
            nextMap = null;
        }
        current.close();
    }

    private void abortResize(IdMapResizeTask task) {
        task.stop();
        try {
            task.join().file().delete(budget);
        } catch (CompletionException e) {
            LOGGER.debug("Aborted id map resize had already failed: reason=\"{}\"", e.getMessage());
        }
    }
}
