package io.grape.store.admission;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.update.CompiledBatch;
import io.grape.engine.update.PointDraft;
import io.grape.engine.update.RewriteBudget;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.key.StoredIds;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.request.DamagedPoints;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreDamage;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps an update that may need a damaged point out of the log, where it could be applied only in part.
 *
 * <p>The operations are tried on each damaged point that they can reach. They must not read a damaged value, and must
 * either leave the point alone or remove all its damage. No admitted entry therefore changes a point that stays damaged,
 * so entries that are still in flight cannot invalidate the trial. Each instance checks one request.
 */
final class DamageCheck {
    /** Limit on the reads that look for unknown damage. */
    private static final long MAX_VERIFIED_BYTES = 16 << 20;
    /** With more damaged points, every filter is assumed to need one. */
    private static final int MAX_FILTERED_POINTS = 256;

    private final Collection collection;
    private final StoreDamage damage;
    private final StoreView view;
    private final RewriteBudget budget;
    private final Row scratch = new Row();

    private DamageCheck(Collection collection, StoreDamage damage, StoreView view) {
        this.collection = collection;
        this.damage = damage;
        this.view = view;
        this.budget = new RewriteBudget();
    }

    /**
     * Checks the operations of one request. May run concurrently with apply.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} and the id of the point, or with {@code BACK_PRESSURE}
     */
    static void check(List<Update> operations, Collection collection, DataStateMachine state) {
        if (!state.stores().toleratesDamage()) {
            return;
        }
        MappedStore store = MappedStore.of(collection.store());
        try (StoreView view = store.newView()) {
            DamageCheck check = new DamageCheck(collection, store.points().damage(), view.begin());
            check.verifyEditedPoints(operations);
            check.tryOnDamagedPoints(operations, state.featureVersion());
        } catch (DamagedPointException needed) {
            throw DamagedPoints.error(collection, needed);
        } catch (VectorsException ex) {
            throw unavailable(ex, state);
        }
    }

    /** Returns whether a scan must read the points that the filters select, to find damage before apply does. */
    static boolean mustVerifyMatches(List<Update> operations, DataStateMachine state) {
        return state.stores().toleratesDamage()
                && operations.stream()
                        .map(Updates::unwrapped)
                        .anyMatch(operation ->
                                Updates.filter(operation) != null && !(operation instanceof Update.Delete));
    }

    /** Returns the exception to throw if reading a store fails before the log. */
    static RuntimeException unavailable(VectorsException ex, DataStateMachine state) {
        if (ex.reason() != Reason.STORE_CLOSED && !state.quarantine().enterIfCorrupt(ex)) {
            return ex;
        }
        // The retry finds the new store, or learns that the collection is dropped or the replica quarantined.
        return new GrapeException(
                ErrorCode.BACK_PRESSURE, BackPressure.REPLICA_BUSY.details(), BackPressure.REPLICA_BUSY.message(), ex);
    }

    /** Makes the store find damage that nothing has read yet. */
    private void verifyEditedPoints(List<Update> operations) {
        Iterator<PointId> ids =
                operations.stream().flatMap(DamageCheck::editedIds).iterator();
        for (long bytes = 0; bytes < MAX_VERIFIED_BYTES && ids.hasNext(); ) {
            int row = find(ids.next());
            if (row != StoreView.NO_ROW && isIntact(row)) {
                bytes += scratch.encodedLength();
            }
        }
    }

    /** Returns the listed points whose stored values an operation may read. */
    private static Stream<PointId> editedIds(Update operation) {
        return switch (operation) {
            case Update.IfVersion conditional -> editedIds(conditional.update());
            case Update.Upsert upsert ->
                upsert.condition().isAll()
                        ? Stream.empty()
                        : upsert.points().stream().map(Point::id);
            case Update.UpdateVectors update -> update.points().stream().map(Point::id);
            case Update.Keyed keyed ->
                editedIds(keyed.update()).map(new StoredIds(Objects.requireNonNull(Updates.onlyShardKey(keyed)))::of);
            case Update.Delete _, Update.KeyChange _ -> Stream.empty();
            case Update.Selecting edit ->
                edit.selector() instanceof Selector.Ids listed ? listed.ids().stream() : Stream.empty();
        };
    }

    private boolean isIntact(int row) {
        try {
            view.read(row, scratch);
            return true;
        } catch (DamagedPointException recordedByStore) {
            return false;
        }
    }

    private void tryOnDamagedPoints(List<Update> operations, int featureVersion) {
        if (damage.isEmpty()) {
            return;
        }
        // Operations that do not fit the schema are rejected here with the error that apply would give.
        CompiledBatch batch = new CompiledBatch(operations, collection.schema(), featureVersion);
        batch.listedIds().forEach(id -> tryOn(id, batch));
        if (!batch.scans().isEmpty()) {
            List<DamagedPointException> points = collection.store().damagedPoints(MAX_FILTERED_POINTS + 1);
            if (points.size() > MAX_FILTERED_POINTS) {
                throw points.getFirst();
            }
            points.forEach(point -> tryOn(DamagedPoints.idOf(point), batch));
        }
    }

    private void tryOn(PointId id, CompiledBatch batch) {
        int row = find(id);
        if (row == StoreView.NO_ROW || !damage.contains(row) || isIntact(row)) {
            return;
        }
        PointDraft draft = new PointDraft(id, collection.schema().sharding(), view, row, Long.MAX_VALUE, scratch);
        Iterator<CompiledBatch.Step> steps = batch.steps(draft);
        while (steps.hasNext()) {
            long excessBefore = RewriteBudget.excessBytes(draft);
            try {
                var _ = steps.next().action().apply(draft);
            } catch (GrapeException rejection) {
                // Apply reaches the same rejection without reading any more, and records it for retries.
                return;
            }
            GrapeException exhausted = budget.charge(RewriteBudget.excessBytes(draft) - excessBefore);
            if (exhausted != null) {
                throw exhausted;
            }
        }
        if (draft.effect() == PointDraft.Effect.PAYLOAD || draft.effect() == PointDraft.Effect.ROW) {
            draft.readKeptValues();
        }
    }

    private int find(PointId id) {
        return view.find(id.high(), id.low());
    }
}
