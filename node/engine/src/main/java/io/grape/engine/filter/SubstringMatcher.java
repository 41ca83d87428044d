package io.grape.engine.filter;

import java.util.BitSet;
import java.util.List;

/** Tests in linear time whether a text contains any of several words; see Aho and Corasick (1975). Immutable. */
final class SubstringMatcher {
    private final Trie trie;

    /** For each node, the node of its longest proper suffix. */
    private final int[] failure;

    /** The nodes that end with a word. */
    private final BitSet accepting = new BitSet();

    SubstringMatcher(List<String> words) {
        trie = new Trie(words);
        failure = new int[trie.size()];
        for (int node = Trie.ROOT; node < trie.size(); node++) {
            if (trie.isWord(node) || accepting.get(failure[node])) {
                accepting.set(node);
            }
            for (int child = trie.firstChild(node); child < trie.firstChild(node + 1); child++) {
                failure[child] = node == Trie.ROOT ? Trie.ROOT : next(failure[node], trie.label(child));
            }
        }
    }

    boolean occursIn(String text) {
        int node = Trie.ROOT;
        for (int i = 0; i < text.length() && !accepting.get(node); i++) {
            node = next(node, text.charAt(i));
        }
        return accepting.get(node);
    }

    private int next(int from, char label) {
        for (int node = from; ; node = failure[node]) {
            int child = trie.child(node, label);
            if (child != Trie.NONE) {
                return child;
            }
            if (node == Trie.ROOT) {
                return Trie.ROOT;
            }
        }
    }
}
