package io.grape.vectors.graph;

import io.grape.platform.Checksums;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checkpoint metadata of a graph: its indexing progress and the parameters that codes and searches depend on.
 *
 * <pre>
 * Graph manifest v5, little-endian; D = dimension, E = entry points, C = checksum chunks for the indexed nodes
 * offset  size  field          meaning
 *      0     8  magic          "GRAPEGRA"
 *      8     4  formatVersion  5
 *     12     4  dimension      D
 *     16     4  nodesPerFile   maximum number of nodes per file
 *     20     4  indexed        rows below this were inserted, or skipped as deleted
 *     24     4  entries        E
 *     28     4  trainingRows   number of rows used to compute the centroid
 *     32     8  seed           rotation seed
 *     40     8  offered        number of nodes offered to the entry point sample
 *     48     8  first          fingerprint of row 0, which ties the graph to its store
 *     56     8  last           fingerprint of row indexed - 1
 *     64     8  growthSum      sum of the {@link DistanceGrowth} samples, float64
 *     72     8  growthSamples  number of samples
 *     80     8  sequence       highest sequence number whose deletions the graph may reflect
 *     88   4 D  centroid       mean of the training rows, float32
 *      +   4 E  entry          entry point node ids
 *      +   4 C  checksum       see {@link CodeChecksums}
 *      +     4  crc            CRC32C of all preceding bytes
 * </pre>
 *
 * <p>The file is replaced atomically by a rename. Neighbor lists may be newer than the manifest; see
 * {@link DirtyMarker}. If the store is opened at an earlier state than the graph, the missing rows are indexed again
 * as log replay appends them in their original order.
 */
@SuppressWarnings("ArrayRecordComponent") // read once, never shared
record GraphManifest(
        GraphConfig config,
        Progress progress,
        Fingerprints fingerprints,
        Growth growth,
        float[] centroid,
        int[] entries) {
    /**
     * Indexing progress.
     *
     * @param indexed rows below this were inserted, or skipped as deleted
     * @param offered number of nodes offered to the entry point sample
     * @param sequence highest sequence number that the graph may depend on
     */
    record Progress(int indexed, long offered, long sequence) {}

    /**
     * Values used to verify that the graph matches the store and that its codes are intact.
     *
     * @param first fingerprint of row 0
     * @param last fingerprint of the last indexed row
     * @param codeChecksums checksums computed by {@link CodeChecksums}
     */
    record Fingerprints(long first, long last, int[] codeChecksums) {}

    /**
     * Saved state of {@link DistanceGrowth}.
     *
     * @param sum sum of the samples
     * @param samples number of samples
     */
    record Growth(double sum, long samples) {}

    static final String FILE_NAME = "graph.manifest";

    private static final int FORMAT_VERSION = 5;
    private static final int FIXED_BYTES = 88;
    private static final long MAGIC = 0x4152474550415247L; // "GRAPEGRA"

    /** Durably deletes the manifest. */
    static void delete(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE_NAME));
            DurableFile.syncDirectory(directory);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete " + directory.resolve(FILE_NAME), e);
        }
    }

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE_NAME));
    }

    void write(Path directory) {
        int[] checksums = fingerprints.codeChecksums();
        int valueCount = centroid.length + entries.length + checksums.length;
        int length = FIXED_BYTES + Integer.BYTES * valueCount + Integer.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(config.dimension()).putInt(config.nodesPerFile());
        bytes.putInt(progress.indexed())
                .putInt(entries.length)
                .putInt(config.trainingRows())
                .putLong(config.seed());
        bytes.putLong(progress.offered());
        bytes.putLong(fingerprints.first()).putLong(fingerprints.last());
        bytes.putDouble(growth.sum()).putLong(growth.samples());
        bytes.putLong(progress.sequence());
        bytes.asFloatBuffer().put(centroid);
        bytes.asIntBuffer().position(centroid.length).put(entries).put(checksums);
        Checksums.putTrailer(bytes).rewind();
        try {
            DurableFile.replace(directory, FILE_NAME, bytes);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot write " + directory.resolve(FILE_NAME), e);
        }
    }

    /**
     * Reads the manifest in a directory.
     *
     * @throws VectorsException with {@code SHAPE_MISMATCH} if the graph was built with different parameters, or
     *     {@code CORRUPT_FILE}, {@code UNSUPPORTED_VERSION} or {@code IO_FAILED}
     */
    static GraphManifest read(Path directory, GraphConfig config) {
        Path path = directory.resolve(FILE_NAME);
        byte[] content = DiskReads.readAllBytes(path);
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        if (content.length < FIXED_BYTES + Integer.BYTES || bytes.getLong(0) != MAGIC) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE, "file " + path + " is truncated or is not a graph manifest");
        }
        if (!Checksums.hasValidTrailer(bytes)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is corrupt: checksum mismatch");
        }
        if (bytes.getInt(8) != FORMAT_VERSION) {
            throw new VectorsException(
                    Reason.UNSUPPORTED_VERSION,
                    "file " + path + " has format version " + bytes.getInt(8) + ", expected " + FORMAT_VERSION);
        }
        if (bytes.getInt(12) != config.dimension()
                || bytes.getInt(16) != config.nodesPerFile()
                || bytes.getInt(28) != config.trainingRows()
                || bytes.getLong(32) != config.seed()) {
            throw new VectorsException(
                    Reason.SHAPE_MISMATCH,
                    "file " + path + " was written with different graph parameters, expected "
                            + config.dimension() + " dimensions, " + config.nodesPerFile() + " nodes per file, "
                            + config.trainingRows() + " training rows and seed " + config.seed());
        }
        float[] centroid = new float[bytes.getInt(12)];
        int[] entries = new int[bytes.getInt(24)];
        int[] checksums = new int[CodeChecksums.chunkCount(bytes.getInt(20), config.nodesPerFile())];
        if (entries.length > EntryPoints.CAPACITY
                || FIXED_BYTES + Integer.BYTES * ((long) centroid.length + entries.length + checksums.length)
                        != content.length - Integer.BYTES) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " is corrupt: length " + content.length + " does not match its header");
        }
        bytes.position(FIXED_BYTES).asFloatBuffer().get(centroid);
        bytes.asIntBuffer().position(centroid.length).get(entries).get(checksums);
        Fingerprints fingerprints = new Fingerprints(bytes.getLong(48), bytes.getLong(56), checksums);
        Growth growth = new Growth(bytes.getDouble(64), bytes.getLong(72));
        Progress progress = new Progress(bytes.getInt(20), bytes.getLong(40), bytes.getLong(80));
        return new GraphManifest(config, progress, fingerprints, growth, centroid, entries);
    }
}
