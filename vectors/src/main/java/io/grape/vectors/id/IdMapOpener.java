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
 * Opens the id map of a store: the persisted one if a clean close vouches for it, else a new one from the segments.
 *
 * <p>The voucher is a small file with sequence, size, generation and a checksum of the map's file, written when a store is closed
 * and removed as soon as it is opened again: after a crash there is none, and the map is rebuilt (about 0.3 us a point), as it is
 * if a byte of it is not what it was. It counts only for an opening at its sequence.
 *
 * @param directory where the map's files lie
 * @param budget counts the files
 * @param pins holds replaced maps open for readers
 * @param rows what a rebuild reads
 */
public record IdMapOpener(Path directory, DiskBudget budget, ReaderPins pins, LiveRows rows) {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdMapOpener.class);
    private static final String VOUCHER = "ids.clean";
    private static final int VOUCHER_BYTES = 40;
    /** Of the map's file, which names the classes that read and write it. */
    private static final int FORMAT = 2;

    private static final int READ_BYTES = 1 << 20;

    private record Voucher(long sequence, long size, long entries, int generation, int checksum) {}

    /** Opens or rebuilds; {@code live} is the number of live rows, {@code initialEntries} the smallest map to make. */
    public IdMap open(long sequence, long live, long initialEntries) {
        try {
            Voucher voucher = takeVoucher();
            if (voucher != null && voucher.sequence() == sequence && voucher.size() == live) {
                Path path = file(directory, voucher.generation());
                if (Files.isRegularFile(path) && checksum(path) == voucher.checksum()) {
                    return new IdMap(
                            IdMapFile.openExisting(path, voucher.entries(), budget), voucher.generation(), this);
                }
                LOGGER.warn("id map {} is missing or damaged: rebuilding", path);
            }
            deleteFiles();
            return rebuild(live, initialEntries);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot open the id map in " + directory, e);
        }
    }

    /** Makes a map with room for as many points again, or, where there is none for that, one no larger than the store had before. */
    private IdMapFile create(long live, long initialEntries) {
        Path path = file(directory, 0);
        try {
            return IdMapFile.create(path, entriesFor(2 * live, initialEntries), budget);
        } catch (VectorsException e) {
            if (live == 0) {
                throw e;
            }
            LOGGER.warn("the id map in {} has no room to grow: {}", directory, e.getMessage());
            long least = entriesFor(live, initialEntries);
            // What the store had is not refused, as its other files are not.
            budget.adopt(least * IdMapFile.ESTIMATED_BYTES_PER_ENTRY);
            return IdMapFile.createReserved(path, least, budget);
        }
    }

    private static long entriesFor(long points, long initialEntries) {
        long entries = initialEntries;
        while (entries < points) {
            entries *= 2;
        }
        return entries;
    }

    private IdMap rebuild(long live, long initialEntries) {
        IdMapFile file = create(live, initialEntries);
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        for (long row = 0; row < rows.rowCount(); row++) {
            if (rows.read(row, key, entry)) {
                file.map().put(key, entry);
            }
        }
        if (file.map().longSize() != live) {
            long size = file.map().longSize();
            file.delete(budget);
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "segments in " + directory + " hold " + size + " distinct live ids, the manifest says " + live);
        }
        return new IdMap(file, 0, this);
    }

    /** Closes a map, forces it, and vouches for it; if that fails, as on a full disk, it is made again at the next opening. */
    public void closeAndVouch(IdMap map, long sequence) {
        ByteBuffer bytes = ByteBuffer.allocate(VOUCHER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(sequence).putLong(map.size()).putLong(map.entries()).putInt(map.generation());
        Path path = file(directory, map.generation());
        map.close();
        try {
            bytes.putInt(checksum(path));
            bytes.putLong(crc(bytes));
            // First what is vouched for: a power cut must not leave the voucher alone.
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.write(directory.resolve(VOUCHER), bytes.array());
        } catch (IOException e) {
            LOGGER.warn(
                    "id map {} is made again at the next start: its voucher cannot be written: {}", path, e.toString());
        }
    }

    /** CRC32C of a whole file. */
    private static int checksum(Path path) throws IOException {
        CRC32C crc = new CRC32C();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
                Arena arena = Arena.ofConfined()) {
            ByteBuffer piece = arena.allocate(READ_BYTES).asByteBuffer();
            while (channel.read(piece.clear()) >= 0) {
                crc.update(piece.flip());
            }
        }
        return (int) crc.getValue();
    }

    private @Nullable Voucher takeVoucher() throws IOException {
        Path path = directory.resolve(VOUCHER);
        if (!Files.exists(path)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
        Files.delete(path);
        if (bytes.capacity() != VOUCHER_BYTES || bytes.getLong(VOUCHER_BYTES - Long.BYTES) != crc(bytes)) {
            LOGGER.warn("{} is damaged, or of another version: rebuilding the id map", path);
            return null;
        }
        return new Voucher(bytes.getLong(0), bytes.getLong(8), bytes.getLong(16), bytes.getInt(24), bytes.getInt(28));
    }

    private static long crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(FORMAT);
        crc.update(bytes.slice(0, VOUCHER_BYTES - Long.BYTES));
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
