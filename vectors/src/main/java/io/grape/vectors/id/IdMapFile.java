package io.grape.vectors.id;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.openhft.chronicle.hash.serialization.SizeMarshaller;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;

/**
 * A file-backed Chronicle Map with a fixed capacity, using about 42 bytes per entry.
 *
 * <p>Chronicle Map tolerates some skew among its internal segments, and the map is resized well before it is full.
 * {@code put} and {@code get} do not allocate after warm-up.
 */
final class IdMapFile implements AutoCloseable {
    /**
     * Conservative estimate used to reserve disk budget. The reservation is corrected once the actual size is known.
     */
    static final long ESTIMATED_BYTES_PER_ENTRY = 64;

    private static final double MAX_BLOAT = 2.0;

    private final Path path;
    private final long capacity;
    private final ChronicleMap<PointKey, RowEntry> map;

    private IdMapFile(Path path, long capacity, ChronicleMap<PointKey, RowEntry> map) {
        this.path = path;
        this.capacity = capacity;
        this.map = map;
    }

    static IdMapFile create(Path path, long capacity, DiskBudget budget) {
        reserve(path, capacity, budget);
        return createReserved(path, capacity, budget);
    }

    /**
     * Reserves disk budget for a new map file.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, in which case nothing is reserved
     */
    static void reserve(Path path, long capacity, DiskBudget budget) {
        budget.reserve(path, capacity * ESTIMATED_BYTES_PER_ENTRY);
    }

    /** Creates a file whose budget is already reserved. Releases the reservation on failure. */
    static IdMapFile createReserved(Path path, long capacity, DiskBudget budget) {
        long estimate = capacity * ESTIMATED_BYTES_PER_ENTRY;
        try {
            IdMapFile file = new IdMapFile(path, capacity, map(path, capacity));
            budget.reserveUnchecked(file.bytes() - estimate);
            return file;
        } catch (IOException e) {
            budget.release(estimate);
            throw cleanUpFailedCreate(path, e);
        } catch (RuntimeException e) {
            budget.release(estimate);
            throw e;
        }
    }

    /**
     * Deletes a partially created file and returns the exception to throw. Otherwise, Chronicle Map's next attempt
     * would wait for that file to be initialized.
     */
    private static VectorsException cleanUpFailedCreate(Path path, IOException cause) {
        VectorsException failure = new VectorsException(
                Reason.DISK_FULL, "cannot create id map " + path + "; the disk may be full", cause);
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    static IdMapFile openExisting(Path path, long capacity, DiskBudget budget) {
        try {
            IdMapFile file = new IdMapFile(path, capacity, map(path, capacity));
            budget.reserveUnchecked(file.bytes());
            return file;
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot open the id map " + path, e);
        }
    }

    private static ChronicleMap<PointKey, RowEntry> map(Path path, long capacity) throws IOException {
        return ChronicleMapBuilder.of(PointKey.class, RowEntry.class)
                .name("grape-ids")
                .keyReaderAndDataAccess(PointKeyCodec.INSTANCE, new PointKeyAccess())
                .keySizeMarshaller(SizeMarshaller.constant(LongPairAccess.BYTES))
                .valueReaderAndDataAccess(RowEntryCodec.INSTANCE, new RowEntryAccess())
                .valueSizeMarshaller(SizeMarshaller.constant(LongPairAccess.BYTES))
                // The store closes the map, and still uses it during JVM shutdown.
                .skipCloseOnExitHook(true)
                // Only Chronicle's recovery reads entry checksums. IdMapOpener checksums the whole file instead.
                .checksumEntries(false)
                .putReturnsNull(true)
                .removeReturnsNull(true)
                .maxBloatFactor(MAX_BLOAT)
                .entries(capacity)
                .createPersistedTo(path.toFile());
    }

    ChronicleMap<PointKey, RowEntry> map() {
        return map;
    }

    long capacity() {
        return capacity;
    }

    Path path() {
        return path;
    }

    long bytes() {
        return map.offHeapMemoryUsed();
    }

    @Override
    public void close() {
        map.close();
    }

    void delete(DiskBudget budget) {
        budget.release(bytes());
        delete();
    }

    /** Closes and deletes a file whose budget has already been released. */
    void delete() {
        map.close();
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete " + path, e);
        }
    }
}
