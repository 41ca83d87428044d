package io.grape.store.migration;

import io.grape.shards.migration.group.ShardChanges.Change;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the changes that an outgoing shard spilled to a spill store. Rows are in log order, and only the latest
 * change of a point is live.
 *
 * <pre>
 * Spilled change v1, little-endian
 * id (128 bits)                                        version    payload
 * point id, high half XOR a hash of the collection id  log index  int collectionId
 * </pre>
 *
 * <p>If the ids of two collections collide, a change is missed and the digests differ, which aborts the migration.
 * Not thread-safe, but the apply thread may append meanwhile.
 */
public final class SpilledChanges implements AutoCloseable {
    private static final int NOT_STARTED = -1;
    private static final int ROWS_PER_COUNT = 256;

    private final StoreView view;
    private final long afterIndex;
    private final Row scratch = new Row();
    private int nextRow = NOT_STARTED;
    private int endRow;

    /** Creates a reader of the changes after a log index. */
    SpilledChanges(CollectionStore store, long afterIndex) {
        this.view = store.newView();
        this.afterIndex = afterIndex;
    }

    /** Appends and publishes changes, which must be in log order. Apply thread only. */
    public static void append(CollectionStore store, List<Change> changes) {
        Row row = new Row();
        UnsafeBuffer payload = new UnsafeBuffer(new byte[Integer.BYTES]);
        for (Change change : changes) {
            payload.putInt(0, change.collectionId(), ByteOrder.LITTLE_ENDIAN);
            row.reset(change.idHigh() ^ hash(change.collectionId()), change.idLow(), change.index());
            store.put(row.putPayload(payload, 0, Integer.BYTES));
        }
        store.publish();
    }

    /** Counts the changes after a log index. Stops soon after {@code limit} is exceeded. */
    public static long count(CollectionStore store, long afterIndex, long limit) {
        MutableLong count = new MutableLong();
        try (SpilledChanges changes = new SpilledChanges(store, afterIndex)) {
            while (!changes.isFinished() && count.get() <= limit) {
                changes.poll(ROWS_PER_COUNT, _ -> count.increment());
            }
        }
        return count.get();
    }

    private static long hash(int collectionId) {
        return collectionId * 0x9E37_79B9_7F4A_7C15L;
    }

    /** Returns whether the rows that existed at the first {@link #poll} have been read. */
    boolean isFinished() {
        return nextRow == endRow;
    }

    /**
     * Examines up to {@code maxRows} rows. A row that was replaced since the first call is skipped: its replacement was
     * either on the heap when the round read it, or belongs to the next round.
     */
    void poll(int maxRows, Consumer<Change> consumer) {
        view.begin();
        try {
            if (nextRow == NOT_STARTED) {
                endRow = view.rowCount();
                nextRow = firstRow();
            }
            for (int remaining = maxRows; remaining > 0 && nextRow < endRow; remaining--, nextRow++) {
                if (view.isLive(nextRow)) {
                    Row row = view.read(nextRow, scratch);
                    int collectionId = row.buffer().getInt(row.offset(Row.PAYLOAD), ByteOrder.LITTLE_ENDIAN);
                    consumer.accept(
                            new Change(collectionId, row.idHigh() ^ hash(collectionId), row.idLow(), row.version()));
                }
            }
        } finally {
            view.end();
        }
    }

    private int firstRow() {
        int low = 0;
        int high = endRow;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (view.version(middle) > afterIndex) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    @Override
    public void close() {
        view.close();
    }
}
