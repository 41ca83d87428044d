package io.grape.vectors;

import io.grape.vectors.kernel.JitWarmup;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.SearchParameters;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Searches a graph for its own vectors, so that the code for its metric and dimension is compiled. Not thread-safe. */
final class SearchWarmup {
    private static final int K = 10;

    /** A few queries are repeated, because each new one would read more vectors from disk. */
    private static final int QUERIES = 16;

    private final MappedView view;
    private final Column column;
    private final SearchParameters parameters;
    private final UnsafeBuffer query;
    private final Row scratch = new Row();
    private long searches;

    private SearchWarmup(MappedView view, Column column, SearchParameters parameters) {
        this.view = view;
        this.column = column;
        this.parameters = parameters;
        this.query = new UnsafeBuffer(new byte[column.dimension() * Float.BYTES]);
    }

    /** Searches each graph of a store until the code is compiled. Returns false if it was stopped first. */
    static boolean run(PointStore store, BooleanSupplier shouldStop) {
        // A single search may have to scan a long backlog.
        SearchParameters parameters = new SearchParameters().meter(_ -> {
            if (shouldStop.getAsBoolean()) {
                throw new CancellationException();
            }
        });
        try (MappedView view = new MappedView(store)) {
            return store.columns().stream()
                    .filter(column -> store.graph(column.id()) != null)
                    .map(column -> new SearchWarmup(view, column, parameters))
                    .allMatch(warmup -> JitWarmup.repeatUntilCompiled(warmup::search, shouldStop));
        } catch (CancellationException _) {
            return false;
        }
    }

    private void search() {
        view.begin();
        try {
            int row = (int) (searches++ % QUERIES * view.rowCount() / QUERIES);
            if (view.isLive(row) && view.hasVector(row, column.id())) {
                view.read(row, column.id(), scratch).getDense(column, query, 0);
            }
            view.search(column, query, 0, K, parameters);
        } finally {
            view.end();
        }
    }
}
