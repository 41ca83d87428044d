package io.grape.store.migration.staged;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.store.migration.ChunkRows;
import io.grape.store.migration.SealedState;
import io.grape.store.migration.ShardDigest;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.query.StoreView;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The staged copy of one incoming shard: the received {@linkplain ChunkRows stream}, and an index of each point's latest
 * entry in it. Both are rows of a staging store. The heap holds only the last, partial page and the digest.
 *
 * <pre>
 * Staging rows v1
 * kind   id (128 bits)                                          version          payload
 * page   copy number (32), 0 (32), page number (64)             0                16 KiB of the stream
 * index  copy number (32), 1 (1), SHA-256 of the point key (95) stream position  none
 * </pre>
 *
 * <p>A malformed entry or a hash collision makes the digest differ from the source's, which aborts the migration.
 * Confined to the apply thread.
 */
final class StagedCopy {
    static final int NO_STORE = 0;
    private static final int PAGE_BYTES = 16 << 10;
    private static final long INDEX_BIT = 1L << 31;
    private static final long NONE = -1;

    private final int number;
    private final Stores stores;
    private final ShardDigest digest = new ShardDigest();
    private final MessageDigest keyHash = newKeyHash();
    private final UnsafeBuffer tail = new UnsafeBuffer(new byte[PAGE_BYTES]);
    private final Row page = new Row().reset(0, NONE, 0);
    private int storeId = NO_STORE;
    private long length;
    /** Position of the first entry that is not in the index, because it is incomplete. */
    private long indexedLength;

    private long sealedStatePosition = NONE;
    private boolean isMalformed;

    /** Provides the staging stores. */
    interface Stores {
        /** Returns the id of a store for a copy that does not have one yet. */
        int assign();

        CollectionStore get(int storeId);
    }

    /** Creates an empty copy, whose number must differ from that of all others in its store. */
    StagedCopy(int number, Stores stores) {
        this.number = number;
        this.stores = stores;
    }

