package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.vectors.segment.StoreImage;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps a checkpoint to the byte stream in which it is sent as a snapshot.
 *
 * <pre>
 * Snapshot stream v2
 * offset  size      field     meaning
 *      0  n         manifest  CheckpointManifest, then IndexFiles, zero-padded to a multiple of 8
 *      +  &lt;= 1 MiB  block     each block of each file of each store, in manifest order
 *      +  &lt;= 1 MiB  block     each block of each index file
 *      +  16        trailer   8-byte magic "GRAPEEND", then the snapshot index
 * </pre>
 *
 * <p>A chunk never spans two of these parts. The receiver accepts the trailer only once all data is durable and ready
 * to install. Immutable.
 */
final class SnapshotLayout {
    static final int TRAILER_BYTES = 16;
    static final long TRAILER_MAGIC = 0x444E454550415247L; // "GRAPEEND"

    private final int manifestBytes;
    private final long[] starts;
    private final int[] sections;
    private final int[] files;
    private final int[] indexes;
    private final int[] checksums;
    private final IndexFiles indexFiles;
    private final int firstIndexBlock;

    SnapshotLayout(CheckpointManifest manifest, int encodedBytes, IndexFiles indexFiles) {
        this.indexFiles = indexFiles;
        manifestBytes = padded(encodedBytes + indexFiles.encodedBytes());
        int count = indexFiles.entries().stream()
                .mapToInt(file -> file.checksums().length)
                .sum();
        for (StoreSection section : manifest.stores()) {
            count += Arrays.stream(section.checksums())
                    .mapToInt(file -> file.length)
                    .sum();
        }
        starts = new long[count + 1];
        sections = new int[count];
        files = new int[count];
        indexes = new int[count];
        checksums = new int[count];
        starts[0] = manifestBytes;
        int block = 0;
        for (int s = 0; s < manifest.stores().size(); s++) {
            StoreSection section = manifest.stores().get(s);
            StoreImage image = section.image(Path.of(""));
            for (int f = 0; f < section.checksums().length; f++) {
                block = addFile(block, s, f, image.fileBytes(f), section.checksums()[f]);
            }
        }
        firstIndexBlock = block;
        for (int f = 0; f < indexFiles.entries().size(); f++) {
            IndexFiles.Entry file = indexFiles.entries().get(f);
            block = addFile(block, file.section(), f, file.bytes(), file.checksums());
        }
    }

    /** Describes the blocks of a file, and returns the number of the next block. */
    private int addFile(int firstBlock, int section, int file, long bytes, int[] fileChecksums) {
        for (int i = 0; i < fileChecksums.length; i++) {
            int block = firstBlock + i;
            sections[block] = section;
            files[block] = file;
            indexes[block] = i;
            checksums[block] = fileChecksums[i];
            starts[block + 1] =
                    starts[block] + Math.min(StoreSection.BLOCK_BYTES, bytes - (long) i * StoreSection.BLOCK_BYTES);
        }
        return firstBlock + fileChecksums.length;
    }

    /** Returns the index file of a block, or null if the block belongs to the checkpoint. */
    IndexFiles.@Nullable Entry indexFile(int block) {
        return block < firstIndexBlock ? null : indexFiles.entries().get(files[block]);
    }

    static int padded(int bytes) {
        return (bytes + Long.BYTES - 1) & -Long.BYTES;
    }

    /** Returns the length of the manifest, including the list of index files and padding. */
    int manifestBytes() {
        return manifestBytes;
    }

    int blockCount() {
        return sections.length;
    }

    /** Returns the length of the stream. */
    long totalBytes() {
        return trailerOffset() + TRAILER_BYTES;
    }

    long trailerOffset() {
        return starts[sections.length];
    }

    /** Returns the block that contains an offset, which must be between the manifest and the trailer. */
    int blockAt(long offset) {
        int found = Arrays.binarySearch(starts, offset);
        return found >= 0 ? found : -found - 2;
    }

    long start(int block) {
        return starts[block];
    }

    int length(int block) {
        return (int) (starts[block + 1] - starts[block]);
    }

    int section(int block) {
        return sections[block];
    }

    int file(int block) {
        return files[block];
    }

    int indexInFile(int block) {
        return indexes[block];
    }

    int checksum(int block) {
        return checksums[block];
    }
}
