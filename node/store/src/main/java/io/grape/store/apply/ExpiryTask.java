package io.grape.store.apply;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.PayloadReader;
import io.grape.model.PointId;
import io.grape.store.catalog.Collection;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.state.EntryTask;
import io.grape.vectors.search.StoreView;
import java.util.BitSet;

/**
 * Applies one {@code ExpirePoints} entry in slices. The leader chose its points from an earlier state, so each is deleted
 * only if it is still expired and its shard still writable. A late or repeated entry is therefore harmless. Apply thread only.
 */
final class ExpiryTask implements EntryTask {
    /** Work per slice, in the units of a work meter. */
    private static final long SLICE_COST = (128L << 10) * PayloadReader.COST_PER_BYTE;

    private static final long POINT_COST = SLICE_COST / 512;

    private final ExpiryBatch batch;
    private final Collection collection;
    private final long index;
    private final PointWriter writer;
    private final DataStateMachine state;
    private final Expiry expiry;
    private final BitSet skipped = new BitSet();
    private int position;
    private long sliceCost;

    private ExpiryTask(ExpiryBatch batch, Collection collection, long index, DataStateMachine state) {
        this.batch = batch;
        this.collection = collection;
        this.index = index;
        this.writer = state.beginWrite(collection, index);
        this.state = state;
        this.expiry = Expiry.at(collection.schema(), batch.nowMs());
    }

    /** Returns the work of an entry, of which there is none if the schema has changed since the leader read it. */
    static EntryTask of(ExpiryBatch batch, long index, DataStateMachine state) {
        Collection collection = state.catalog().live(batch.collectionId());
        if (collection == null || collection.schema().version() != batch.schemaVersion()) {
            return EntryTask.DONE;
        }
        return collection.schema().expiryField() == null
                ? EntryTask.DONE
                : new ExpiryTask(batch, collection, index, state);
    }

    @Override
    public boolean runSlice() {
        int count = batch.points().size();
        for (sliceCost = 0; sliceCost < SLICE_COST && position < count; position++) {
            sliceCost += POINT_COST;
            ExpiryBatch.Expired point = batch.points().get(position);
            if (mayDelete(point)) {
                writer.delete(point.storedId().high(), point.storedId().low());
            } else {
                skipped.set(position);
            }
        }
        if (position < count) {
            return false;
        }
        if (skipped.cardinality() < count) {
            writer.publish();
            state.onExpired(index, count - skipped.cardinality(), skipped);
        }
        return true;
    }

    private boolean mayDelete(ExpiryBatch.Expired point) {
        PointId id = point.storedId();
        if (state.shards().checkOwnership(collection.id(), id.high(), id.low()) != ErrorCode.OK) {
            return false;
        }
        StoreView view = collection.store().writerView();
        int row = view.find(id.high(), id.low());
        // With the version alone, frequent writes to other fields would keep a point from ever expiring.
        return row != StoreView.NO_ROW
                && (view.version(row) == point.version() || expiry.includes(view, row, cost -> sliceCost += cost));
    }
}
