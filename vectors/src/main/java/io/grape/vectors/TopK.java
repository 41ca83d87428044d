package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.TieOrder;

/**
 * Collects the k best rows in a binary heap stored in parallel arrays, with the worst row at the root.
 *
 * <p>Smaller keys are better. Ties are broken by unsigned id, so the result does not depend on insertion order. Not
 * thread-safe.
 */
final class TopK {
    private final TieOrder ties;
    private float[] keys = {};
    private int[] rows = {};
    private int limit;
    private int count;
    private float initialThreshold;
    private boolean hasTied;

    TopK(StoreView view) {
        this.ties = new TieOrder(view);
    }

    /** Clears the heap and sets its size and largest acceptable key. Allocates only if k exceeds the capacity. */
    void reset(int k, float maxKey) {
        initialThreshold = maxKey;
        if (keys.length < k) {
            keys = new float[k];
            rows = new int[k];
        }
        limit = k;
        count = 0;
        hasTied = false;
    }

    /** Removes the rows, but keeps the threshold that they set. */
    @HotPath
    void restart() {
        initialThreshold = threshold();
        count = 0;
    }

    /** Returns whether ids had to break a tie since the last call. */
    @HotPath
    boolean pollTie() {
        boolean result = hasTied;
        hasTied = false;
        return result;
    }

    /** Returns the largest key that is still competitive. */
    @HotPath
    float threshold() {
        return count < limit ? initialThreshold : keys[0];
    }

    /** Offers a row whose key does not exceed {@link #threshold}. If the heap is full, the worst row is dropped. */
    @HotPath
    void offer(float key, int row) {
        if (count < limit) {
            int child = count++;
            while (child > 0 && isWorse(key, row, (child - 1) >>> 1)) {
                int parent = (child - 1) >>> 1;
                set(child, keys[parent], rows[parent]);
                child = parent;
            }
            set(child, key, row);
        } else if (!isWorse(key, row, 0)) {
            siftDown(key, row, count);
        }
    }

    /** Sorts the rows best first. */
    @HotPath
    void sort() {
        for (int end = count - 1; end > 0; end--) {
            float key = keys[end];
            int row = rows[end];
            set(end, keys[0], rows[0]);
            siftDown(key, row, end);
        }
    }

    @HotPath
    private void siftDown(float key, int row, int size) {
        int parent = 0;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size && isWorse(keys[child + 1], rows[child + 1], child)) {
                child++;
            }
            if (isWorse(key, row, child)) {
                break;
            }
            set(parent, keys[child], rows[child]);
            parent = child;
        }
        set(parent, key, row);
    }

    /** Returns whether the given row ranks after the one at {@code index}. */
    @HotPath
    private boolean isWorse(float key, int row, int index) {
        if (key != keys[index]) {
            return key > keys[index];
        }
        hasTied = true;
        return ties.compare(row, rows[index]) > 0;
    }

    @HotPath
    private void set(int index, float key, int row) {
        keys[index] = key;
        rows[index] = row;
    }

    @HotPath
    boolean isFull() {
        return count == limit;
    }

    int count() {
        return count;
    }

    float key(int index) {
        return keys[index];
    }

    int row(int index) {
        return rows[index];
    }
}
