package io.grape.vectors.id;

import io.grape.platform.AwaitedTask;
import io.grape.platform.HotPath;
import io.grape.platform.Processors;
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
 * <p>The map is resized incrementally. At {@value #GROW_AT_PERCENT}% load, a background {@link IdMapGrowth} creates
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
    private static final int REFUSE_AT_PERCENT = 95;
    private static final int RETRIES_PER_MAP = 64;
    private static final int LEAST_COPIED = 4;

    private final Path directory;
    private final DiskBudget budget;
    private final ReaderPins pins;
    private final LiveRows rows;
    private final PointKey copyKey = new PointKey();
    private final RowEntry copyEntry = new RowEntry();

    private volatile IdMapFile current;
    private final LongArrayList removed = new LongArrayList();
    private @Nullable IdMapGrowth growth;
    private @Nullable IdMapFile larger;
    private @Nullable AwaitedTask<Boolean> deletion;
    private long copied;
    private int copyStep;
    private long retryAt;
    /** Capacity of the current map, or of the next map once its disk space is reserved. */
    private volatile long provided;

    private int generation;

    /** Takes ownership of an open map file; see {@link IdMapOpener}. */
    IdMap(IdMapFile current, int generation, IdMapOpener opener) {
        this.current = current;
        this.generation = generation;
        this.provided = current.entries();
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
        if (larger != null) {
            larger.map().put(key, entry);
        }
        current.map().put(key, entry);
    }

    /**
     * Sets the row of a point and reads its previous row in a single lookup. Writer thread only.
     *
     * @param entry the new row
     * @param before receives the previous row, if any; must not be the same object as {@code entry}
     * @return whether the point existed
     */
    @HotPath
    public boolean replace(PointKey key, RowEntry entry, RowEntry before) {
        if (larger != null) {
            larger.map().put(key, entry);
        }
        try (ExternalMapQueryContext<PointKey, RowEntry, ?> query =
                current.map().queryContext(key)) {
            query.updateLock().lock();
            Data<RowEntry> value = query.wrapValueAsData(entry);
            MapEntry<PointKey, RowEntry> found = query.entry();
            if (found == null) {
                insert(query, value);
                return false;
            }
            found.value().getUsing(before);
            found.doReplaceValue(value);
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
        if (larger != null) {
            larger.map().remove(key);
        } else if (growth != null) {
            // The resize task may already have copied this point.
            removed.addLong(key.idMost());
            removed.addLong(key.idLeast());
        }
        current.map().remove(key);
    }

    /** Returns the number of points in the map. */
    public long size() {
        return current.map().longSize();
    }

    /** Returns the number of entries that the current map was sized for. */
    public long entries() {
        return current.entries();
    }

    /**
     * Returns the additional disk space that resizing would need to hold {@code points} points in total. Thread-safe.
     */
    @HotPath
    public long newFileBytes(long points) {
        long bytes = 0;
        for (long entries = provided; points * 100 >= entries * REFUSE_AT_PERCENT; entries *= 2) {
            bytes += 2 * entries * IdMapFile.ESTIMATED_BYTES_PER_ENTRY;
        }
        return bytes;
    }

    /**
     * Registers Chronicle's shutdown hook early, without loading Chronicle Map. Otherwise, opening the first map
     * during JVM shutdown would fail to register the hook and leave Chronicle's classes unusable. Thread-safe.
     */
    public static void prepareProcess() {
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
    public void advance(long liveCount) {
        if (larger != null) {
            copySome(larger);
        } else if (growth != null) {
            // Block only as a last resort, when points arrive faster than the new file can be created.
            if (growth.isDone() || liveCount * 100 >= current.entries() * WAIT_AT_PERCENT) {
                adopt(growth, liveCount);
            }
        } else if (liveCount * 100 >= current.entries() * GROW_AT_PERCENT && liveCount >= retryAt) {
            growIfThereIsRoom(liveCount);
        }
    }

    /**
     * Ensures capacity for one more point. The writer calls this after {@link #advance}, except for removals.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL} if the map is nearly full and cannot
     *     be resized
     */
    @HotPath
    public void requireRoom(long liveCount) {
        if (liveCount * 100 >= current.entries() * REFUSE_AT_PERCENT && larger == null) {
            growNow(liveCount);
        }
    }

    private void growIfThereIsRoom(long liveCount) {
        retryAt = liveCount + current.entries() / RETRIES_PER_MAP;
        if (!budget.fits(2 * current.entries() * IdMapFile.ESTIMATED_BYTES_PER_ENTRY + rows.nextFileBytes())) {
            // The map still has free entries, and rows already accepted need the remaining budget.
            warnNotGrown("insufficient disk budget");
            return;
        }
        try {
            growth = grow();
        } catch (VectorsException e) {
            warnNotGrown(e.getMessage());
        }
    }

    private IdMapGrowth grow() {
        long entries = current.entries() * 2;
        IdMapGrowth begun = IdMapGrowth.begin(IdMapOpener.file(directory, generation + 1), entries, budget, rows);
        provided = entries;
        return begun;
    }

    /** Resizes synchronously. Retried for every point, because space may have been freed. */
    private void growNow(long liveCount) {
        IdMapGrowth begun = growth;
        adopt(begun == null ? grow() : begun, liveCount);
        if (larger == null) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "id map " + current.path() + " is full at " + liveCount + " points and could not be resized");
        }
    }

    private void warnNotGrown(@Nullable String why) {
        LOGGER.warn("Id map resize failed: capacity={} reason=\"{}\"", current.entries(), why);
    }

    private void adopt(IdMapGrowth made, long liveCount) {
        made.stop();
        try {
            IdMapGrowth.Filled filled = made.take();
            larger = filled.file();
            copied = filled.copied();
            // Choose the step so that copying finishes before half of the free entries are used.
            long room = current.entries() * REFUSE_AT_PERCENT / 100 - liveCount;
            long left = rows.rowCount() - copied + removed.size() / 2;
            copyStep = LEAST_COPIED + (int) (2 * left / Math.max(1, room));
            retryAt = 0;
        } catch (CompletionException e) {
            removed.clear();
            provided = current.entries();
            warnNotGrown(e.getMessage());
        } finally {
            growth = null;
        }
    }

    private void copySome(IdMapFile target) {
        int step = copyStep;
        for (; step > 0 && !removed.isEmpty(); step--) {
            forget(target);
        }
        long end = Math.min(rows.rowCount(), copied + step);
        for (; copied < end; copied++) {
            if (rows.read(copied, copyKey, copyEntry)) {
                target.map().put(copyKey, copyEntry);
            }
        }
        if (copied == rows.rowCount() && removed.isEmpty()) {
            swap(target);
        }
    }

    /** Applies a removal made during the background copy, unless the point has been inserted again since. */
    private void forget(IdMapFile target) {
        long least = removed.removeAt(removed.size() - 1);
        copyKey.set(removed.removeAt(removed.size() - 1), least);
        if (current.map().getUsing(copyKey, copyEntry) == null) {
            target.map().remove(copyKey);
        }
    }

    private void swap(IdMapFile target) {
        IdMapFile old = current;
        current = target;
        larger = null;
        generation++;
        pins.retire(() -> deleteBeside(old));
        LOGGER.info("Id map resized: capacity={} points={} file={}", target.entries(), size(), target.path());
    }

    /**
     * Deletes the file on a background thread, because the OS blocks while it frees the pages and discards the disk
     * blocks.
     */
    private void deleteBeside(IdMapFile old) {
        awaitDeletion();
        budget.release(old.bytes());
        deletion = new AwaitedTask<>(() -> {
            old.delete();
            return true;
        });
        Processors.unboundThreads("grape-id-map-remover").newThread(deletion).start();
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
        if (growth != null) {
            abandon(growth);
            growth = null;
        }
        if (larger != null) {
            larger.delete(budget);
            larger = null;
        }
        current.close();
    }

    private void abandon(IdMapGrowth begun) {
        begun.stop();
        try {
            begun.take().file().delete(budget);
        } catch (CompletionException e) {
            LOGGER.debug("Aborted id map resize had already failed: reason=\"{}\"", e.getMessage());
        }
    }
}
