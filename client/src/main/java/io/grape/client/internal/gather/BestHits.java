package io.grape.client.internal.gather;

import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.model.PointId;
import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Collects the hits of one plain search from several groups, and returns them in the order of {@link
 * io.grape.model.stage.Ranking#byScore}. A reusable binary heap over primitive arrays.
 */
final class BestHits {
    private static final int INITIAL_CAPACITY = 32;

    private long[] idsHigh = new long[INITIAL_CAPACITY];
    private long[] idsLow = new long[INITIAL_CAPACITY];
    private long[] versions = new long[INITIAL_CAPACITY];
    private float[] scores = new float[INITIAL_CAPACITY];

    /** The payloads are concatenated in the order of {@link #add}, so each ends where the next begins. */
    private int[] payloadOffsets = new int[INITIAL_CAPACITY + 1];

    /** Indexes into the other arrays, with the best hit at the root once {@link #rank} has run. */
    private int[] heap = new int[INITIAL_CAPACITY];

    private int size;
    private int current;
    private boolean isAscending;

    /** Removes all hits. If {@code isAscending}, lower scores are better. */
    BestHits reset(boolean isAscending) {
        this.isAscending = isAscending;
        size = 0;
        return this;
    }

    @HotPath
    void add(PointIdDecoder id, float score, long version, int payloadLength) {
        if (size == heap.length) {
            grow();
        }
        idsHigh[size] = id.high();
        idsLow[size] = id.low();
        versions[size] = version;
        scores[size] = score;
        payloadOffsets[size + 1] = payloadOffsets[size] + payloadLength;
        heap[size] = size;
        size++;
    }

    private void grow() {
        idsHigh = Arrays.copyOf(idsHigh, 2 * size);
        idsLow = Arrays.copyOf(idsLow, 2 * size);
        versions = Arrays.copyOf(versions, 2 * size);
        scores = Arrays.copyOf(scores, 2 * size);
        payloadOffsets = Arrays.copyOf(payloadOffsets, 2 * size + 1);
        heap = Arrays.copyOf(heap, 2 * size);
    }

    /** Keeps one hit per id. Call it after the last {@link #add} and before {@link #rank}. */
    void removeDuplicates() {
        Set<PointId> seen = new HashSet<>();
        int kept = 0;
        for (int hit = 0; hit < size; hit++) {
            if (seen.add(new PointId(idsHigh[hit], idsLow[hit]))) {
                heap[kept++] = hit;
            }
        }
        size = kept;
    }

    /** Orders the hits for {@link #next}, and returns their number, up to {@code limit}. */
    @HotPath
    int rank(int limit) {
        for (int parent = size / 2 - 1; parent >= 0; parent--) {
            siftDown(parent);
        }
        return Math.min(limit, size);
    }

    /** Moves the accessors to the best remaining hit. */
    @HotPath
    void next() {
        current = heap[0];
        heap[0] = heap[--size];
        siftDown(0);
    }

    long idHigh() {
        return idsHigh[current];
    }

    long idLow() {
        return idsLow[current];
    }

    long version() {
        return versions[current];
    }

    float score() {
        return scores[current];
    }

    int payloadOffset() {
        return payloadOffsets[current];
    }

    int payloadLength() {
        return payloadOffsets[current + 1] - payloadOffsets[current];
    }

    private void siftDown(int position) {
        int hit = heap[position];
        for (int child = 2 * position + 1; child < size; child = 2 * position + 1) {
            if (child + 1 < size && isBetter(heap[child + 1], heap[child])) {
                child++;
            }
            if (!isBetter(heap[child], hit)) {
                break;
            }
            heap[position] = heap[child];
            position = child;
        }
        heap[position] = hit;
    }

    private boolean isBetter(int a, int b) {
        if (scores[a] != scores[b]) {
            return isAscending ? scores[a] < scores[b] : scores[a] > scores[b];
        }
        return idsHigh[a] != idsHigh[b]
                ? Long.compareUnsigned(idsHigh[a], idsHigh[b]) < 0
                : Long.compareUnsigned(idsLow[a], idsLow[b]) < 0;
    }
}
