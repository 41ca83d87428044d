package io.grape.store.admission;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.PayloadReader;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.update.CompiledBatch;
import io.grape.engine.update.PointDraft;
import io.grape.model.PointId;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.store.apply.Candidates;
import io.grape.store.apply.ExaminedRows;
import io.grape.store.apply.Ownership;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.DamagedPoints;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;

/**
 * Finds the {@link Candidates} of an update on the leader, in slices. Each slice reads the latest state of the store, because
 * apply examines the points that change meanwhile. A scan may end without candidates, which leaves the work to apply.
 * On a sole replica, it also verifies the values that apply will read.
 *
 * <p>Used by one thread at a time.
 */
public final class CandidateScan {
    /** Work per slice, in bytes of payload processed. */
    private static final int SLICE_COST = 512 << 10;

    private static final int ROW_COST = 64;
    private static final int LOOKUP_COST = 4096;

    /** A compaction or a schema change makes the scan start again, at most this often. */
    private static final int MAX_RESTARTS = 2;

    private final RequestView request;
    private final HostedGroup group;
    private final List<Update> operations;
    private final long operationBytes;
    private @Nullable Pass pass;
    private int restarts;

    /** @param operationBytes the heap that the operations take once they are compiled */
    CandidateScan(RequestView request, HostedGroup group, List<Update> operations, long operationBytes) {
        this.request = request;
        this.group = group;
        this.operations = operations;
        this.operationBytes = operationBytes;
    }

    /** Estimates the heap that the scan holds. */
    public long heapBytes() {
        return operationBytes + (pass == null ? 0 : pass.found.length());
    }

    /**
     * Does a few milliseconds of work, and returns whether the scan has ended.
     *
     * @throws GrapeException if the update must be rejected, because it needs damaged data
     */
    public boolean runSlice() {
        try {
            return advance();
        } catch (DamagedPointException needed) {
            throw DamagedPoints.error(Objects.requireNonNull(pass).collection, needed);
        } catch (VectorsException ex) {
            if (ex.reason() == Reason.STORE_CLOSED) {
                return true;
            }
            throw DamageCheck.unavailable(ex, group.data());
        } catch (GrapeException rejection) {
            if (rejection.code() == ErrorCode.DATA_CORRUPT) {
                throw rejection;
            }
            // Only apply can tell a retry, which must get its recorded outcome, from a new write.
            return true;
        }
    }

    private boolean advance() {
        // The schema and the points must be at least as recent as the index, so it is read first.
        long index = group.appliedIndex().getAsLong();
        Collection current = group.data().catalog().live(request.collectionId());
        if (current == null
                || !current.matchesName(request.nameHash())
                || !group.status().isLeader()) {
            return true;
        }
        if (pass != null && !current.equals(pass.collection)) {
            pass.view.close();
            pass = null;
            if (++restarts > MAX_RESTARTS) {
                return true;
            }
        }
        if (pass == null) {
            pass = new Pass(current, index);
        }
        return pass.runSlice();
    }

    /** Releases the scan. If it has found all candidates, points the request at a copy of its frame that has them. */
    public void finish() {
        if (pass != null) {
            pass.view.close();
            if (pass.isComplete && pass.fitsEntry() && pass.batch.hasConditionalScan()) {
                pass.found.attachTo(request);
            }
        }
    }

    /** The progress through one store under one schema. */
    private final class Pass {
        final Collection collection;
        final Candidates.Builder found;
        final StoreView view;
        private final CompiledBatch batch;
        private final ExaminedRows examined;
        private final BitSet shards = Ownership.shardsOf(request);
        private final RequestTrace trace = group.data().beginTrace(request);
        private final Row scratch = new Row();
        private final boolean verifies = DamageCheck.mustVerifyMatches(operations, group.data());
        private final boolean rewritesRows =
                operations.stream().map(Updates::unwrapped).anyMatch(Update.DeleteVectors.class::isInstance);
        private IntIterator rows;
        private long cost;
        private boolean isComplete;

        Pass(Collection collection, long index) {
            this.collection = collection;
            found = new Candidates.Builder(index);
            batch = new CompiledBatch(
                    operations, collection.schema(), group.data().featureVersion());
            examined = new ExaminedRows(batch, collection);
            rows = examined.iterator();
            view = collection.store().newView();
        }

        boolean fitsEntry() {
            return request.length() + found.length() <= MessageLimits.MAX_ENTRY_BYTES;
        }

        boolean runSlice() {
            trace.resume();
            view.begin();
            try {
                cost = 0;
                while (cost < SLICE_COST && !isComplete) {
                    step();
                }
                trace.addRowsRead(view.rowsRead());
            } finally {
                view.end();
            }
            trace.pause();
            if (isComplete) {
                trace.setPlan(examined::describe);
                trace.finish(ErrorCode.OK);
            }
            return isComplete || !(fitsEntry() || verifies);
        }

        private void step() {
            if (!examined.isComplete()) {
                cost += LOOKUP_COST;
                examined.step(view, work -> cost += work / PayloadReader.COST_PER_BYTE);
                rows = examined.iterator();
            } else if (rows.hasNext()) {
                cost += ROW_COST;
                test(rows.next());
            } else {
                isComplete = true;
            }
        }

        private void test(int row) {
            if (!view.isLive(row)) {
                return;
            }
            PointId id = new PointId(view.idHigh(row), view.idLow(row));
            if (shards.get(group.data().shards().shardOf(collection.id(), id.high(), id.low()))) {
                var point = new PointDraft(id, collection.schema().sharding(), view, row, Long.MAX_VALUE, scratch);
                if (batch.selects(point)) {
                    if (fitsEntry()) {
                        found.add(id);
                    }
                    if (verifies) {
                        verify(row);
                    }
                }
                cost += point.finishStep();
            }
        }

        /** An edit of the payload leaves dense vectors unread, and they may be far larger than the memory. */
        private void verify(int row) {
            try {
                cost += view.read(row, Row.PAYLOAD, scratch).valueBytes();
                for (Column column : view.columns()) {
                    if (rewritesRows || column.kind() != Column.Kind.DENSE) {
                        cost += view.read(row, column.id(), scratch).valueBytes();
                    }
                }
            } catch (DamagedPointException recordedByStore) {
                DamageCheck.check(operations, collection, group.data());
            }
        }
    }
}
