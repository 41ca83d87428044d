package io.grape.vectors.query;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * A reusable, insertion-ordered set of 128-bit ids, backed by an open-addressing hash table.
 *
 * <p>Allocates only when it grows. Not thread-safe.
 */
public final class IdSet {
    private static final int INITIAL_CAPACITY = 16;
    private static final long HASH_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private long[] idHighs = new long[INITIAL_CAPACITY];
    private long[] idLows = new long[INITIAL_CAPACITY];
    /** Each slot holds an id's index plus 1, or 0 if empty. The load factor is at most 0.5. */
    private int[] table = new int[2 * INITIAL_CAPACITY];

    private int size;

    /** Empties the set. */
    @HotPath
    public void clear() {
        if (size > 0) {
            Arrays.fill(table, 0);
            size = 0;
        }
    }

    /**
     * Adds an id.
     *
     * @return true if the id was not already present
     */
    @HotPath
    public boolean add(long high, long low) {
        if (size == idHighs.length) {
            grow();
        }
        int slot = findSlot(high, low);
        if (table[slot] != 0) {
            return false;
        }
        idHighs[size] = high;
        idLows[size] = low;
        table[slot] = ++size;
        return true;
    }

    /** Returns whether an id is in the set. */
    @HotPath
    public boolean contains(long high, long low) {
        return size > 0 && table[findSlot(high, low)] != 0;
    }

    /** Returns the number of ids. */
    @HotPath
    public int size() {
        return size;
    }

    /** Returns the high 64 bits of id {@code i}, in insertion order. */
    @HotPath
    public long high(int i) {
        return idHighs[i];
    }

    /** Returns the low 64 bits of id {@code i}, in insertion order. */
    @HotPath
    public long low(int i) {
        return idLows[i];
    }

    /** Returns the slot that holds the id, or the empty slot where it would be inserted. */
    @HotPath
    private int findSlot(long high, long low) {
        int mask = table.length - 1;
        long hash = (high * HASH_MULTIPLIER ^ low) * HASH_MULTIPLIER;
        int slot = (int) (hash >>> 32) & mask;
        while (table[slot] != 0) {
            int index = table[slot] - 1;
            if (idLows[index] == low && idHighs[index] == high) {
                break;
            }
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void grow() {
        idHighs = Arrays.copyOf(idHighs, 2 * size);
        idLows = Arrays.copyOf(idLows, 2 * size);
        table = new int[4 * size];
        for (int i = 0; i < size; i++) {
            table[findSlot(idHighs[i], idLows[i])] = i + 1;
        }
    }
}
