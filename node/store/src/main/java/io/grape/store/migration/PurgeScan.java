package io.grape.store.migration;

import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PurgeRowsEncoder;
import io.grape.model.PointId;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.vectors.PointReader;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.util.ArrayDeque;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hidden rows that a migration left in a group, one batch at a time. Replicas order their rows differently, so
 * the leader lists each batch in a {@code PurgeRows} entry. Nothing adds rows to the shard meanwhile, so one pass suffices,
 * and a new leader starts its own.
 *
 * <p>Not thread-safe, but the apply thread may write meanwhile.
 */
public final class PurgeScan implements AutoCloseable {
    private static final int POLLS_PER_STEP = 512;
    private static final int IDS_PER_POLL = 32;

    /** The result of a {@link #step}. */
    public enum State {
        /** The next batch is incomplete. */
        SCANNING,
        /** The batch must be deleted before the scan continues. */
        DELETING,
        /** The replica has no rows of the shard. */
        FINISHED
    }

    private final ShardScope scope;
    private final int batchRows;
    private final ArrayDeque<Collection> remaining;
    private final ArrayDeque<PointId> batch = new ArrayDeque<>();
    private @Nullable PointReader reader;
    private boolean isAtEnd;
    private boolean isBatchComplete;

    /** Creates a scan of the given collections, with at most {@code batchRows} rows in each batch. */
    public PurgeScan(ShardScope scope, Catalog<Collection> catalog, int batchRows) {
        this.scope = scope;
        this.batchRows = batchRows;
        this.remaining = new ArrayDeque<>(catalog.allIncludingDropped());
    }

    /**
     * Examines a bounded number of ids. Two batches are always separated by a result of {@code SCANNING}.
     *
     * @param catalog the replica's current collections
     * @throws VectorsException with {@code STORE_CLOSED} if a store was discarded; the caller must start a new scan
     */
    public State step(Catalog<Collection> catalog) {
        if (!remaining.isEmpty()
                && catalog.byIdIncludingDropped(remaining.element().id()) == null) {
            batch.clear();
            isBatchComplete = false;
            isAtEnd = true;
        }
        if (isBatchComplete) {
            removeDeleted();
            isBatchComplete = !batch.isEmpty();
            return isBatchComplete ? State.DELETING : State.SCANNING;
        }
        for (int polls = 0; polls < POLLS_PER_STEP && !remaining.isEmpty(); polls++) {
            if (isAtEnd) {
                close();
                remaining.remove();
                isAtEnd = false;
            } else if (poll(remaining.element())) {
                isBatchComplete = true;
                return State.DELETING;
            }
        }
        return remaining.isEmpty() ? State.FINISHED : State.SCANNING;
    }

    /** Looks for the next row, and returns whether the batch is complete. */
    private boolean poll(Collection collection) {
        PointReader rows = reader == null ? scope.scan(collection.store()).skipValues() : reader;
        reader = rows;
        switch (rows.next(IDS_PER_POLL, scope.filter(collection.id()))) {
            case POINT -> batch.add(new PointId(rows.row().idHigh(), rows.row().idLow()));
            case END -> isAtEnd = true;
            case PAUSE -> {}
        }
        return batch.size() == batchRows || (isAtEnd && !batch.isEmpty());
    }

    private void removeDeleted() {
        try (StoreView view = remaining.element().store().newView()) {
            view.begin();
            while (!batch.isEmpty()
                    && view.find(batch.element().high(), batch.element().low()) == StoreView.NO_ROW) {
                batch.remove();
            }
        }
    }

    /** Encodes the command that deletes the current batch, and returns its length in bytes. */
    public int encodeBatch(long migrationId, MutableDirectBuffer buffer) {
        PurgeRowsEncoder command = new PurgeRowsEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .shard(scope.shard())
                .migrationId(migrationId)
                .collectionId(remaining.element().id());
        PurgeRowsEncoder.RowsEncoder rows = command.rowsCount(batch.size());
        batch.forEach(id -> rows.next().idHigh(id.high()).idLow(id.low()));
        return command.limit();
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
