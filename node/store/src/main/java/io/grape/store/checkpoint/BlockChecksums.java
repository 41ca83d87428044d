package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.vectors.segment.StoreImage;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** CRC32C of each MiB of a store's files, as of a checkpoint. Owned by one thread. */
final class BlockChecksums {
    private final MemorySegment memory;
    private final ByteBuffer block;
    private final CRC32C crc = new CRC32C();

    /** With a buffer that goes when it is collected. */
    BlockChecksums() {
        this(Arena.ofAuto());
    }

    /** With a buffer that goes with an arena: a node collects too seldom for one that is made for each checkpoint. */
    BlockChecksums(Arena arena) {
        this.memory = arena.allocate(StoreSection.BLOCK_BYTES);
        this.block = memory.asByteBuffer();
    }

    /**
     * Returns the checksums of all files. Blocks that must be as they were at an earlier checkpoint are not read again: of a large store most are.
     *
     * @param earlier of the same store, or null
     * @param pause   told after each block that was read how many bytes it had, to leave the machine to others
     */
    int[][] of(StoreImage image, @Nullable StoreSection earlier, IntConsumer pause) {
        int[][] checksums = new int[image.fileCount()][];
        for (int file = 0; file < checksums.length; file++) {
            long bytes = image.fileBytes(file);
            checksums[file] = new int[StoreSection.blocks(bytes)];
            int earlierFile = earlier == null ? StoreImage.NEW_FILE : image.fileAt(earlier.manifest(), file);
            try (StoreImage.OpenFile open = image.open(file)) {
                for (int i = 0; i < checksums[file].length; i++) {
                    if (earlier != null
                            && earlierFile != StoreImage.NEW_FILE
                            && image.isAsBefore(earlier.manifest(), file, offset(i), length(bytes, i))) {
                        checksums[file][i] = earlier.checksums()[earlierFile][i];
                    } else {
                        checksums[file][i] = read(open, bytes, i);
                        pause.accept(image.isUnused(file, offset(i), length(bytes, i)) ? 0 : length(bytes, i));
                    }
                }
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
     * Reads all files and compares.
     *
     * @param goOn called after each block, to leave the machine to others; false ends it
     * @return whether all was read
     * @throws FaultException DATA_CORRUPT, naming file, offset, expected and actual
     */
    boolean verify(StoreSection section, Path collections, BooleanSupplier goOn) {
        StoreImage image = section.image(collections);
        for (int file = 0; file < section.checksums().length; file++) {
            int[] expected = section.checksums()[file];
            try (StoreImage.OpenFile open = image.open(file)) {
                for (int i = 0; i < expected.length; i++) {
                    int actual = read(open, image.fileBytes(file), i);
                    if (actual != expected[i]) {
                        throw CheckpointManifest.damaged(
                                image.directory().resolve(image.fileName(file)),
                                (long) i * StoreSection.BLOCK_BYTES,
                                "CRC32C 0x" + Integer.toHexString(expected[i]) + " of the block",
                                "0x" + Integer.toHexString(actual));
                    }
                    if (!goOn.getAsBoolean()) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Reads a block and returns its checksum; {@link #bytes} then holds it. */
    int read(StoreImage.OpenFile open, long fileBytes, int index) {
        int length = length(fileBytes, index);
        open.read(offset(index), length, memory);
        crc.reset();
        crc.update(block.clear().limit(length));
        block.rewind();
        return (int) crc.getValue();
    }

    /** The block that was read last, from position to limit. */
    ByteBuffer bytes() {
        return block;
    }
}
