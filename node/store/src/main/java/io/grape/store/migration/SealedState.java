package io.grape.store.migration;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state that accompanies a shard's rows, as of its seal: the deduplication windows. Immutable.
 *
 * <pre>
 * Sealed state v2, little-endian
 * size   field    meaning
 *     *  clients  int count, then per client: long clientId, int length, window
 * </pre>
 */
public final class SealedState {
    private final Map<Long, byte[]> clients;

    private SealedState(Map<Long, byte[]> clients) {
        this.clients = clients;
    }

    /** Captures the current state of the source group. Apply thread only. */
    public static SealedState of(GroupRows rows) {
        return new SealedState(rows.deduplicator().clients().encodeWindows());
    }

    /** Returns the digest of this state. The shard's rows are compared separately. */
    public ContentDigest digest() {
        RowDigest windows = new RowDigest();
        clients.forEach((clientId, window) -> windows.beginRow(0, 0, clientId, 0)
                .update(new UnsafeBuffer(window), 0, window.length)
                .add());
        return windows.digest();
    }

    /** Adds the deduplication windows to a group, as part of the entry at {@code index}. */
    public void mergeClientsInto(GroupRows rows, long index) {
        clients.forEach((clientId, window) ->
                rows.deduplicator().merge(clientId, ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN), index));
    }

    /** Serializes the state deterministically. */
    public byte[] encode() {
        ByteCursor out = new ByteCursor().putInt(clients.size());
        clients.forEach((clientId, window) -> out.putLong(clientId).putBytes(window));
        return out.toArray();
    }

    /** Decodes the output of {@link #encode}, or throws {@link IllegalArgumentException} if it is malformed. */
    public static SealedState decode(DirectBuffer bytes) {
        ByteCursor in = new ByteCursor(bytes, 0, bytes.capacity());
        SealedState state = new SealedState(new TreeMap<>());
        for (int remaining = in.getCount(Long.BYTES); remaining > 0; remaining--) {
            state.clients.put(in.getLong(), in.getBytes());
        }
        return state;
    }
}
