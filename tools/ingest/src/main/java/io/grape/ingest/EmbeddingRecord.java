package io.grape.ingest;

import com.google.common.hash.Hashing;
import io.grape.platform.RowHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers on this machine which vector each text was given, so that a later import can tell that a stored vector is still right. The
 * stored payload cannot show that, because a client may have edited it, or another column may have been embedded.
 *
 * <p>The file is a sequence of 64-bit hashes, each of a text and a <i>sketch</i> of its vector: a few rounded projections of its direction,
 * which survive scaling and rounding by the store. Damage only causes texts to be embedded again. Not thread-safe.
 */
final class EmbeddingRecord implements AutoCloseable {
    /** Knows and keeps nothing. */
    static final EmbeddingRecord NONE = new EmbeddingRecord(null, new long[0]);

    private static final int PROJECTIONS = 3;

    /** Gives random longs the variance 1. */
    private static final double WEIGHT_SCALE = Math.sqrt(3) / Long.MAX_VALUE;

    private final @Nullable FileChannel channel;

    /** The hashes of earlier runs, in order. */
    private final long[] known;

    /**
     * A vector and what it was computed from.
     *
     * @param source the model and the text
     * @param tolerance how much the store may change a projection, whose standard deviation is 1
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(String source, float[] vector, double tolerance) {
        /** @param corner has a bit for each projection that is set to raise it by the tolerance, and clear to lower it; or -1 */
        private long hash(long sourceHash, double[] sketch, int corner) {
            long hash = sourceHash;
            for (int i = 0; i < PROJECTIONS; i++) {
                double shift = corner < 0 ? 0 : (corner >> i & 1) == 1 ? tolerance : -tolerance;
                hash = RowHash.mix(hash + (long) Math.floor((sketch[i] + shift) / (2 * tolerance)));
            }
            return hash;
        }

        private long sourceHash() {
            return Hashing.murmur3_128()
                    .hashString(source, StandardCharsets.UTF_8)
                    .asLong();
        }

        private double[] sketch() {
            double norm = Math.max(CopyCheck.norm(vector), Double.MIN_NORMAL);
            double[] sums = new double[PROJECTIONS];
            for (int i = 0; i < vector.length; i++) {
                for (int j = 0; j < PROJECTIONS; j++) {
                    // With weights of plus or minus 1, vectors with few distinct components would often have the same
                    // sums.
                    double weight = RowHash.mix((long) PROJECTIONS * i + j + 1) * WEIGHT_SCALE;
                    sums[j] += weight * vector[i] / norm;
                }
            }
            return sums;
        }
    }

    private EmbeddingRecord(@Nullable FileChannel channel, long[] known) {
        this.channel = channel;
        this.known = known;
    }

    static EmbeddingRecord open(Path file) throws IOException {
        long[] known;
        try (FileChannel in =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            known = new long[Math.toIntExact(in.size() / Long.BYTES)];
            in.map(FileChannel.MapMode.READ_ONLY, 0, (long) known.length * Long.BYTES)
                    .asLongBuffer()
                    .get(known);
            if (in.size() % Long.BYTES != 0) {
                in.truncate((long) known.length * Long.BYTES);
            }
        }
        Arrays.sort(known);
        return new EmbeddingRecord(FileChannel.open(file, StandardOpenOption.APPEND), known);
    }

    /** Returns whether no earlier run has recorded anything. */
    boolean isEmpty() {
        return known.length == 0;
    }

    /** Returns whether an earlier run has recorded this vector, or the one that was stored as it. */
    boolean contains(Entry stored) {
        long sourceHash = stored.sourceHash();
        double[] sketch = stored.sketch();
        for (int corner = 0; corner < 1 << PROJECTIONS; corner++) {
            if (Arrays.binarySearch(known, stored.hash(sourceHash, sketch, corner)) >= 0) {
                return true;
            }
        }
        return false;
    }

    void add(List<Entry> entries) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entries.size() * Long.BYTES);
        entries.forEach(entry -> bytes.putLong(entry.hash(entry.sourceHash(), entry.sketch(), -1)));
        for (bytes.flip(); channel != null && bytes.hasRemaining(); ) {
            channel.write(bytes);
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
