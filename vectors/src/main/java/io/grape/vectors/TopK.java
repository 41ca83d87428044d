package io.grape.vectors;

import io.grape.platform.HotPath;

/**
 * Collects the k best rows in a binary heap stored in parallel arrays, with the worst row at the root.
 *
 * <p>Smaller keys are better. Ties are broken by unsigned id, so the result does not depend on insertion order. Not
 * thread-safe.
 */
final class TopK {
    private float[] keys = {};
    private long[] idHighs = {};
    private long[] idLows = {};
    private long[] versions = {};
    private int limit;
    private int count;
    private float initialThreshold = Float.POSITIVE_INFINITY;

    /**
     * Clears the heap and sets its size limit. Allocates only if k exceeds the current capacity.
     *
     * @param maxKey largest acceptable key
     */
    void reset(int k, float maxKey) {
        initialThreshold = maxKey;
        if (keys.length < k) {
            keys = new float[k];
            idHighs = new long[k];
            idLows = new long[k];
            versions = new long[k];
        }
        limit = k;
        count = 0;
    }

    /** Returns the largest key that is still competitive. */
    @HotPath
    float threshold() {
        return count < limit ? initialThreshold : keys[0];
    }

    /** Offers a row whose key does not exceed {@link #threshold}. If the heap is full, the worst row is dropped. */
    @HotPath
    void offer(float key, long idHigh, long idLow, long version) {
        if (count < limit) {
            int child = count++;
            while (child > 0) {
                int parent = (child - 1) >>> 1;
                if (!isWorse(key, idHigh, idLow, parent)) {
                    break;
                }
                move(parent, child);
                child = parent;
            }
            set(child, key, idHigh, idLow, version);
        } else if (!isWorse(key, idHigh, idLow, 0)) {
            siftDown(key, idHigh, idLow, version, count);
        }
    }

    /** Sorts the rows best first. */
    @HotPath
    void sort() {
        for (int end = count - 1; end > 0; end--) {
            float key = keys[end];
            long high = idHighs[end];
            long low = idLows[end];
            long version = versions[end];
            move(0, end);
            siftDown(key, high, low, version, end);
        }
    }

    @HotPath
    private void siftDown(float key, long high, long low, long version, int size) {
        int parent = 0;
        for (; ; ) {
            int child = 2 * parent + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && isWorse(keys[child + 1], idHighs[child + 1], idLows[child + 1], child)) {
                child++;
            }
            if (isWorse(key, high, low, child)) {
                break;
            }
            move(child, parent);
            parent = child;
        }
        set(parent, key, high, low, version);
    }

    /** Returns whether the given key and id rank after the row at {@code index}. */
    @HotPath
    private boolean isWorse(float key, long high, long low, int index) {
        if (key != keys[index]) {
            return key > keys[index];
        }
        int order = Long.compareUnsigned(high, idHighs[index]);
        return order != 0 ? order > 0 : Long.compareUnsigned(low, idLows[index]) > 0;
    }

    @HotPath
    private void move(int from, int to) {
        set(to, keys[from], idHighs[from], idLows[from], versions[from]);
    }

    @HotPath
    private void set(int index, float key, long high, long low, long version) {
        keys[index] = key;
        idHighs[index] = high;
        idLows[index] = low;
        versions[index] = version;
    }

    int count() {
        return count;
    }

    float key(int index) {
        return keys[index];
    }

    long idHigh(int index) {
        return idHighs[index];
    }

    long idLow(int index) {
        return idLows[index];
    }

    long version(int index) {
        return versions[index];
    }
}
