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
 * Id to row, for one store.
 *
 * <p>Growth without a pause: at {@value #GROW_AT_PERCENT} % of its size a map twice as large is made and filled by a
 * thread of its own ({@link IdMapGrowth}). Then every operation of the writer goes to both maps and copies a few of the rows that
 * are left; when there are none the larger map is swapped in, and the old one is
 * closed and deleted behind the last pinned reader, again by a thread of its own.
 *
 * <p>Threads: one writer; {@code get} for any pinned reader.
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
    /** Entries of the map in use, or of the larger one whose room is taken. */
    private volatile long provided;

    private int generation;

    /** Takes over an opened map file; see {@link IdMapOpener}. */
    IdMap(IdMapFile current, int generation, IdMapOpener opener) {
        this.current = current;
        this.generation = generation;
        this.provided = current.entries();
        this.directory = opener.directory();
        this.budget = opener.budget();
        this.pins = opener.pins();
        this.rows = opener.rows();
    }

    /** Finds the row of a point; the entry is set only if it returns true. Pinned readers and the writer. */
    @HotPath
    public boolean get(PointKey key, RowEntry using) {
        return current.map().getUsing(key, using) != null;
    }

    /** Sets the row of a point. Writer only. */
    @HotPath
    public void put(PointKey key, RowEntry entry) {
        if (larger != null) {
            larger.map().put(key, entry);
        }
        current.map().put(key, entry);
    }

    /**
     * Sets the row of a point and reads what it was before: one look-up for what {@link #get} and {@link #put} take two for. Writer only.
     *
     * @param entry  the new row
     * @param before set if there was one; another object than {@code entry}
     * @return whether there was one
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
        return new IllegalStateException("a key of the id map is neither found nor absent");
    }

    /** Forgets a point. Writer only. */
    @HotPath
    public void remove(PointKey key) {
        if (larger != null) {
            larger.map().remove(key);
        } else if (growth != null) {
            // Its row may have been copied already.
            removed.addLong(key.idMost());
            removed.addLong(key.idLeast());
        }
        current.map().remove(key);
    }

    /** Points in the map. */
    public long size() {
        return current.map().longSize();
    }

    /** Entries the current map was made for. */
    public long entries() {
        return current.entries();
    }

    /** Bytes of the larger maps that so many points would need, beyond those whose room is taken. Any thread. */
    @HotPath
    public long newFileBytes(long points) {
        long bytes = 0;
        for (long entries = provided; points * 100 >= entries * REFUSE_AT_PERCENT; entries *= 2) {
            bytes += 2 * entries * IdMapFile.ESTIMATED_BYTES_PER_ENTRY;
        }
        return bytes;
    }

    /**
     * Lets the first map be opened also while the JVM shuts down. Chronicle would add its shutdown hook then, which is refused, and its classes
     * would be of no use any more; this adds the hook without loading them. Any thread.
     */
    public static void prepareProcess() {
        PriorityHook.add(0, () -> {});
    }

    /** Which file of the directory is in use: raised by each growth. */
    public int generation() {
        return generation;
    }

    /**
     * Does a bounded bit of growth if there is any to do. The writer calls it before it applies an operation, when maps
     * and rows agree.
     */
    @HotPath
    public void advance(long liveCount) {
        if (larger != null) {
            copySome(larger);
        } else if (growth != null) {
            // Waiting is the last resort: points arrive faster than a file can be made.
            if (growth.isDone() || liveCount * 100 >= current.entries() * WAIT_AT_PERCENT) {
                adopt(growth, liveCount);
            }
        } else if (liveCount * 100 >= current.entries() * GROW_AT_PERCENT && liveCount >= retryAt) {
            growIfThereIsRoom(liveCount);
        }
    }

    /**
     * Makes sure that one more point has a place. The writer calls it behind {@link #advance}; a point that is removed needs none.
     *
     * @throws VectorsException BUDGET_EXCEEDED, DISK_FULL when the map is nearly full and cannot be grown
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
            // It still has places, and rows that were admitted need the room.
            warnNotGrown("little is left of the budget");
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

    /** Tries for each point, because there may be room by now. */
    private void growNow(long liveCount) {
        IdMapGrowth begun = growth;
        adopt(begun == null ? grow() : begun, liveCount);
        if (larger == null) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "the id map " + current.path() + " holds " + liveCount + " points and could not be grown");
        }
    }

    private void warnNotGrown(@Nullable String why) {
        LOGGER.warn("id map not grown entries={} reason=\"{}\"", current.entries(), why);
    }

    private void adopt(IdMapGrowth made, long liveCount) {
        made.stop();
        try {
            IdMapGrowth.Filled filled = made.take();
            larger = filled.file();
            copied = filled.copied();
            // Everything is copied before the live rows can fill half of the room that is left.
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

    /** Of a point that was removed while its rows were copied; it may have come back since. */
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
        LOGGER.info("id map grown entries={} points={} file={}", target.entries(), size(), target.path());
    }

    /** The system frees every page and block before it answers, and may wait for the disk to discard each run of them. */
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
            LOGGER.warn("a replaced id map stays in {}: {}", directory, e.getMessage());
        } finally {
            deletion = null;
        }
    }

    /** Closes the files. No reader may be pinned. */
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
            LOGGER.debug("there was no larger id map to give up: {}", e.getMessage());
        }
    }
}
