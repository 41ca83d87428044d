package io.grape.vectors.graph;

import io.grape.platform.file.DurableFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * What a checkpoint holds of a graph: how far it goes, and what every code and search depends on.
 *
 * <pre>
 * Graph manifest v4, little-endian; D dimension, E entries, C checks of codes: as many as {@code indexed} nodes have
 * offset  size  field          meaning
 *      0     8  magic          "GRAPEGRA"
 *      8     4  formatVersion  4
 *     12     4  dimension      D
 *     16     4  nodesPerFile   nodes a file holds
 *     20     4  indexed        rows below it are linked or were dead
 *     24     4  entries        E
 *     28     4  firstRows      rows whose mean is the centre
 *     32     8  seed           of the rotation
 *     40     8  offered        nodes that were offered as entries
 *     48     8  first          fingerprint of row 0: the graph belongs to these rows
 *     56     8  last           fingerprint of row indexed - 1
 *     64     8  growthSum      float64: of the samples of {@link DistanceGrowth}
 *     72     8  growthSamples  how many those are
 *     80     8  sequence       operation up to which anything was dead for it
 *     88     8  mark           operation as of which is looked next whether a sweep is due
 *     96   4 D  centre         mean of the first rows, float32
 *      +   4 E  entry          nodes where searches start
 *      +   4 C  check          {@link CodeChecks}
 *      +     4  crc            CRC32C of all before
 * </pre>
 *
 * <p>Replaced as a whole, by a rename. Lists may have changed since, see {@link ChangeMark}. The store may be opened at an earlier state than the graph's: then rows from the
 * store's end on are linked again when they come again, which replaying the log does in the same order.
 */
@SuppressWarnings("ArrayRecordComponent") // read once, never shared
record GraphManifest(
        GraphConfig config,
        Progress progress,
        Fingerprints fingerprints,
        Growth growth,
        float[] centre,
        int[] entries) {
    /**
     * How far it goes.
     *
     * @param indexed rows below it are linked or were dead
     * @param offered nodes that were offered as entries
     * @param sequence last operation that it may depend on
     * @param mark the operation as of which is looked next whether a sweep is due
     */
    record Progress(int indexed, long offered, long sequence, long mark) {}

    /**
     * Of rows, to tell whether the graph is theirs, and of codes, to tell whether they are whole.
     *
     * @param first of row 0
     * @param last of the last row that is covered
     * @param codes as {@link CodeChecks} has them
     */
    record Fingerprints(long first, long last, int[] codes) {}

    /**
     * What is known of {@link DistanceGrowth}.
     *
     * @param sum of the samples
     * @param samples how many
     */
    record Growth(double sum, long samples) {}

    static final String NAME = "graph.manifest";

    private static final int FORMAT_VERSION = 4;
    private static final int FIXED_BYTES = 96;
    private static final long MAGIC = 0x4152474550415247L; // "GRAPEGRA"

    /** Removes it, so that it stays removed. */
    static void delete(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(NAME));
            DurableFile.forceDirectory(directory);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete " + directory.resolve(NAME), e);
        }
    }

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    void write(Path directory) {
        int[] checks = fingerprints.codes();
        int numbers = centre.length + entries.length + checks.length;
        int length = FIXED_BYTES + Integer.BYTES * numbers + Integer.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(config.dimension()).putInt(config.nodesPerFile());
        bytes.putInt(progress.indexed())
                .putInt(entries.length)
                .putInt(config.firstRows())
                .putLong(config.seed());
        bytes.putLong(progress.offered());
        bytes.putLong(fingerprints.first()).putLong(fingerprints.last());
        bytes.putDouble(growth.sum()).putLong(growth.samples());
        bytes.putLong(progress.sequence()).putLong(progress.mark());
        for (float component : centre) {
            bytes.putFloat(component);
        }
        for (int entry : entries) {
            bytes.putInt(entry);
        }
        for (int check : checks) {
            bytes.putInt(check);
        }
        bytes.putInt(crc(bytes.array(), bytes.position())).flip();
        try {
            DurableFile.replace(directory, NAME, bytes);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot write " + directory.resolve(NAME), e);
        }
    }

    /**
     * Reads the manifest of a directory.
     *
     * @throws VectorsException CORRUPT_FILE, UNSUPPORTED_VERSION, IO_FAILED; SHAPE_MISMATCH if it was built otherwise
     */
    static GraphManifest read(Path directory, GraphConfig config) {
        Path path = directory.resolve(NAME);
        byte[] content = DiskReads.all(path);
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        if (content.length < FIXED_BYTES + Integer.BYTES || bytes.getLong(0) != MAGIC) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is not a graph manifest, or truncated");
        }
        int crcOffset = content.length - Integer.BYTES;
        if (bytes.getInt(crcOffset) != crc(content, crcOffset)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " fails its checksum");
        }
        if (bytes.getInt(8) != FORMAT_VERSION) {
            throw new VectorsException(
                    Reason.UNSUPPORTED_VERSION,
                    "file " + path + " has format version " + bytes.getInt(8) + ", expected " + FORMAT_VERSION);
        }
        if (bytes.getInt(12) != config.dimension()
                || bytes.getInt(16) != config.nodesPerFile()
                || bytes.getInt(28) != config.firstRows()
                || bytes.getLong(32) != config.seed()) {
            throw new VectorsException(Reason.SHAPE_MISMATCH, "file " + path + " is of a graph built otherwise");
        }
        float[] centre = new float[bytes.getInt(12)];
        int[] entries = new int[bytes.getInt(24)];
        int[] checks = new int[CodeChecks.count(bytes.getInt(20), config.nodesPerFile())];
        if (entries.length > EntryPoints.CAPACITY
                || FIXED_BYTES + Integer.BYTES * ((long) centre.length + entries.length + checks.length) != crcOffset) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " has a wrong length");
        }
        bytes.position(FIXED_BYTES);
        for (int i = 0; i < centre.length; i++) {
            centre[i] = bytes.getFloat();
        }
        for (int i = 0; i < entries.length; i++) {
            entries[i] = bytes.getInt();
        }
        for (int i = 0; i < checks.length; i++) {
            checks[i] = bytes.getInt();
        }
        Fingerprints fingerprints = new Fingerprints(bytes.getLong(48), bytes.getLong(56), checks);
        Growth growth = new Growth(bytes.getDouble(64), bytes.getLong(72));
        Progress progress = new Progress(bytes.getInt(20), bytes.getLong(40), bytes.getLong(80), bytes.getLong(88));
        return new GraphManifest(config, progress, fingerprints, growth, centre, entries);
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
