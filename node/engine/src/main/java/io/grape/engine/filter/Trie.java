package io.grape.engine.filter;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.function.IntConsumer;

/**
 * An immutable set of words as a tree of their prefixes, in about six bytes per char. Nodes are numbered in breadth-first
 * order, so the children of a node are consecutive. Lucene's automata limit words to 1,000 bytes.
 */
final class Trie {
    static final int ROOT = 0;
    static final int NONE = -1;

    private final char[] labels;
    private final int[] firstChild;
    private final BitSet wordEnds = new BitSet();
    private final int size;

    /** The sorted words that share a node's prefix, whose length is {@code depth}. */
    private record Span(int from, int to, int depth) {}

    Trie(List<String> words) {
        List<String> sorted = words.stream().sorted().distinct().toList();
        labels = new char[1 + sorted.stream().mapToInt(String::length).sum()];
        firstChild = new int[labels.length + 1];
        Queue<Span> spans = new ArrayDeque<>(List.of(new Span(0, sorted.size(), 0)));
        int nodes = 1;
        for (int node = ROOT; node < nodes; node++) {
            Span span = spans.remove();
            firstChild[node] = nodes;
            int next = span.from();
            if (next < span.to() && sorted.get(next).length() == span.depth()) {
                wordEnds.set(node);
                next++;
            }
            while (next < span.to()) {
                int from = next;
                char label = sorted.get(from).charAt(span.depth());
                while (next < span.to() && sorted.get(next).charAt(span.depth()) == label) {
                    next++;
                }
                labels[nodes++] = label;
                spans.add(new Span(from, next, span.depth() + 1));
            }
        }
        firstChild[nodes] = nodes;
        size = nodes;
    }

    int size() {
        return size;
    }

    int wordCount() {
        return wordEnds.cardinality();
    }

    boolean isWord(int node) {
        return wordEnds.get(node);
    }

    char label(int node) {
        return labels[node];
    }

    /** Returns the start of a node's children, which end where those of the next node start. */
    int firstChild(int node) {
        return firstChild[node];
    }

    /** Returns the child with a label, or {@link #NONE}. */
    int child(int node, char label) {
        return Math.max(NONE, Arrays.binarySearch(labels, firstChild[node], firstChild[node + 1], label));
    }

    /** Returns whether some word is the beginning of another. */
    boolean hasNestedWords() {
        return wordEnds.stream().anyMatch(node -> firstChild[node] < firstChild[node + 1]);
    }

    /**
     * Finds the non-empty word that equals a token or, with {@code prefixes}, those with which the token starts.
     *
     * @param found receives the node of each such word
     * @return the node of the longest, or {@link #NONE}
     */
    int match(String token, boolean prefixes, IntConsumer found) {
        int longest = NONE;
        int node = ROOT;
        for (int i = 0; i < token.length() && node != NONE; i++) {
            node = child(node, token.charAt(i));
            if (node != NONE && isWord(node) && (prefixes || i == token.length() - 1)) {
                found.accept(node);
                longest = node;
            }
        }
        return longest;
    }
}
