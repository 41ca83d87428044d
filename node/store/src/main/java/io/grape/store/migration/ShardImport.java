package io.grape.store.migration;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.MigrationLimits;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@linkplain ChunkRows stream} of one incoming shard to the group's collections, and keeps the digest of what
 * can be read back from them. The caller hides the shard from reads. The heap holds at most one incomplete entry.
 *
 * <pre>
 * Import v1, little-endian
 * size  field         meaning
 *    8  receivedCost  see ImportProgress
 *    4  isMalformed   1 after an invalid entry
 *  4+n  incomplete    the received part of the next entry
 *  4+n  sealedState   a SealedState, or empty before the end of the final round
 *    *  stored        ShardDigest of the stored rows
 *    4  hasExpected   1 if the source's ShardDigest follows
 * </pre>
 *
 * <p>Confined to the apply thread.
 */
public final class ShardImport {
    private final ShardScope scope;
    private final GroupRows group;
    private final ChunkRows stream = new ChunkRows();
    private final Row received = new Row();
    private final Row scratch = new Row();
    private ShardDigest stored = new ShardDigest();
    private @Nullable ShardDigest expected;
    private @Nullable SealedState sealedState;
    private long receivedCost;
    private boolean isMalformed;

    /** Starts the import of a shard of which the group has no rows. */
    public ShardImport(ShardScope scope, GroupRows group) {
        this.scope = scope;
        this.group = group;
    }

    /** Returns the minimum size of a row of a collection. A dense vector takes space even if it is absent. */
    public static int minRowBytes(Collection collection) {
        int bytes = Row.HEADER_BYTES;
        for (Column column : collection.columns()) {
            bytes += column.kind() == Column.Kind.DENSE ? column.vectorBytes() : 0;
        }
        return bytes;
    }

    /** Returns the total {@link MigrationLimits#cost} of the rows and deletions received. */
    public long receivedCost() {
        return receivedCost;
    }

    /** Returns the full size in bytes of the entry that has arrived in part, or 0. */
    public int incompleteEntryBytes() {
        return stream.length() < ChunkRows.HEADER_BYTES ? 0 : nextHeader().length();
    }

    /** Discards the entry that an interrupted attempt left incomplete. */
    public void skipIncompleteEntry() {
        stream.consume(stream.length());
    }

    /** Stores and publishes the entries that a chunk completes. After an invalid one, the copy can only be rejected. */
    public void append(DirectBuffer chunk, int offset, int length) {
        stream.append(chunk, offset, length);
        Set<CollectionStore> written = new LinkedHashSet<>();
        while (!isMalformed && stream.length() - ChunkRows.HEADER_BYTES >= incompleteEntryBytes()) {
            ChunkRows.Header header = nextHeader();
            stream.consume(ChunkRows.HEADER_BYTES);
            isMalformed = header.length() <= 0 || !tryApply(header, stream.peek(header.length()), written);
            stream.consume(Math.max(0, header.length()));
        }
        if (isMalformed) {
            skipIncompleteEntry();
        }
        written.forEach(CollectionStore::publish);
    }

    private ChunkRows.Header nextHeader() {
        return ChunkRows.Header.of(stream.peek(ChunkRows.HEADER_BYTES));
    }

    private boolean tryApply(ChunkRows.Header header, DirectBuffer body, Set<CollectionStore> written) {
        if (header.kind() != ChunkRows.ROW && header.kind() != ChunkRows.DELETED) {
            return tryReadTrailer(header.kind(), body);
        }
        // A row of another shard could overwrite one that the group serves.
        if (!received.decode(body, 0, body.capacity())
                || !scope.contains(header.collectionId(), received.idHigh(), received.idLow())) {
            return false;
        }
        receivedCost += MigrationLimits.cost(body.capacity());
        // The sender waits for this group's catalog, so an unknown collection has been dropped.
        Collection collection = group.catalog().byIdIncludingDropped(header.collectionId());
        if (collection != null) {
            write(collection, header.kind() == ChunkRows.DELETED);
            written.add(collection.store());
        }
        return true;
    }

    private boolean tryReadTrailer(int kind, DirectBuffer body) {
        try {
            if (kind == ChunkRows.SEALED_STATE) {
                sealedState = SealedState.decode(body);
            } else if (kind == ChunkRows.DIGEST) {
                expected = ShardDigest.decode(new ByteCursor(body, 0, body.capacity()));
            }
            return kind == ChunkRows.SEALED_STATE || kind == ChunkRows.DIGEST;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private void write(Collection collection, boolean isDeletion) {
        CollectionStore store = collection.store();
        if (tryReadStored(store)) {
            // A restarted round repeats rows, which need not be stored again.
            if (!isDeletion && scratch.digest() == received.digest()) {
                return;
            }
            stored.remove(collection.id(), scratch);
        }
        if (isDeletion) {
            store.delete(received.idHigh(), received.idLow());
        } else {
            store.put(received);
        }
        if (tryReadStored(store)) {
            stored.add(collection.id(), scratch);
        }
    }

    /** Reads the stored row with the id of the received one into {@link #scratch}. */
    private boolean tryReadStored(CollectionStore store) {
        StoreView view = store.writerView();
        int row = view.find(received.idHigh(), received.idLow());
        if (row == StoreView.NO_ROW) {
            return false;
        }
        try {
            view.read(row, scratch);
            return true;
        } catch (DamagedPointException recordedByStore) {
            // The digests will differ, which aborts the migration instead of stopping the group's only replica.
            return false;
        }
    }

    /**
     * Returns the digest of the sealed state if the stored rows equal the source's in every column that both groups still
     * have, and otherwise one that matches nothing. Reads no rows.
     */
    public ContentDigest digest() {
        if (isMalformed || expected == null || sealedState == null) {
            return ContentDigest.UNMATCHABLE;
        }
        return expected.isMatchedBy(stored, ShardDigest.partsOf(group.catalog()))
                ? sealedState.digest()
                : ContentDigest.UNMATCHABLE;
    }

    /** Adds the source's deduplication windows to the group, as part of the entry at {@code index}. */
    public void mergeClients(long index) {
        if (sealedState != null) {
            sealedState.mergeClientsInto(group, index);
        }
    }

    /** Serializes the state that is not in the stores, deterministically. */
    public void encode(ByteCursor out) {
        byte[] incomplete = new byte[stream.length()];
        stream.peek(incomplete.length).getBytes(0, incomplete);
        out.putLong(receivedCost).putInt(isMalformed ? 1 : 0).putBytes(incomplete);
        out.putBytes(sealedState == null ? new byte[0] : sealedState.encode());
        stored.encode(out);
        out.putInt(expected == null ? 0 : 1);
        if (expected != null) {
            expected.encode(out);
        }
    }

    /** Reads the output of {@link #encode}. Does not access the stores. */
    public static ShardImport decode(ByteCursor in, ShardScope scope, GroupRows group) {
        ShardImport copy = new ShardImport(scope, group);
        copy.receivedCost = in.getLong();
        copy.isMalformed = in.getInt() != 0;
        byte[] incomplete = in.getBytes();
        copy.stream.append(new UnsafeBuffer(incomplete), 0, incomplete.length);
        byte[] sealed = in.getBytes();
        copy.sealedState = sealed.length == 0 ? null : SealedState.decode(new UnsafeBuffer(sealed));
        copy.stored = ShardDigest.decode(in);
        copy.expected = in.getInt() == 0 ? null : ShardDigest.decode(in);
        return copy;
    }
}
