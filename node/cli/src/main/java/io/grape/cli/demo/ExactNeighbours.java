package io.grape.cli.demo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Brute-force cosine search over the loaded float32 vectors, computed in float64. Provides the ground truth for the
 * cluster's search results, so it favours simplicity over speed. Thread-safe.
 */
public final class ExactNeighbours {
    private final WordVectors words;
    private final double[] norms;

    /** A word id and its cosine similarity to the query. */
    public record Neighbour(int id, double cosine) {}

    /** @param words vectors to search */
    public ExactNeighbours(WordVectors words) {
        this.words = words;
        this.norms = new double[words.count()];
        for (int id = 0; id < norms.length; id++) {
            norms[id] = Math.sqrt(dot(words.vector(id), words.vector(id)));
        }
    }

    /** Returns the cosine similarity of two words. */
    public double cosine(int left, int right) {
        return dot(words.vector(left), words.vector(right)) / (norms[left] * norms[right]);
    }

    /**
     * Returns the {@code k} words nearest to a word, including itself, best first. Ties are ordered by ascending id.
     */
    public List<Neighbour> nearest(int id, int k) {
        Comparator<Neighbour> worstFirst =
                Comparator.comparingDouble(Neighbour::cosine).thenComparing(Neighbour::id, Comparator.reverseOrder());
        PriorityQueue<Neighbour> best = new PriorityQueue<>(worstFirst);
        for (int other = 0; other < words.count(); other++) {
            best.add(new Neighbour(other, cosine(id, other)));
            if (best.size() > k) {
                best.remove();
            }
        }
        List<Neighbour> nearest = new ArrayList<>(best);
        nearest.sort(worstFirst.reversed());
        return nearest;
    }

    private static double dot(float[] left, float[] right) {
        double sum = 0;
        for (int i = 0; i < left.length; i++) {
            sum += (double) left[i] * right[i];
        }
        return sum;
    }
}
