package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * The exact vectors of the rows, as the store keeps them: padded with zeros to 64 bytes, off-heap. The graph compares
 * {@code scale * vector}, so that a cosine store need not keep normalised copies. Any thread that is pinned.
 */
public interface RowVectors {
    /** What {@link #isLiveAt} takes for the present. */
    long NOW = Long.MAX_VALUE;

    /** Rows that {@link #areMostlyDead} looks at, at most. */
    int SAMPLED_ROWS = 16_384;

    /** Rows that exist; none is ever removed or changed. */
    long rowCount();

    /** Bytes of the files that the next rows need: whoever admitted them counts on the room. */
    default long nextFileBytes() {
        return 0;
    }

    /** Where a row's vector starts in {@code AddressSpace.ALL}. */
    long address(int row);

    /** What its components are multiplied by. */
    float scale(int row);

    /**
     * Whether the scale is one over the squared length, and searches ask for the largest inner product. That mirrors every row in the unit sphere:
     * long rows, which are the answers, come to lie near each other, and a graph by their Euclidean distances leads a search by inner products from one to
     * the next (Zhou, Tan, Xu and Li, "Moebius transformation for fast inner product search on graph", NeurIPS 2019).
     */
    default boolean areInverted() {
        return false;
    }

    /** Length of a padded vector. */
    int strideBytes();

    /** Last operation that readers see. */
    long sequence();

    /**
     * Reads ahead what {@link #address}, {@link #scale} and {@link #isLiveAt} lead to: called for some rows before the first of them is
     * needed, it has the machine fetch them side by side.
     *
     * @return what was read, so that reading it is not left out
     */
    long touch(int row);

    /** Whether the row was neither replaced nor deleted up to an operation. */
    boolean isLiveAt(int row, long sequence);

    /** The operation that replaced or deleted the row; {@link #NOW} while there was none. */
    long endedAt(int row);

    /** Whether most rows from a number on are dead as of an operation, by a sample of them. */
    default boolean areMostlyDead(int first, long sequence) {
        long end = rowCount();
        long step = 1 + (end - first) / SAMPLED_ROWS;
        long looked = 0;
        long dead = 0;
        for (long row = first; row < end; row += step) {
            looked++;
            dead += isLiveAt((int) row, sequence) ? 0 : 1;
        }
        return 2 * dead > looked;
    }

    /** The operation that appended the row; rises with the row's number. */
    long createdAt(int row);

    /** A number that tells this row from one of another store. */
    long fingerprint(int row);

    /** Copies a scaled vector, and zeros behind it. */
    @HotPath
    default void copy(int row, int dimension, float[] into) {
        long at = address(row);
        float scale = scale(row);
        for (int i = 0; i < dimension; i++) {
            into[i] = AddressSpace.ALL.get(NodeFiles.FLOAT, at + ((long) i << 2)) * scale;
        }
        Arrays.fill(into, dimension, into.length, 0);
    }
}
