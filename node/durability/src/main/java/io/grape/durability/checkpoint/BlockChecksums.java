package io.grape.durability.checkpoint;

import io.grape.common.FaultException;
import io.grape.vectors.segment.DiskReads;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.ImageVerifier;
import io.grape.vectors.segment.MismatchHandler;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Computes and verifies the CRC32C of each 1 MiB block of a checkpointed store's files. Not thread-safe. */
public final class BlockChecksums {
    private final MemorySegment memory;
    private final ByteBuffer block;
    private final CRC32C crc = new CRC32C();

    /** Creates an instance whose buffer is freed by garbage collection. */
    public BlockChecksums() {
        this(Arena.ofAuto());
    }

    /** Allocates the buffer from an arena. Use this for short-lived instances, because nodes rarely collect garbage. */
    public BlockChecksums(Arena arena) {
        this.memory = arena.allocate(StoreSection.BLOCK_BYTES, ImageReader.ALIGNMENT_BYTES);
        this.block = memory.asByteBuffer();
    }

    /**
     * Returns the checksums by file and block. Blocks unchanged since the previous checkpoint are not read again.
     * The others are verified against the checksums of their rows, so that damage never gets a valid block checksum.
     *
     * @param previous the same store in the previous checkpoint, or null
     * @param handler receives damaged values; if it returns, their blocks get {@link StoreSection#DAMAGED_BLOCK}
     * @param throttle called with the size of each block read; may sleep
     */
    int[][] compute(StoreImage image, @Nullable StoreSection previous, MismatchHandler handler, IntConsumer throttle) {
        Previous earlier = previous == null
                ? null
                : new Previous(new StoreImage(image.directory(), previous.manifest()), previous);
        int[][] checksums = new int[image.fileCount()][];
        try (ImageVerifier verifier = new ImageVerifier(image, handler)) {
            for (int file = 0; file < checksums.length; file++) {
                checksums[file] =
                        earlier != null && image.isUnchangedSince(earlier.image(), file, 0, image.fileBytes(file))
                                ? earlier.checksumsOf(image, file)
                                : computeFile(image, file, earlier, verifier, throttle);
            }
        }
        return checksums;
    }

    /** The same store in the previous checkpoint, whose files may have other numbers. */
    private record Previous(StoreImage image, StoreSection section) {
        int[] checksumsOf(StoreImage current, int file) {
            return section.checksums()[current.indexIn(image, file)];
        }
    }

    private int[] computeFile(
            StoreImage image, int file, @Nullable Previous earlier, ImageVerifier verifier, IntConsumer throttle) {
        long bytes = image.fileBytes(file);
        int[] checksums = new int[StoreSection.blockCount(bytes)];
        try (ImageReader openFile = image.open(file)) {
            for (int i = 0; i < checksums.length; i++) {
                int length = length(bytes, i);
                if (earlier != null && image.isUnchangedSince(earlier.image(), file, offset(i), length)) {
                    checksums[i] = earlier.checksumsOf(image, file)[i];
                    continue;
                }
                int checksum = read(openFile, bytes, i);
                boolean isDamaged = verifier.verify(file, offset(i), length) == ImageVerifier.Result.DAMAGED_VALUE;
                checksums[i] = isDamaged ? StoreSection.DAMAGED_BLOCK : checksum;
                throttle.accept(image.isUnused(file, offset(i), length) ? 0 : length);
            }
        }
        return checksums;
    }

    private static long offset(int index) {
        return (long) index * StoreSection.BLOCK_BYTES;
    }

    private static int length(long fileBytes, int index) {
        return (int) Math.min(StoreSection.BLOCK_BYTES, fileBytes - offset(index));
    }

    /**
     * Verifies every block against its recorded checksum, bypassing the page cache.
     *
     * @param shouldContinue called after each block; may sleep, and returns false to stop
     * @return whether all blocks were verified
     * @throws FaultException with {@code DATA_CORRUPT} on a mismatch
     */
    public boolean verify(StoreSection section, Path collections, BooleanSupplier shouldContinue) {
        return verify(section, collections, new DamageTracker(), null, _ -> shouldContinue.getAsBoolean());
    }

    /**
     * Like the other overload, but continues after a mismatch that the tracker tolerates.
     *
     * @param later if not null, only the blocks that differ in this later image of the store are verified
     * @param shouldContinue receives the size of each block that was read
     */
    boolean verify(
            StoreSection section,
            Path collections,
            DamageTracker damage,
            @Nullable StoreImage later,
            IntPredicate shouldContinue) {
        StoreImage image = section.image(collections);
        for (int file = 0; file < section.checksums().length; file++) {
            long bytes = image.fileBytes(file);
            if (later != null && !differs(image, later, file, 0, bytes)) {
                continue;
            }
            int[] expected = section.checksums()[file];
            try (ImageReader openFile = image.open(file)) {
                for (int i = 0; i < expected.length; i++) {
                    int length = length(bytes, i);
                    if (image.isUnused(file, offset(i), length)
                            || (later != null && !differs(image, later, file, offset(i), length))) {
                        continue;
                    }
                    openFile.readUncached(offset(i), length, memory);
                    int actual = checksum(length);
                    if (actual != expected[i] && !damage.toleratesBlock(section, collections, file, i)) {
                        throw CheckpointManifest.corruptionError(
                                image.directory().resolve(image.fileName(file)),
                                offset(i),
                                "CRC32C 0x" + Integer.toHexString(expected[i]),
                                "0x" + Integer.toHexString(actual));
                    }
                    if (!shouldContinue.test(length)) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static boolean differs(StoreImage image, StoreImage later, int file, long offset, long length) {
        int laterFile = image.indexIn(later, file);
        return laterFile != StoreImage.NEW_FILE && !later.isUnchangedSince(image, laterFile, offset, length);
    }

    /** Reads a block into {@link #bytes} and returns its checksum. */
    public int read(ImageReader openFile, long fileBytes, int index) {
        int length = length(fileBytes, index);
        openFile.read(offset(index), length, memory);
        return checksum(length);
    }

    /** Reads a block of an ordinary file in the same way. */
    public int read(Path file, long fileBytes, int index) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            DiskReads.readFully(channel, file, offset(index), block.clear().limit(length(fileBytes, index)));
        }
        return checksum(length(fileBytes, index));
    }

    private int checksum(int length) {
        crc.reset();
        crc.update(block.clear().limit(length));
        block.rewind();
        return (int) crc.getValue();
    }

    /** Returns the most recently read block, between the buffer's position and limit. */
    public ByteBuffer bytes() {
        return block;
    }
}
