package io.grape.store.group;

import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import java.util.Collections;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches one reader per store, keyed by group and collection. A reader holds memory proportional to its store's size,
 * so readers of dropped or replaced stores are closed whenever a new one is opened. So is the least recently used reader
 * if the cache is full.
 *
 * <p>Not thread-safe. Allocates only when it opens a reader.
 *
 * @param <R> the reader, searcher or scanner type
 */
public final class StoreReaderCache<R> {
    /** A reader of a small store takes about 16 KiB, so one cache per processor totals a sixteenth of the heap. */
    private static final long MAX_READERS = Math.max(
            128,
            Runtime.getRuntime().maxMemory()
                    / 16
                    / (16 << 10)
                    / Runtime.getRuntime().availableProcessors());

    private final HostedGroups groups;
    private final Function<CollectionStore, R> opener;
    private final Consumer<R> closer;
    private final Long2ObjectHashMap<Entry<R>> entries = new Long2ObjectHashMap<>();

    private long accesses;

    private record Entry<R>(int groupId, int collectionId, CollectionStore store, R reader, MutableLong lastAccess) {}

    /**
     * @param groups groups whose collections are read
     * @param opener creates a reader
     * @param closer releases a reader
     */
    public StoreReaderCache(HostedGroups groups, Function<CollectionStore, R> opener, Consumer<R> closer) {
        this.groups = groups;
        this.opener = opener;
        this.closer = closer;
    }

    /** Returns the reader for a collection in a group, opening it if necessary. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // detects a replaced store
    public R get(int groupId, Collection collection) {
        Entry<R> cached = entries.get(key(groupId, collection.id()));
        if (cached == null || cached.store() != collection.store()) {
            return open(groupId, collection);
        }
        cached.lastAccess().set(++accesses);
        return cached.reader();
    }

    @HotPath
    private static long key(int groupId, int collectionId) {
        return (long) groupId << Integer.SIZE | collectionId;
    }

    private R open(int groupId, Collection collection) {
        long key = key(groupId, collection.id());
        closeIfPresent(entries.remove(key));
        entries.values().removeIf(entry -> !isCurrent(entry) && closeIfPresent(entry));
        // One collection always fits, however many groups it spans.
        if (entries.size() >= MAX_READERS + groups.dataGroups().size()) {
            Entry<R> eldest = Collections.min(entries.values(), Comparator.comparing(Entry::lastAccess));
            closeIfPresent(entries.remove(key(eldest.groupId(), eldest.collectionId())));
        }
        R reader = opener.apply(collection.store());
        entries.put(
                key, new Entry<>(groupId, collection.id(), collection.store(), reader, new MutableLong(++accesses)));
        return reader;
    }

    private boolean closeIfPresent(@Nullable Entry<R> entry) {
        if (entry != null) {
            closer.accept(entry.reader());
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // detects a replaced store
    private boolean isCurrent(Entry<R> entry) {
        HostedGroup group = groups.get(entry.groupId());
        Collection current = group == null ? null : group.data().catalog().byIdIncludingDropped(entry.collectionId());
        return current != null && current.store() == entry.store();
    }
}
