package io.grape.store.query;

import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches one reader per store, keyed by group and collection. A reader holds memory proportional to its store's size,
 * so readers of dropped or replaced stores are closed whenever a new one is opened.
 *
 * <p>Confined to the query thread. Allocates only on the first access to a store.
 *
 * @param <R> the reader, searcher or scanner type
 */
final class StoreReaders<R> {
    private final HostedGroups groups;
    private final Function<CollectionStore, R> open;
    private final Consumer<R> close;
    private final Long2ObjectHashMap<Opened<R>> opened = new Long2ObjectHashMap<>();

    private record Opened<R>(int groupId, int collectionId, CollectionStore store, R reader) {}

    /**
     * @param groups groups whose collections are read
     * @param open creates a reader
     * @param close releases a reader
     */
    StoreReaders(HostedGroups groups, Function<CollectionStore, R> open, Consumer<R> close) {
        this.groups = groups;
        this.open = open;
        this.close = close;
    }

    /** Returns the reader for a collection in a group, opening it if necessary. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // detects a replaced store
    R of(int groupId, Collection collection) {
        Opened<R> known = opened.get(key(groupId, collection.id()));
        return known != null && known.store() == collection.store() ? known.reader() : open(groupId, collection);
    }

    @HotPath
    private static long key(int groupId, int collectionId) {
        return (long) groupId << Integer.SIZE | collectionId;
    }

    private R open(int groupId, Collection collection) {
        long key = key(groupId, collection.id());
        closeIf(opened.remove(key));
        opened.values().removeIf(each -> !isThere(each) && closeIf(each));
        R reader = open.apply(collection.store());
        opened.put(key, new Opened<>(groupId, collection.id(), collection.store(), reader));
        return reader;
    }

    private boolean closeIf(@Nullable Opened<R> gone) {
        if (gone != null) {
            close.accept(gone.reader());
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // detects a replaced store
    private boolean isThere(Opened<R> each) {
        HostedGroup group = groups.get(each.groupId());
        Collection now = group == null ? null : group.state().catalog().byId(each.collectionId());
        return now != null && now.store() == each.store();
    }
}
