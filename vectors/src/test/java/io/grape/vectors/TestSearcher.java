package io.grape.vectors;

import io.grape.vectors.model.Column;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.StoreView;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Searches the first column of a store, each time in its latest snapshot, and keeps the ids of the results. */
final class TestSearcher implements AutoCloseable {
    private final StoreView view;
    private final Column column;
    private final SearchParameters defaults = new SearchParameters();
    private Hits hits;
    private long[] idLows = {};
    private long[] versions = {};

    TestSearcher(PointStore store) {
        view = store.newView();
        column = store.columns().getFirst();
    }

    /** Finds the exact k nearest points, and returns their number. */
    int search(DirectBuffer vector, int offset, int k) {
        return search(vector, offset, k, defaults.reset().exact(true));
    }

    int search(DirectBuffer vector, int offset, int k, int ef) {
        return search(vector, offset, k, defaults.reset().ef(ef));
    }

    int search(DirectBuffer vector, int offset, int k, SearchParameters parameters) {
        view.begin();
        try {
            // Taken first, so that the counters of a cancelled search can be read.
            hits = ((MappedView) view).searcher(column);
            view.search(column, vector, offset, k, parameters);
            if (idLows.length < count()) {
                idLows = new long[count()];
                versions = new long[count()];
            }
            for (int i = 0; i < count(); i++) {
                idLows[i] = view.idLow(hits.row(i));
                versions[i] = view.version(hits.row(i));
            }
            return count();
        } finally {
            view.end();
        }
    }

    long idLow(int i) {
        return idLows[Objects.checkIndex(i, count())];
    }

    long version(int i) {
        return versions[Objects.checkIndex(i, count())];
    }

    int count() {
        return hits == null ? 0 : hits.count();
    }

    float score(int i) {
        return hits.score(i);
    }

    boolean isExact() {
        return hits.isExact();
    }

    SearchStrategy strategy() {
        return hits.strategy();
    }

    int ef() {
        return hits.ef();
    }

    long scannedRows() {
        return hits.scannedRows();
    }

    long visitedRows() {
        return hits.visitedRows();
    }

    @Override
    public void close() {
        view.close();
    }
}
