package io.grape.engine.index;

import java.io.IOException;
import org.apache.lucene.store.IndexInput;

/**
 * The magnitudes of a common term, rounded to one byte for every document of a segment. Adding them needs no document numbers, so
 * the JIT uses SIMD instructions. Not thread-safe.
 */
final class DenseLevels {
    private static final int MAX_LEVEL = 255;

    /**
     * A term has levels if one document in this many has it. With fewer, its postings are faster to read. Readers apply the same
     * rule, so a change needs a new version of {@link SparsePostingsFormat}.
     */
    private static final int DOCS_PER_POSTING = 12;

    /** Half a level, and a margin for summing the longest query in floats. */
    private static final double ERROR_IN_LEVELS = 0.6;

    private final IndexInput file;
    private final long start;
    private final double step;

    /** @param start the position of the levels in the file */
    DenseLevels(IndexInput file, long start, int maxFrequency) {
        this.file = file;
        this.start = start;
        this.step = step(maxFrequency);
    }

    static boolean existFor(int postings, int maxDoc) {
        return maxDoc >= ScoreWindow.MAX_SIZE && postings >= maxDoc / DOCS_PER_POSTING;
    }

    /** Returns the size of the levels, which are read as ints. */
    static int bytes(int maxDoc) {
        return Math.ceilDiv(maxDoc, Integer.BYTES) * Integer.BYTES;
    }

    static byte level(int frequency, int maxFrequency) {
        return (byte) Math.round(SparseField.magnitude(frequency) / step(maxFrequency));
    }

    private static double step(int maxFrequency) {
        return Math.max(Float.MIN_VALUE, SparseField.magnitude(maxFrequency)) / (double) MAX_LEVEL;
    }

    /** Returns whether the products with a weight neither overflow nor lose precision as floats. */
    boolean suit(double weight) {
        return Math.abs(weight) * step > 1e-30 && Math.abs(weight) * step < 1e30;
    }

    /** Returns by how much a product with a weight can differ from the exact one. */
    double error(double weight) {
        return ERROR_IN_LEVELS * Math.abs(weight) * step;
    }

    void addProducts(double weight, ScoreWindow window) throws IOException {
        file.seek(start + window.start());
        window.addLevels((float) (weight * step), file);
    }
}
