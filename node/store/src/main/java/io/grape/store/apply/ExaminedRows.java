package io.grape.store.apply;

import io.grape.engine.index.HiddenShards;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.RowSelection;
import io.grape.engine.trace.PlanText;
import io.grape.engine.update.CompiledBatch;
import io.grape.model.filter.Filter;
import io.grape.model.key.StoredIds;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.SequenceHistory;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects, in steps, the rows on which the filters of an update must run: either those that no index excludes, or the leader's
 * {@link Candidates} and the rows changed since. Both include every match, so the choice cannot affect the result. Not thread-safe.
 */
public final class ExaminedRows {
    private static final int CANDIDATES_PER_STEP = 1024;

    private final CompiledBatch batch;
    private final Collection collection;
    private final Iterator<CompiledBatch.Scan> scans;
    private final Set<String> usedIndexes = new TreeSet<>();
    private final RoaringBitmap rows = new RoaringBitmap();
    private final RoaringBitmap knownMatches = new RoaringBitmap();
    private @Nullable Candidates candidates;

    /** Prepares to look up the filters in the indexes. */
    public ExaminedRows(CompiledBatch batch, Collection collection) {
        this.batch = batch;
        this.collection = collection;
        scans = batch.scans().iterator();
    }

    /** Uses the candidates instead, or returns false if the changes since their index are unknown. Apply thread only. */
    boolean tryUse(Candidates found) {
        long sequence = collection.history().sequenceAt(found.index());
        if (sequence == SequenceHistory.UNKNOWN) {
            return false;
        }
        collection.store().writerView().forEachChangedRow(sequence, rows::add);
        candidates = found;
        usedIndexes.add("(leader)");
        return true;
    }

    /** Returns whether all steps have run. */
    public boolean isComplete() {
        return candidates == null ? !scans.hasNext() : !candidates.hasNext();
    }

    /** Adds the rows of one filter, or of some candidates. */
    public void step(StoreView view, WorkMeter meter) {
        if (candidates != null) {
            addCandidates(view, candidates);
            return;
        }
        CompiledBatch.Scan scan = scans.next();
        StoredIds key = scan.key();
        if (key == null || scan.maxPoints() == Integer.MAX_VALUE) {
            addPossibleMatches(view, scan.filter(), key, meter);
        } else {
            addFirstPoints(view, key, scan.maxPoints());
        }
    }

    private void addCandidates(StoreView view, Candidates found) {
        for (int i = 0; i < CANDIDATES_PER_STEP && found.hasNext(); i++) {
            int row = found.findNext(view);
            // A row that is already present has changed since the leader tested it.
            if (row != StoreView.NO_ROW && rows.checkedAdd(row)) {
                knownMatches.add(row);
            }
        }
    }

    private void addPossibleMatches(StoreView view, Filter filter, @Nullable StoredIds key, WorkMeter meter) {

        try (PayloadSearcher searcher = collection
                .store()
                .payloadIndex()
                .searcher(view, collection.schema(), batch.featureVersion(), HiddenShards.NONE, meter)) {
            RowSelection selection = (key == null ? searcher : searcher.withinKeys(List.of(key))).select(filter);
            rows.or(selection.scanCandidates());
            usedIndexes.addAll(selection.indexes());
        }
    }

    /** Replicas number their rows differently, but agree on the order of ids. */
    private void addFirstPoints(StoreView view, StoredIds key, int maxPoints) {
        long prefix = key.keyRecord().high();
        RowCursor cursor = view.ascendingIds(prefix + 1, 0, prefix | ~StoredIds.PREFIX_MASK, WorkMeter.UNLIMITED);
        for (int count = 0; count < maxPoints; count++) {
            int row = cursor.next();
            if (row == StoreView.NO_ROW) {
                break;
            }
            rows.add(row);
        }
    }

    /** Returns the rows so far in ascending order, some of which may not be live. Valid until the next step. */
    public IntIterator iterator() {
        return rows.getIntIterator();
    }

    /** Returns whether {@link CompiledBatch#selects} is known to hold for a row. */
    boolean isKnownMatch(int row) {
        return knownMatches.contains(row);
    }

    /** Returns the plan for the slow-request log. */
    public String describe() {
        return PlanText.ofWrite(batch.filters(), usedIndexes, rows.getLongCardinality());
    }
}
