package io.grape.store.migration;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state that accompanies a shard's rows, as of its seal: the columns that the digest covers, and the deduplication
 * windows. Immutable.
 *
 * <pre>
 * Sealed state v1, little-endian
 * size   field    meaning
 * 4+8*p  parts    count, then each part of the ShardDigest
 *     *  clients  int count, then per client: long clientId, int length, window
 * </pre>
 */
public final class SealedState {
    /** The state without columns or clients. */
    public static final SealedState EMPTY = new SealedState(Set.of(), Map.of());

    private final Set<Long> parts;
    private final Map<Long, byte[]> clients;

    private SealedState(Set<Long> parts, Map<Long, byte[]> clients) {
        this.parts = parts;
        this.clients = clients;
    }

    /** Captures the current state of the source group. Apply thread only. */
    public static SealedState of(GroupRows rows) {
        Map<Long, byte[]> clients = new TreeMap<>();
        rows.deduplicator().clients().forEach((clientId, window, length) -> {
            byte[] bytes = new byte[length];
            window.getBytes(0, bytes);
            clients.put(clientId, bytes);
        });
        return new SealedState(ShardDigest.partsOf(rows.catalog()), clients);
    }

    /** Returns the digest of this state alone. The rows of a migration in place are compared separately. */
    public ContentDigest digest() {
        return digest(new ShardDigest());
    }

    /** Returns the digest of this state together with a shard's rows. */
    public ContentDigest digest(ShardDigest rows) {
        return digestOfParts(rows::get);
    }

    /** Like {@link #digest}, with the rows given by part. */
    public ContentDigest digestOfParts(Function<Long, ContentDigest> digestOfPart) {
        RowDigest windows = new RowDigest();
        clients.forEach((clientId, window) -> windows.beginRow(0, 0, clientId, 0)
                .update(new UnsafeBuffer(window), 0, window.length)
                .add());
        return parts.stream().map(digestOfPart).reduce(windows.digest(), ContentDigest::plus);
    }

    /** Adds the deduplication windows to a group, as part of the entry at {@code index}. */
    public void mergeClientsInto(GroupRows rows, long index) {
        clients.forEach((clientId, window) ->
                rows.deduplicator().merge(clientId, ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN), index));
    }

    /** Serializes the state deterministically. */
    public byte[] encode() {
        ByteCursor out = new ByteCursor(new ExpandableArrayBuffer()).putInt(parts.size());
        parts.forEach(out::putLong);
        out.putInt(clients.size());
        clients.forEach((clientId, window) -> out.putLong(clientId).putBytes(window));
        return out.toArray();
    }

    /** Decodes the output of {@link #encode}, or throws {@link IllegalArgumentException} if it is malformed. */
    public static SealedState decode(DirectBuffer bytes) {
        ByteCursor in = new ByteCursor(bytes, 0, bytes.capacity());
        SealedState state = new SealedState(new TreeSet<>(), new TreeMap<>());
        for (int remaining = in.getCount(Long.BYTES); remaining > 0; remaining--) {
            state.parts.add(in.getLong());
        }
        for (int remaining = in.getCount(Long.BYTES); remaining > 0; remaining--) {
            state.clients.put(in.getLong(), in.getBytes());
        }
        return state;
    }
}
