package io.grape.simulation.check;

import java.util.Arrays;

/** The checker's copy of a log: the term and content hash of each entry. Indexes start at 1. */
final class ShadowLog {
    private long[] terms = new long[256];
    private long[] hashes = new long[256];
    private long firstIndex = 1;
    private long lastIndex;

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    long term(long index) {
        return terms[(int) index];
    }

    long hash(long index) {
        return hashes[(int) index];
    }

    boolean contains(long index, long term) {
        return index >= firstIndex && index <= lastIndex && terms[(int) index] == term;
    }

    void set(long index, long term, long hash) {
        if (index >= terms.length) {
            int length = Math.max((int) index + 1, terms.length * 2);
            terms = Arrays.copyOf(terms, length);
            hashes = Arrays.copyOf(hashes, length);
        }
        terms[(int) index] = term;
        hashes[(int) index] = hash;
    }

    void setBounds(long newFirst, long newLast) {
        firstIndex = newFirst;
        lastIndex = newLast;
    }

    /** Copies an inclusive range of entries from another shadow log. */
    void copy(ShadowLog source, long fromIndex, long toIndex) {
        for (long index = fromIndex; index <= toIndex; index++) {
            set(index, source.term(index), source.hash(index));
        }
    }
}
