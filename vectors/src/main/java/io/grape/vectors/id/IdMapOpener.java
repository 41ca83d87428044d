package io.grape.vectors.id;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a store's id map, reusing the persisted file after a clean shutdown and otherwise rebuilding it from the
 * segments.
 *
 * <p>Closing a store writes a marker file with the sequence number and the map's size, generation and checksum.
 * Opening deletes the marker, so there is none after a crash. If the marker is missing or does not match, the map is
 * rebuilt, which takes about 0.3 microseconds per point.
 *
 * @param directory directory of the map files
 * @param budget disk budget that the files are charged to
 * @param pins keeps replaced maps open while readers use them
 * @param rows source of the entries for a rebuild
 */
public record IdMapOpener(Path directory, DiskBudget budget, ReaderPins pins, LiveRows rows) {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdMapOpener.class);
    private static final String MARKER_FILE = "ids.clean";
    private static final int MARKER_BYTES = 40;
    /** Version of the map file, which embeds the names of its serializer classes. */
    private static final int FORMAT_VERSION = 2;

    private static final int READ_BYTES = 1 << 20;

    private record CleanShutdownMarker(long sequence, long size, long capacity, int generation, int checksum) {}

    /**
     * Opens or rebuilds the map.
     *
     * @param liveCount number of live rows
     * @param initialCapacity minimum capacity of a rebuilt map
     */
    public IdMap open(long sequence, long liveCount, long initialCapacity) {
        try {
            CleanShutdownMarker marker = consumeMarker();
            if (marker != null && marker.sequence() == sequence && marker.size() == liveCount) {
                Path path = file(directory, marker.generation());
                if (Files.isRegularFile(path) && checksum(path) == marker.checksum()) {
                    return new IdMap(
                            IdMapFile.openExisting(path, marker.capacity(), budget), marker.generation(), this);
                }
                LOGGER.warn("Rebuilding missing or corrupt id map: file={}", path);
            }
            deleteFiles();
            return rebuild(liveCount, initialCapacity);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot open the id map in " + directory, e);
        }
    }

    /** Creates a map for twice the live points or, if space is short, the smallest map that holds them. */
    private IdMapFile create(long liveCount, long initialCapacity) {
        Path path = file(directory, 0);
        try {
            return IdMapFile.create(path, capacityFor(2 * liveCount, initialCapacity), budget);
        } catch (VectorsException e) {
            if (liveCount == 0) {
                throw e;
            }
            LOGGER.warn(
                    "Insufficient space, creating id map without headroom: directory={} reason=\"{}\"",
                    directory,
                    e.getMessage());
            long minCapacity = capacityFor(liveCount, initialCapacity);
            // The store already used this space, so skip the limit check, as for its other existing files.
            budget.reserveUnchecked(minCapacity * IdMapFile.ESTIMATED_BYTES_PER_ENTRY);
            return IdMapFile.createReserved(path, minCapacity, budget);
        }
    }

    private static long capacityFor(long points, long initialCapacity) {
        long capacity = initialCapacity;
        while (capacity < points) {
            capacity *= 2;
        }
        return capacity;
    }

    private IdMap rebuild(long liveCount, long initialCapacity) {
        IdMapFile file = create(liveCount, initialCapacity);
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        for (long row = 0; row < rows.rowCount(); row++) {
            if (rows.read(row, key, entry)) {
                file.map().put(key, entry);
            }
        }
        if (file.map().longSize() != liveCount) {
            long size = file.map().longSize();
            file.delete(budget);
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "segments in " + directory + " contain " + size + " distinct live ids, but the manifest records "
                            + liveCount);
        }
        return new IdMap(file, 0, this);
    }

    /**
     * Closes and syncs a map, then writes the clean shutdown marker. If that fails, for example on a full disk, the
     * map is rebuilt when next opened.
     */
    public void closeAndMarkClean(IdMap map, long sequence) {
        ByteBuffer bytes = ByteBuffer.allocate(MARKER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(sequence).putLong(map.size()).putLong(map.capacity()).putInt(map.generation());
        Path path = file(directory, map.generation());
        map.close();
        try {
            bytes.putInt(checksum(path));
            bytes.putLong(crc(bytes));
            // Sync the map first, so that a power failure cannot leave a marker for unsynced data.
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.write(directory.resolve(MARKER_FILE), bytes.array());
        } catch (IOException e) {
            LOGGER.warn(
                    "Cannot write clean shutdown marker, id map will be rebuilt on restart: file={} reason=\"{}\"",
                    path,
                    e.toString());
        }
    }

    /** Returns the CRC32C of a whole file. */
    private static int checksum(Path path) throws IOException {
        CRC32C crc = new CRC32C();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
                Arena arena = Arena.ofConfined()) {
            ByteBuffer buffer = arena.allocate(READ_BYTES).asByteBuffer();
            while (channel.read(buffer.clear()) >= 0) {
                crc.update(buffer.flip());
            }
        }
        return (int) crc.getValue();
    }

    private @Nullable CleanShutdownMarker consumeMarker() throws IOException {
        Path path = directory.resolve(MARKER_FILE);
        if (!Files.exists(path)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
        Files.delete(path);
        if (bytes.capacity() != MARKER_BYTES || bytes.getLong(MARKER_BYTES - Long.BYTES) != crc(bytes)) {
            LOGGER.warn("Rebuilding id map, clean shutdown marker is corrupt or incompatible: file={}", path);
            return null;
        }
        return new CleanShutdownMarker(
                bytes.getLong(0), bytes.getLong(8), bytes.getLong(16), bytes.getInt(24), bytes.getInt(28));
    }

    private static long crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(FORMAT_VERSION);
        crc.update(bytes.slice(0, MARKER_BYTES - Long.BYTES));
        return crc.getValue();
    }

    private void deleteFiles() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "ids-*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    static Path file(Path directory, int generation) {
        return directory.resolve("ids-" + generation);
    }
}
