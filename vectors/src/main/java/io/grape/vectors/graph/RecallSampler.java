package io.grape.vectors.graph;

import java.util.Arrays;

/**
 * Measures a {@link RecallTable}, one sampled row at a call.
 *
 * <p>The row is the query, and its own node is left out of the search as if it had never been linked; a row that is in the graph
 * would be found more easily than a vector that is not. What the widest beam finds is taken for the truth. Owned by one thread,
 * which is pinned.
 */
public final class RecallSampler implements AutoCloseable {
    private static final int SAMPLES = 128;

    private final VectorGraph graph;
    private final RowVectors rows;
    private final BeamSearch search;
    private final int[] truth = new int[RecallTable.MANY];
    private final double[] ofFew = new double[RecallTable.beams()];
    private final double[] ofMany = new double[RecallTable.beams()];
    private int bound;
    private int sample;

    RecallSampler(VectorGraph graph, RowVectors rows) {
        this.graph = graph;
        this.rows = rows;
        this.search = new BeamSearch(graph.nodes(), graph.isOfProducts());
    }

    /**
     * Does one sample if somebody asked for a recall and the graph is not measured.
     *
     * @return 1 if there was something to do, else 0
     */
    public int work() {
        if (sample == 0 && !graph.recall().isDue(graph.indexedAcquire())) {
            return 0;
        }
        if (sample == 0) {
            bound = graph.indexedAcquire();
            Arrays.fill(ofFew, 0);
            Arrays.fill(ofMany, 0);
        }
        measure((int) ((long) bound * sample / SAMPLES));
        sample++;
        if (sample < SAMPLES) {
            return 1;
        }
        sample = 0;
        for (int i = 0; i < ofFew.length; i++) {
            ofFew[i] /= SAMPLES;
            ofMany[i] /= SAMPLES;
        }
        graph.recall().set(new RecallTable(ofFew, ofMany, bound));
        return 1;
    }

    private void measure(int row) {
        int widest = RecallTable.beams() - 1;
        int known = find(row, RecallTable.beam(widest), RecallTable.beam(widest));
        known = Math.min(known, RecallTable.MANY);
        for (int i = 0; i < known; i++) {
            truth[i] = search.node(i);
        }
        for (int i = 0; i < widest; i++) {
            ofFew[i] += share(find(row, RecallTable.beam(i), RecallTable.FEW), Math.min(known, RecallTable.FEW));
            ofMany[i] += share(find(row, RecallTable.beam(i), RecallTable.MANY), known);
        }
        ofFew[widest]++;
        ofMany[widest]++;
    }

    /** As a search for k nearest finds them; all of the beam, if k is the beam. */
    private int find(int row, int beam, int k) {
        rows.copy(row, graph.config().dimension(), search.vector());
        search.prepare(graph.space());
        search.lookUpTo(DistanceGrowth.anchor(k), beam, graph.growth());
        return search.run(graph.entries(), bound, beam, row);
    }

    /** How many of the first of the truth are among the first found. */
    private double share(int found, int wanted) {
        int hits = 0;
        for (int i = 0; i < Math.min(found, wanted); i++) {
            for (int j = 0; j < wanted; j++) {
                hits += search.node(i) == truth[j] ? 1 : 0;
            }
        }
        return wanted == 0 ? 1 : hits / (double) wanted;
    }

    @Override
    public void close() {
        search.close();
    }
}
