package io.grape.engine.index;

import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.store.DataInput;
import org.apache.lucene.util.BitUtil;

/** The partial scores of a range of documents, and the candidates among them. A slot is a document's offset in the range. */
final class ScoreWindow {
    static final int MAX_SIZE = 4096;

    /** With at least one posting for this many slots, comparing every score is faster than finding the scored slots. */
    private static final int SLOTS_PER_POSTING = 4;

    private final double[] scores = new double[MAX_SIZE];

    /** With a bit per slot, each posting of a dense list would wait for the previous one's store to the same word. */
    private final byte[] isScored = new byte[MAX_SIZE];

    private final int[] candidates = new int[MAX_SIZE];

    /** Four levels per element, and for each of the four places the sums of its products. Empty until they are needed. */
    private int[] levels = {};

    private float[][] levelSums = {};
    private boolean hasLevelSums;
    private int start;
    private int end;

    /** Moves the window, after every score has been dropped or taken. It must start at a multiple of four to add levels. */
    void moveTo(int firstDoc, int size) {
        start = firstDoc;
        end = firstDoc + size;
    }

    int start() {
        return start;
    }

    int end() {
        return end;
    }

    void add(int slot, double product) {
        scores[slot] += product;
        isScored[slot] = 1;
    }

    /** Reads a byte for each slot, and adds its product with a weight. The minimum of the candidates must then be positive. */
    void addLevels(float weight, DataInput source) throws IOException {
        if (levels.length == 0) {
            levels = new int[MAX_SIZE / Integer.BYTES];
            levelSums = new float[Integer.BYTES][levels.length];
        }
        int count = Math.ceilDiv(end - start, Integer.BYTES);
        source.readInts(levels, 0, count);
        for (int place = 0; place < Integer.BYTES; place++) {
            addPlace(weight, levels, place * Byte.SIZE, levelSums[place], count);
        }
        hasLevelSums = true;
    }

    /** The JIT vectorizes this loop, but not one that converts bytes. */
    private static void addPlace(float weight, int[] levels, int shift, float[] sums, int count) {
        for (int i = 0; i < count; i++) {
            sums[i] += weight * ((levels[i] >>> shift) & 0xFF);
        }
    }

    private void moveLevelSumsToScores() {
        for (int place = 0; place < Integer.BYTES; place++) {
            float[] sums = levelSums[place];
            for (int i = 0; i < Math.ceilDiv(end - start, Integer.BYTES); i++) {
                scores[i * Integer.BYTES + place] += sums[i];
            }
            Arrays.fill(sums, 0);
        }
        hasLevelSums = false;
    }

    /** Adds to the score of a slot that is already a candidate. */
    void addToCandidate(int slot, double product) {
        scores[slot] += product;
    }

    /**
     * Makes candidates of the slots that were scored and reach a minimum, and returns their number.
     *
     * @param postings how many products were added, including those of levels
     */
    int findCandidates(double minScore, long postings) {
        int count = 0;
        int size = end - start;
        if (hasLevelSums) {
            moveLevelSumsToScores();
        }
        if (minScore > 0 && postings * SLOTS_PER_POSTING >= size) {
            for (int slot = 0; slot < size; slot++) {
                count = keep(slot, minScore, count);
            }
            Arrays.fill(isScored, 0, size, (byte) 0);
            return count;
        }
        for (int first = 0; first < size; first += Long.BYTES) {
            for (long flags = (long) BitUtil.VH_LE_LONG.get(isScored, first); flags != 0; flags &= flags - 1) {
                count = keep(first + Long.numberOfTrailingZeros(flags) / Byte.SIZE, minScore, count);
            }
            BitUtil.VH_LE_LONG.set(isScored, first, 0L);
        }
        return count;
    }

    /** Returns the slot of a candidate. */
    int candidate(int index) {
        return candidates[index];
    }

    /** Appends a slot to {@code count} candidates or drops its score, and returns their new number. */
    int keep(int slot, double minScore, int count) {
        if (scores[slot] < minScore) {
            scores[slot] = 0;
            return count;
        }
        candidates[count] = slot;
        return count + 1;
    }

    /** Returns and clears the score of a slot. */
    double take(int slot) {
        double score = scores[slot];
        scores[slot] = 0;
        return score;
    }
}
