package io.grape.engine.index;

import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.store.DataInput;
import org.apache.lucene.util.BitUtil;
import org.jspecify.annotations.Nullable;

/** The partial scores of a range of documents, and the candidates among them. A slot is a document's offset in the range. */
final class ScoreWindow {
    static final int MAX_SIZE = 4096;

    /** With at least one posting for this many slots, comparing every score is faster than finding the scored slots. */
    private static final int SLOTS_PER_POSTING = 4;

    private static final int FIRST_CAPACITY = 128;

    private final double[] scores = new double[MAX_SIZE];

    /** With a bit per slot, each posting of a dense list would wait for the previous one's store to the same word. */
    private final byte[] isScored = new byte[MAX_SIZE];

    private int[] candidateDocs = new int[FIRST_CAPACITY];
    private double[] candidateScores = new double[FIRST_CAPACITY];
    private int candidates;

    /** Four levels per element, and for each of the four places the sums of its products. Empty until they are needed. */
    private int[] levels = {};

    private float[][] levelSums = {};
    private boolean hasLevelSums;
    private int start;
    private int end;

    /** Moves the window, after its candidates have been found. It must start at a multiple of four to add levels. */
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

    /**
     * Makes candidates of the documents that were scored and reach a minimum, clears the window, and returns their number.
     *
     * @param postings how many products were added, including those of levels
     * @param wanted the only documents that can be candidates, in ascending order, or null for all
     */
    int findCandidates(double minScore, long postings, int @Nullable [] wanted) {
        int size = end - start;
        candidates = 0;
        if (hasLevelSums) {
            moveLevelSumsToScores();
        }
        if (wanted != null) {
            int found = Arrays.binarySearch(wanted, start);
            for (int i = found < 0 ? -found - 1 : found; i < wanted.length && wanted[i] < end; i++) {
                if (minScore > 0 || isScored[wanted[i] - start] != 0) {
                    offer(wanted[i] - start, minScore);
                }
            }
        } else if (minScore > 0 && postings * SLOTS_PER_POSTING >= size) {
            for (int slot = 0; slot < size; slot++) {
                offer(slot, minScore);
            }
        } else {
            offerAndClearScored(minScore);
            return candidates;
        }
        Arrays.fill(scores, 0, size, 0);
        Arrays.fill(isScored, 0, size, (byte) 0);
        return candidates;
    }

    private void offerAndClearScored(double minScore) {
        for (int first = 0; first < end - start; first += Long.BYTES) {
            for (long flags = (long) BitUtil.VH_LE_LONG.get(isScored, first); flags != 0; flags &= flags - 1) {
                int slot = first + Long.numberOfTrailingZeros(flags) / Byte.SIZE;
                offer(slot, minScore);
                scores[slot] = 0;
            }
            BitUtil.VH_LE_LONG.set(isScored, first, 0L);
        }
    }

    private void offer(int slot, double minScore) {
        if (scores[slot] >= minScore) {
            append(slot);
        }
    }

    private void append(int slot) {
        if (candidates == candidateDocs.length) {
            candidateDocs = Arrays.copyOf(candidateDocs, 2 * candidates);
            candidateScores = Arrays.copyOf(candidateScores, 2 * candidates);
        }
        candidateDocs[candidates] = start + slot;
        candidateScores[candidates++] = scores[slot];
    }

    int doc(int candidate) {
        return candidateDocs[candidate];
    }

    double score(int candidate) {
        return candidateScores[candidate];
    }

    /** Overwrites a candidate, so that the caller can keep some of them in place. */
    void setCandidate(int candidate, int doc, double score) {
        candidateDocs[candidate] = doc;
        candidateScores[candidate] = score;
    }
}
