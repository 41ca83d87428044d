package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.update.CompiledBatch;
import io.grape.engine.update.PointDraft;
import io.grape.engine.update.RewriteBudget;
import io.grape.model.PointId;
import io.grape.store.catalog.Collection;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.request.DamagedPoints;
import io.grape.store.request.UpdateCounts;
import io.grape.store.state.EntryTask;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies one {@code Update} entry in slices. A dry run finds any error and the space needed, so a rejected entry
 * changes nothing. A second run repeats the same steps and writes the results, which are published together.
 *
 * <p>A sole replica can meet a damaged point that the leader's checks missed, above all in a replay. The write may have been
 * acknowledged, and stopping would stop every collection. It is therefore applied to all other points, as if the damage had
 * come just after it, and reported as failed.
 *
 * <p>Apart from the request and its rows, the task holds one point, a few edited payloads and at most three bits per row. Apply thread only.
 */
final class UpdateTask implements EntryTask {
    /** Work per slice, in bytes of payload processed. */
    private static final int SLICE_COST = 128 << 10;

    /** Cost of starting or finishing a point or running a step, apart from the payload. */
    private static final int STEP_COST = 64;

    /** The dry run keeps its first results up to this size, so that a small update edits each payload only once. */
    private static final int MAX_KEPT_BYTES = 128 << 10;

    private enum Phase {
        DRY_RUN,
        WRITE,
        DONE
    }

    private final CompiledBatch batch;
    private final BitSet shards;
    private final Expiry expiry;
    private final long index;
    private final StorageAllowance allowance;
    private final Collection collection;
    private final PointWriter writer;
    private final DataStateMachine state;
    private final WriteDeduplicator outcome;
    private final RequestTrace trace;
    private final Row scratch = new Row();
    private final RoaringBitmap changedRows = new RoaringBitmap();
    private final IntArrayList listedRows = new IntArrayList();
    private final ExaminedRows examined;
    private final RewriteBudget budget;
    private final List<ExpiryBatch.Expired> replacedExpired = new ArrayList<>();
    private final Map<PointId, PointDraft> editedPayloads = new HashMap<>();

    private Phase phase = Phase.DRY_RUN;
    private Iterator<PointId> listedIds;
    private IntIterator rows;
    private @Nullable PointDraft draft;
    private Iterator<CompiledBatch.Step> steps = Collections.emptyIterator();
    private @Nullable GrapeException error;
    private @Nullable PointId errorId;
    private @Nullable DamagedPointException damage;
    private long requiredBytes;
    private long sequenceBeforeWrite;
    private long changed;
    private int nextListedRow;
    private int inserted;
    private int replaced;

    UpdateTask(
            CompiledBatch batch,
            ExaminedRows examined,
            RequestView request,
            StorageAllowance allowance,
            Collection collection,
            long index,
            DataStateMachine state,
            WriteDeduplicator outcome,
            RequestTrace trace) {
        this.batch = batch;
        this.shards = Ownership.shardsOf(request);
        this.expiry = state.expiryFor(request, collection);
        this.index = index;
        this.allowance = allowance;
        this.collection = collection;
        this.writer = state.beginWrite(collection, index);
        this.state = state;
        this.outcome = outcome;
        this.trace = trace;
        budget = new RewriteBudget();
        this.examined = examined;
        rows = examined.iterator();
        listedIds = batch.listedIds().iterator();
    }

    @Override
    public boolean runSlice() {
        trace.resume();
        StoreView view = collection.store().writerView();
        long rowsBefore = view.rowsRead();

        boolean isDone = advance();
        trace.addRowsRead(view.rowsRead() - rowsBefore);
        trace.pause();
        // The cost of a write by id follows from its size, and a bulk load would fill the log.
        if (isDone && !batch.scans().isEmpty()) {
            trace.setPlan(examined::describe);
            trace.finish(error == null ? ErrorCode.OK : error.code());
        }
        return isDone;
    }

    private boolean advance() {
        if (!examined.isComplete()) {
            examined.step(collection.store().writerView(), WorkMeter.UNLIMITED);
            rows = examined.iterator();
            return false;
        }
        for (long cost = 0; cost < SLICE_COST && phase != Phase.DONE; cost += STEP_COST) {
            PointDraft current = draft;
            if (current == null) {
                startNextPoint();
            } else {
                cost += phase == Phase.DRY_RUN ? checkWithinBudget(current) : write(current);
            }
        }
        return phase == Phase.DONE;
    }

    private void startNextPoint() {
        StoreView view = collection.store().writerView();
        if (listedIds.hasNext()) {
            PointId id = listedIds.next();
            if (isTargeted(id)) {
                start(id, view, findListed(id, view));
            } else {
                error = new GrapeException(
                        ErrorCode.MALFORMED_MESSAGE,
                        "point " + id + " is not in the request's shards; correct the client's encoder");
                finishDryRun();
            }
        } else if (rows.hasNext()) {
            int row = rows.next();
            if (view.isLive(row)) {
                PointId id = new PointId(view.idHigh(row), view.idLow(row));
                if (isTargeted(id) && !batch.listedIds().contains(id)) {
                    start(id, view, row);
                }
            }
        } else if (phase == Phase.DRY_RUN) {
            finishDryRun();
        } else {
            finishWrite();
        }
    }

