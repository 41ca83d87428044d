package io.grape.store.deduplication;

import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import io.grape.shards.migration.ByteCursor;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds each client's deduplication window, so that a retried write is applied at most once.
 *
 * <p>A client is evicted when it has not written for the session expiry period, or when the table is full and it is
 * the least recent writer. Eviction is deterministic: time is the sum of the {@code TimeAdvance} entries in the log,
 * and recency is measured by log index.
 *
 * <p><b>Eviction never causes a write to be applied twice.</b> Each write carries {@code knownIndex}, the highest
 * committed index that the client had seen when it first sent the write. Retries keep that value. If the write was
 * applied at index {@code i}, then {@code knownIndex < i}. The table tracks {@link #evictedThrough()}, the highest
 * index written by any evicted client, so an evicted outcome implies {@code knownIndex < i <= evictedThrough}.
 * Conversely, a write with no stored outcome and {@code knownIndex >= evictedThrough} was never applied. Other writes
 * with no stored outcome are rejected with {@code SESSION_EXPIRED}.
 *
 * <p>This also covers sequence 1, clients that continue the sequence of an earlier process, and windows reopened by a
 * newer write (see {@link DeduplicationWindow#isNew}). The cost is that a new write is rejected if its client has not
 * seen a recent enough index. Every reply and session event carries one.
 *
 * <p>Ongaro's thesis, section 6.3, registers clients in the log instead, at the cost of one entry per client.
 *
 * <p>Confined to the apply thread, except that {@link #size} and {@link #hash} may be read under the state machine's
 * seqlock.
 */
public final class DeduplicationTable {
    private final Long2ObjectHashMap<DeduplicationWindow> windows = new Long2ObjectHashMap<>();
    private int maxClients;
    private long evictedThrough;
    private long timeMs;
    private long windowsHash;

    /** Creates an empty table for up to {@code maxClients} clients. */
    public DeduplicationTable(int maxClients) {
        this.maxClients = maxClients;
    }

    /** Sets the table size at which adding a client evicts another. */
    public void setMaxClients(int limit) {
        maxClients = limit;
    }

    /**
     * Returns a client's window, creating it if necessary. The window is excluded from the hash until
     * {@link #endUpdate} is called.
     *
     * @param knownIndex the write's known index, or negative if the client sent none
     * @return the window, or null if the client is unknown and may have been evicted since it first sent the write
     */
    @HotPath
    @Nullable
    DeduplicationWindow beginUpdate(long clientId, long knownIndex) {
        DeduplicationWindow window = windows.get(clientId);
        if (window == null) {
            return Math.max(0, knownIndex) < evictedThrough ? null : addWindow(clientId);
        }
        windowsHash -= window.hash();
        return window;
    }

    /** Marks a window as used at the given index and the current time, and adds it back to the hash. */
    @HotPath
    void endUpdate(DeduplicationWindow window, long index) {
        window.markUsed(index, timeMs);
        windowsHash += window.hash();
    }

    private DeduplicationWindow addWindow(long clientId) {
        // Create the window before evicting, because the evicted client's writes must not raise its horizon.
        DeduplicationWindow window = new DeduplicationWindow(clientId, evictedThrough);
        if (windows.size() >= maxClients) {
            evictLeastRecent();
        }
        windows.put(clientId, window);
        return window;
    }

    private void evictLeastRecent() {
        DeduplicationWindow oldest = null;
        for (DeduplicationWindow window : windows.values()) {
            if (oldest == null || isOlder(window, oldest)) {
                oldest = window;
            }
        }
        if (oldest != null) {
            recordEviction(oldest);
            windows.remove(oldest.clientId());
        }
    }

    /**
     * Orders by last use, then by client id. Clients merged by a migration share an index, and map order cannot break
     * the tie because checkpoints do not preserve it.
     */
    private static boolean isOlder(DeduplicationWindow window, DeduplicationWindow other) {
        return window.lastUsedIndex() == other.lastUsedIndex()
                ? window.clientId() < other.clientId()
                : window.lastUsedIndex() < other.lastUsedIndex();
    }

    /**
     * Advances replicated time and evicts expired clients.
     *
     * @param elapsedMs time since the last call, measured by the leader; capped at half the expiry so that one clock
     *     jump cannot evict all clients
     * @param expiryMs idle time after which a client is evicted; 0 or less disables expiry
     */
    void advanceTime(long elapsedMs, long expiryMs) {
        if (expiryMs <= 0) {
            return;
        }
        timeMs += Math.max(0, Math.min(elapsedMs, expiryMs / 2));
        Long2ObjectHashMap<DeduplicationWindow>.ValueIterator iterator =
                windows.values().iterator();
        while (iterator.hasNext()) {
            DeduplicationWindow window = iterator.next();
            if (timeMs - window.lastUsedMs() >= expiryMs) {
                recordEviction(window);
                iterator.remove();
            }
        }
    }

    private void recordEviction(DeduplicationWindow window) {
        evictedThrough = Math.max(evictedThrough, window.lastUsedIndex());
        windowsHash -= window.hash();
    }

    /**
     * Serializes the table deterministically, little-endian: {@code long evictedThrough, long timeMs, int count},
     * then each client's {@code long id} and {@link DeduplicationWindow#encode window} by ascending id.
     */
    public byte[] encode() {
        ByteCursor out = new ByteCursor().putLong(evictedThrough).putLong(timeMs);
        out.putInt(windows.size());
        encodeWindows().forEach((clientId, window) -> out.putLong(clientId).putRawBytes(window));
        return out.toArray();
    }

    /** Returns each client's encoded window, by ascending client id. */
    public Map<Long, byte[]> encodeWindows() {
        Map<Long, byte[]> encoded = new TreeMap<>();
        for (DeduplicationWindow window : windows.values()) {
            encoded.put(window.clientId(), window.encode());
        }
        return encoded;
    }

    /**
     * Merges a client's window from another group. The table may exceed its capacity as a result, until clients expire.
     * Skipping the window would let a replayed write apply twice: its known index refers to this group's log, so it
     * proves nothing about the other group.
     */
    void merge(long clientId, ByteBuffer encoded, long index) {
        DeduplicationWindow incoming = DeduplicationWindow.decode(clientId, encoded);
        DeduplicationWindow local = windows.get(clientId);

        if (local == null) {
            local = new DeduplicationWindow(clientId, evictedThrough);
            windows.put(clientId, local);
        } else {
            windowsHash -= local.hash();
        }
        local.merge(incoming, index);
        endUpdate(local, index);
    }

    /** Replaces the contents with the output of {@link #encode}. The buffer must be little-endian. */
    void decode(ByteBuffer in) {
        windows.clear();
        windowsHash = 0;
        evictedThrough = in.getLong();
        timeMs = in.getLong();
        int count = in.getInt();
        for (int i = 0; i < count; i++) {
            long id = in.getLong();
            DeduplicationWindow window = DeduplicationWindow.decode(id, in);
            windows.put(id, window);
            windowsHash += window.hash();
        }
    }

    /** Returns the highest log index written by any evicted client, or 0 if none was evicted. */
    long evictedThrough() {
        return evictedThrough;
    }

    /** Returns the replicated time in milliseconds since the group was created. */
    long timeMs() {
        return timeMs;
    }

    /** Returns the number of clients in the table. */
    int size() {
        return windows.size();
    }

    /** Returns an order-independent hash of the table in constant time. */
    public long hash() {
        return RowHash.mix(RowHash.mix(windowsHash + evictedThrough) + timeMs);
    }
}
