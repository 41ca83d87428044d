package io.grape.vectors;

import static java.util.Objects.requireNonNull;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.recall.Calibration;
import io.grape.vectors.recall.QuerySample;
import io.grape.vectors.recall.RecallAudit;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchStrategy;
import java.nio.ByteOrder;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Repeats the sampled searches of a column exactly and at rising efforts, and reports what each missed. Not thread-safe. */
public final class RecallAuditor implements AutoCloseable {
    private final PointStore store;
    private final Column column;
    private final double[] misses = new double[Calibration.LEVELS];
    private final BiConsumer<QuerySample, Calibration> auditor = this::audit;
    private @Nullable MappedView view;

    public RecallAuditor(PointStore store, Column column) {
        this.store = store;
        this.column = column;
    }

    /** Returns whether an audit is due; see {@link RecallAudit#hasSample}. It waits until its exact search can read codes. */
    public boolean hasSample(boolean isUrgent) {
        RecallAudit audit = store.findRecallAudit(column.id());
        if (audit == null || !audit.hasSample(isUrgent)) {
            return false;
        }
        StoreGraph graph = store.graph(column.id());
        return graph == null || graph.graph().bounds().isCaughtUp();
    }

    /**
     * Runs such an audit.
     *
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED or CORRUPT_FILE
     */
    public void auditNext(boolean isUrgent) {
        store.recallAudit(column.id()).auditNext(isUrgent, auditor);
    }

    private void audit(QuerySample sample, Calibration calibration) {
        if (view == null) {
            view = new MappedView(store);
        }
        try {
            if (measure(view.begin(), sample, calibration.servedLevel())) {
                calibration.add(misses, sample.target(), sample.defaultEf(), sample.k());
            }
        } catch (DamagedPointException _) {
            // The store has recorded the point for repair, and this query has no true results.
        } finally {
            view.end();
            sample.parameters().filter(null);
        }
    }

    /** Fills {@link #misses}, or returns false if the query has no results. */
    private boolean measure(MappedView snapshot, QuerySample sample, int currentLevel) {
        sample.parameters().exact(true);
        Hits exact = search(snapshot, sample);
        // Only the best few results of a partition survive the merge with the others.
        int needed = Math.min(
                exact.count(), (int) Math.ceil(sample.k() * sample.parameters().share()) + 1);
        if (needed == 0) {
            return false;
        }
        float worst = similarity(exact, needed - 1);
        boolean isFinal = false;
        for (int level = 0; level < misses.length; level++) {
            // More effort is taken to find no less, but the reported recall must be measured.
            if (isFinal || (level > 0 && misses[level - 1] == 0 && level != currentLevel)) {
                misses[level] = misses[level - 1];
                continue;
            }
            sample.parameters().exact(false).effort(Calibration.effortAt(level));
            Hits hits = search(snapshot, sample);
            int found = 0;
            while (found < Math.min(needed, hits.count()) && similarity(hits, found) >= worst) {
                found++;
            }
            misses[level] = 1 - (double) found / needed;
            isFinal = hits.strategy() == SearchStrategy.EXACT_SCAN
                    || (hits.strategy() == SearchStrategy.QUANTIZED_SCAN && column.kind() == Column.Kind.DENSE);
        }
        return true;
    }

    private Hits search(MappedView snapshot, QuerySample sample) {
        if (column.kind() == Column.Kind.DENSE) {
            return snapshot.search(column, sample.query(), 0, sample.k(), sample.parameters());
        }
        float[][] tokens = new float[sample.bytes() / Float.BYTES / column.dimension()][column.dimension()];
        for (int i = 0; i < sample.bytes() / Float.BYTES; i++) {
            tokens[i / column.dimension()][i % column.dimension()] =
                    sample.query().getFloat(i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
        }
        return requireNonNull(snapshot.searchTokens(column, tokens, sample.k(), sample.parameters()));
    }

    private float similarity(Hits hits, int i) {
        return column.metric().largerIsNearer() ? hits.score(i) : -hits.score(i);
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
