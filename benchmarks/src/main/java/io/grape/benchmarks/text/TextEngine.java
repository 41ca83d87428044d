package io.grape.benchmarks.text;

import java.io.Closeable;
import java.io.IOException;

/** A BM25 index of words that are separated by spaces. Not thread-safe. */
interface TextEngine extends Closeable {
    void add(int id, String text) throws IOException;

    void delete(int id) throws IOException;

    /** Waits until all changes are indexed. */
    void refresh() throws IOException;

    /** Returns the best scores in descending order, without BM25's constant factor of k + 1. */
    double[] search(String words, int limit) throws IOException;
}