    private static MessageDigest newKeyHash() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("every Java platform supports SHA-256", ex);
        }
    }

    int storeId() {
        return storeId;
    }

    /** Returns the number of bytes received. */
    long length() {
        return length;
    }

    ShardDigest rowDigest() {
        return digest;
    }

    /** Returns the digest to compare with the sealed source. */
    ContentDigest digest() {
        return isMalformed || sealedStatePosition == NONE
                ? ContentDigest.UNMATCHABLE
                : sealedState().digest(digest);
    }

    SealedState sealedState() {
        return sealedStatePosition == NONE ? SealedState.EMPTY : SealedState.decode(body(sealedStatePosition));
    }

    void skipIncompleteEntry() {
        indexedLength = length;
    }

    /** Appends a chunk, and verifies and indexes the entries that it completes. */
    void append(DirectBuffer chunk, int offset, int chunkLength) {
        for (int copied = 0; copied < chunkLength; ) {
            int pageOffset = (int) (length % PAGE_BYTES);
            int count = Math.min(chunkLength - copied, PAGE_BYTES - pageOffset);
            tail.putBytes(pageOffset, chunk, offset + copied, count);
            if (pageOffset + count == PAGE_BYTES) {
                store().put(page.reset(idPrefix(), length / PAGE_BYTES, 0).putPayload(tail, 0, PAGE_BYTES));
            }
            copied += count;
            length += count;
        }
        while (!isMalformed && length - indexedLength >= ChunkRows.HEADER_BYTES) {
            ChunkRows.Header header = header(indexedLength);
            long end = indexedLength + ChunkRows.HEADER_BYTES + header.length();
            if (end > length) {
                break;
            }
            isMalformed = header.length() < 0 || !tryIndex(header, indexedLength);
            indexedLength = end;
        }
        if (storeId != NO_STORE) {
            store().publish();
        }
    }

    private boolean tryIndex(ChunkRows.Header header, long position) {
        DirectBuffer body = read(position + ChunkRows.HEADER_BYTES, header.length());
        if (header.kind() == ChunkRows.SEALED_STATE) {
            try {
                SealedState.decode(body);
            } catch (IllegalArgumentException malformed) {
                return false;
            }
            sealedStatePosition = position;
            return true;
        }
        Row row = new Row();
        if (!row.decode(body, 0, header.length())) {
            return false;
        }
        Row key = indexRow(header.collectionId(), row, position);
        StoreView view = store().writerView();
        int previous = view.find(key.idHigh(), key.idLow());
        if (previous != StoreView.NO_ROW) {
            long previousPosition = view.version(previous);
            digest.remove(header(previousPosition).collectionId(), row(previousPosition));
        }
        if (header.kind() == ChunkRows.ROW) {
            digest.add(header.collectionId(), row);
            store().put(key);
        } else {
            store().delete(key.idHigh(), key.idLow());
        }
        return true;
    }

    private Row indexRow(int collectionId, Row point, long position) {
        ByteBuffer key = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(collectionId)
                .putLong(point.idHigh())
                .putLong(point.idLow());
        ByteBuffer hash = ByteBuffer.wrap(keyHash.digest(key.array()));
        return new Row()
                .reset(idPrefix() | INDEX_BIT | Integer.toUnsignedLong(hash.getInt()), hash.getLong(), position);
    }

    /** Returns a scan that passes each staged point and its collection id to the consumer. Requires a store. */
    StoreScan.Source scan(ObjIntConsumer<Row> consumer) {
        return new StoreScan.Source(
                () -> {
                    PointReader reader = store().newReader();
                    reader.rewind();
                    return reader;
                },
                (idHigh, idLow) -> (idHigh & -INDEX_BIT) == (idPrefix() | INDEX_BIT),
                reader -> {
                    ChunkRows.Header header = header(reader.version());
                    consumer.accept(row(reader.version()), header.collectionId());
                    return header.length();
                });
    }

    private long idPrefix() {
        return (long) number << Integer.SIZE;
    }

    /** Assigned on first use, so that an empty shard needs no files. */
    private CollectionStore store() {
        if (storeId == NO_STORE) {
            storeId = stores.assign();
        }
        return stores.get(storeId);
    }

    private ChunkRows.Header header(long position) {
        return ChunkRows.Header.of(read(position, ChunkRows.HEADER_BYTES));
    }

    private DirectBuffer body(long position) {
        return read(position + ChunkRows.HEADER_BYTES, header(position).length());
    }

    private Row row(long position) {
        Row row = new Row();
        DirectBuffer body = body(position);
        if (!row.decode(body, 0, body.capacity())) {
            throw corrupt("has an invalid row at position " + position);
        }
        return row;
    }

    private DirectBuffer read(long position, int count) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[count]);
        for (int copied = 0; copied < count; ) {
            long pageNumber = (position + copied) / PAGE_BYTES;
            int pageOffset = (int) ((position + copied) % PAGE_BYTES);
            int part = Math.min(count - copied, PAGE_BYTES - pageOffset);
            if (pageNumber == length / PAGE_BYTES) {
                bytes.putBytes(copied, tail, pageOffset, part);
            } else {
                loadPage(pageNumber);
                bytes.putBytes(copied, page.buffer(), page.offset(Row.PAYLOAD) + pageOffset, part);
            }
            copied += part;
        }
        return bytes;
    }

    private void loadPage(long pageNumber) {
        if (page.idLow() != pageNumber) {
            StoreView view = store().writerView();
            int row = view.find(idPrefix(), pageNumber);
            if (row == StoreView.NO_ROW) {
                throw corrupt("lacks page " + pageNumber);
            }
            view.read(row, page);
        }
    }

    private VectorsException corrupt(String problem) {
        return new VectorsException(
                Reason.CORRUPT_FILE,
                "copy " + number + " in staging store " + storeId + " " + problem + "; check the disk");
    }

    void encode(ByteCursor out) {
        out.putInt(number)
                .putInt(storeId)
                .putLong(length)
                .putLong(indexedLength)
                .putLong(sealedStatePosition);
        out.putInt(isMalformed ? 1 : 0).putBytes(Arrays.copyOf(tail.byteArray(), (int) (length % PAGE_BYTES)));
        digest.encode(out);
    }

    static StagedCopy decode(ByteCursor in, Stores stores) {
        StagedCopy copy = new StagedCopy(in.getInt(), stores);
        copy.storeId = in.getInt();
        copy.length = in.getLong();
        copy.indexedLength = in.getLong();
        copy.sealedStatePosition = in.getLong();
        copy.isMalformed = in.getInt() != 0;
        copy.tail.putBytes(0, in.getBytes());
        copy.digest.decode(in);
        return copy;
    }
}
