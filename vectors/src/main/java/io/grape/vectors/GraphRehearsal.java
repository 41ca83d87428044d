package io.grape.vectors;

import io.grape.vectors.graph.RowVectors;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Searches a graph that was opened with some of its own rows, so that what a search runs is compiled, and what it reads is mapped,
 * when the first one comes. A graph that is built needs none of it: linking searches. Owned by the thread that builds.
 */
final class GraphRehearsal implements AutoCloseable {
    /** Each takes a millisecond at first, and a twentieth of it in the end. */
    private static final int SEARCHES = 400;

    private static final int SEARCHES_A_TURN = 4;
    private static final int K = 10;

    private final Searcher searcher;
    private final RowVectors rows;
    private final float[] vector;
    private final UnsafeBuffer query;
    private int done;

    GraphRehearsal(PointStore store, RowVectors rows) {
        this.searcher = store.newSearcher();
        this.rows = rows;
        this.vector = new float[store.shape().dimension()];
        this.query = new UnsafeBuffer(new byte[store.shape().vectorBytes()]);
    }

    /**
     * Does a few searches.
     *
     * @param linked rows that the graph had when it was opened, and has
     * @return how many; 0 once it is enough
     */
    int work(int linked) {
        int before = done;
        while (done < SEARCHES && linked > 0 && done - before < SEARCHES_A_TURN) {
            rows.copy((int) ((long) linked * done / SEARCHES), vector.length, vector);
            for (int i = 0; i < vector.length; i++) {
                query.putFloat(i << 2, vector[i], ByteOrder.LITTLE_ENDIAN);
            }
            searcher.search(query, 0, K, Searcher.DEFAULT_BEAM);
            done++;
        }
        return done - before;
    }

    boolean isDone() {
        return done == SEARCHES;
    }

    @Override
    public void close() {
        searcher.close();
    }
}
