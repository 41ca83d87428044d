package io.grape.store.migration;

import io.grape.model.PointId;
import io.grape.shards.migration.MigrationLimits;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the digest of an outgoing shard up to date in bounded steps, outside the log. It scans one snapshot of each store,
 * and then follows the store's history: for each changed point, it subtracts the old row and adds the new one.
 *
 * <p>The result depends only on the rows, so it is equal on all replicas and need not be saved. It is also independent of
 * the change tracking that drives the copy, whose omissions it therefore reveals. Compaction and snapshots preserve
 * sequence numbers, so a replaced store is scanned again only if it lacks the history.
 *
 * <p>Not thread-safe, but the apply thread may write meanwhile.
 */
public final class ExportDigest implements AutoCloseable {
    /** Work per step, in bytes read. */
    private static final int STEP_COST = 256 << 10;
    /** Cost of examining only the id of a row. */
    private static final int ID_COST = 32;

    private static final int IDS_PER_POLL = 32;
    private static final int WRITES_PER_WINDOW = 1024;

    private final ShardScope scope;
    private final Supplier<Catalog<Collection>> catalog;
    private final Map<Integer, StoreDigest> stores = new TreeMap<>();
    private final Row before = new Row();
    private final Row after = new Row();
    private long budget;
    private long changedCost;

    /** Creates a digest that has read nothing. {@code catalog} supplies the source replica's current collections. */
    public ExportDigest(ShardScope scope, Supplier<Catalog<Collection>> catalog) {
        this.scope = scope;
        this.catalog = catalog;
    }

    /**
     * Does one step, and returns whether the digest includes every write that was published before the call.
     *
     * @throws VectorsException if a store is closed or a row is corrupt; a later call may succeed
     */
    public boolean advance() {
        Catalog<Collection> current = catalog.get();
        stores.keySet().stream()
                .filter(id -> current.byIdIncludingDropped(id) == null)
                .toList()
                .forEach(this::forget);
        budget = STEP_COST;
        for (Collection collection : current.allIncludingDropped()) {
            try {
                if (!stores.computeIfAbsent(collection.id(), _ -> new StoreDigest(collection))
                        .advance(collection.store())) {
                    return false;
                }
            } catch (DamagedPointException damage) {
                // The row can be neither added nor subtracted. A later snapshot may no longer contain it.
                forget(collection.id());
                throw damage;
            }
        }
        return true;
    }

    /** Returns the total {@link MigrationLimits#cost} of copying the changes seen so far. */
    public long changedCost() {
        return changedCost;
    }

    /** Returns a digest with a part for each existing column. Valid after {@link #advance} has returned true. */
    ShardDigest result() {
        ShardDigest result = new ShardDigest();
        stores.forEach((id, store) -> {
            result.copyPart(store.digest, ShardDigest.part(id, Row.PAYLOAD));
            store.columns.forEach(column -> result.copyPart(store.digest, ShardDigest.part(id, column.id())));
        });
        return result;
    }

    private void forget(int collectionId) {
        StoreDigest removed = stores.remove(collectionId);
        if (removed != null) {
            removed.closeScan();
            removed.view.close();
        }
    }

    @Override
    public void close() {
        List.copyOf(stores.keySet()).forEach(this::forget);
    }

    /** The digest of one collection. It has the {@link #changed} points as of the window's start, and all others as of its end. */
    private final class StoreDigest {
        private static final long NOT_STARTED = -1;

        private final int collectionId;
        private final ShardDigest digest = new ShardDigest();
        /** Ids instead of row numbers, which a compaction changes. */
        private final LinkedHashSet<PointId> changed = new LinkedHashSet<>();

        private CollectionStore store;
        private StoreView view;
        private @Nullable PointReader scan;
        private List<Column> columns = List.of();
        private long windowStart;
        private long windowEnd = NOT_STARTED;

        StoreDigest(Collection collection) {
            collectionId = collection.id();
            store = collection.store();
            view = store.newView();
        }

        boolean advance(CollectionStore current) {
            if (!current.equals(store) && !tryMoveTo(current)) {
                forget(collectionId);
                return false;
            }
            try {
                return scanSnapshot() && followWrites();
            } finally {
                view.end();
            }
        }

        private boolean tryMoveTo(CollectionStore replacement) {
            StoreView previous = view;
            view = replacement.newView();
            previous.close();
            boolean hasHistory = view.begin().rewindTo(changed.isEmpty() ? windowEnd : windowStart);
            view.end();
            store = replacement;
            return scan == null && hasHistory;
        }

        private boolean scanSnapshot() {
            PointReader reader = scan;
            if (windowEnd == NOT_STARTED) {
                closeScan();
                reader = scope.scan(store);
                scan = reader;
                windowEnd = reader.holdSnapshot();
            }
            while (reader != null && scan != null && budget > 0) {
                budget -= IDS_PER_POLL * ID_COST;
                switch (reader.next(IDS_PER_POLL, scope.filter(collectionId))) {
                    case POINT -> {
                        digest.add(collectionId, reader.row());
                        budget -= reader.row().encodedLength();
                    }
                    case END -> closeScan();
                    case PAUSE -> {}
                }
            }
            return scan == null;
        }

        private void closeScan() {
            if (scan != null) {
                scan.close();
                scan = null;
            }
        }

        private boolean followWrites() {
            long latest = view.begin().sequence();
            while (windowEnd < latest || !changed.isEmpty()) {
                if (budget <= 0) {
                    return false;
                }
                if (changed.isEmpty()) {
                    startWindow(Math.min(latest, windowEnd + WRITES_PER_WINDOW));
                } else {
                    update(changed.getFirst());
                    changed.removeFirst();
                }
            }
            // Read last, because a column that was dropped meanwhile is missing from some of the rows.
            columns = view.columns();
            return true;
        }

        private void startWindow(long end) {
            moveTo(end);
            windowStart = windowEnd;
            view.forEachChangedRow(windowStart, row -> {
                budget -= ID_COST;
                if (scope.contains(collectionId, view.idHigh(row), view.idLow(row))) {
                    changed.add(new PointId(view.idHigh(row), view.idLow(row)));
                }
            });
            windowEnd = end;
        }

        /** Reads both rows first, so that a failure changes nothing. */
        private void update(PointId id) {
            boolean existed = tryRead(id, windowStart, before);
            boolean exists = tryRead(id, windowEnd, after);
            if (existed) {
                digest.remove(collectionId, before);
            }
            if (exists) {
                digest.add(collectionId, after);
            }
            changedCost += MigrationLimits.cost(exists ? after.encodedLength() : 0);
        }

        private boolean tryRead(PointId id, long sequence, Row target) {
            moveTo(sequence);
            int row = view.find(id.high(), id.low());
            budget -= MigrationLimits.cost(
                    row == StoreView.NO_ROW ? 0 : view.read(row, target).encodedLength());
            return row != StoreView.NO_ROW;
        }

        private void moveTo(long sequence) {
            if (!view.begin().rewindTo(sequence)) {
                throw new IllegalStateException("collection " + collectionId + " has no snapshot " + sequence);
            }
        }
    }
}