    private void finishWrite() {
        Set<String> members = batch.editedMembers();
        if (members != null) {
            long lastSequence = collection.store().writerView().sequence();
            collection.store().payloadIndex().onPayloadsEdited(sequenceBeforeWrite, lastSequence, members);
        }
        writer.publish();
        state.stores().updatedBytes().addAndGet(requiredBytes);
        if (damage == null) {
            outcome.finish(new UpdateCounts(Math.clamp(changed, 0, Integer.MAX_VALUE), inserted, replaced));
        } else {
            GrapeException skipped = DamagedPoints.error(collection, damage);
            state.skipPoint(skipped);
            outcome.finishRejected(new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    "the write has changed the intact points, so do not repeat it, but "
                            + DamagedPoints.withoutCause(skipped.details().subject())));
        }
        // Deleting an expired point does not count as a change, but the change feed must show it.
        state.effects().record(index, changed > 0 || !changedRows.isEmpty());
        state.effects().recordReplacedExpired(index, ExpiryBatch.asDeletes(replacedExpired));
        phase = Phase.DONE;
    }

    /** The listed ids are distinct, so a row that the dry run found stays valid until its point is written. */
    private int findListed(PointId id, StoreView view) {
        if (phase == Phase.WRITE) {
            return listedRows.getInt(nextListedRow++);
        }
        int row = view.find(id.high(), id.low());
        listedRows.addInt(row);
        return row;
    }

    private boolean isTargeted(PointId id) {
        return shards.get(state.shards().shardOf(collection.id(), id.high(), id.low()));
    }

    private void start(PointId id, StoreView view, int row) {
        draft = editedPayloads.remove(id);
        if (draft != null) {
            steps = Collections.emptyIterator();
            return;
        }
        long version = writer.versionOf(id.high(), id.low());
        draft = new PointDraft(id, collection.schema().sharding(), view, row, version, scratch).expiringBy(expiry);
        steps = examined.isKnownMatch(row) ? batch.stepsOfSelected(draft) : batch.steps(draft);
    }

    /** Replicas may hold their rows in different orders, so they all report the error of the lowest id. */
    private boolean precedesError(PointId id) {
        return errorId == null || id.compareTo(errorId) < 0;
    }

    /** An exhausted budget takes precedence over the errors of points, not all of which have been found yet. */
    private long checkWithinBudget(PointDraft point) {
        long excessBefore = RewriteBudget.excessBytes(point);
        long cost = check(point);
        GrapeException exhausted = budget.charge(RewriteBudget.excessBytes(point) - excessBefore);
        if (exhausted != null) {
            error = exhausted;
            finishDryRun();
        }
        return cost;
    }

    /** Runs the point's next step or measures its result, and returns the cost. */
    private long check(PointDraft point) {
        try {
            if (steps.hasNext()) {
                count(steps.next().action().apply(point));
                return point.finishStep();
            }
            requiredBytes += point.requiredBytes(collection.schema());
            if (point.effect() != PointDraft.Effect.NONE && point.row() != StoreView.NO_ROW) {
                changedRows.add(point.row());
            }
            if (point.effect() == PointDraft.Effect.PAYLOAD && requiredBytes <= MAX_KEPT_BYTES) {
                editedPayloads.put(point.id(), point);
            }
        } catch (DamagedPointException skipped) {
            damage = skipped;
        } catch (GrapeException rejection) {
            if (precedesError(point.id())) {
                error = rejection;
                errorId = point.id();
            }
        }
        draft = null;
        return point.finishStep() + scratch.encodedLength();
    }

    private void count(CompiledBatch.Outcome result) {
        changed += result == CompiledBatch.Outcome.SKIPPED ? 0 : 1;
        inserted += result == CompiledBatch.Outcome.INSERTED ? 1 : 0;
        replaced += result == CompiledBatch.Outcome.REPLACED ? 1 : 0;
    }

    private void finishDryRun() {
        GrapeException rejection = error != null
                ? error
                : allowance.check(requiredBytes, state.stores().updatedBytes().get());
        if (rejection != null) {
            error = rejection;
            outcome.finishRejected(rejection);
            phase = Phase.DONE;
            return;
        }
        listedIds = batch.listedIds().iterator();
        rows = changedRows.getIntIterator();
        sequenceBeforeWrite = collection.store().writerView().sequence();
        phase = Phase.WRITE;
    }

    /** Runs the point's next step or stores its result, and returns the cost. */
    private long write(PointDraft point) {
        Row result;
        try {
            if (steps.hasNext()) {
                var _ = steps.next().action().apply(point);
                return point.finishStep();
            }
            result = point.effect() == PointDraft.Effect.PAYLOAD || point.effect() == PointDraft.Effect.ROW
                    ? point.toRow()
                    : scratch;
        } catch (DamagedPointException skipped) {
            damage = skipped;
            draft = null;
            return 0;
        }

        draft = null;
        PointId id = point.id();
        PointDraft.Effect effect = point.effect();
        if (point.removesExpired() && batch.listedIds().contains(id)) {
            replacedExpired.add(new ExpiryBatch.Expired(id, 0, point.listedIdentity()));
        }
        switch (effect) {
            case NONE -> {
                return 0;
            }
            case DELETE -> writer.delete(id.high(), id.low());
            case PAYLOAD -> writer.setPayload(result);
            case ROW -> writer.put(result);
        }
        return effect == PointDraft.Effect.DELETE ? 0 : scratch.encodedLength();
    }
}
