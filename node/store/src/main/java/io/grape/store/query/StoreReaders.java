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
 * What stores are read with, one for each store: a collection has one in each group, and an installed snapshot brings its own. It
 * holds memory by the size of its store, so those of stores that are gone are closed when the next one is opened.
 *
 * <p>Thread: the query agent's. Allocates when a store is read for the first time.
 *
 * @param <R> reader, searcher or scanner
 */
final class StoreReaders<R> {
    private final HostedGroups groups;
    private final Function<CollectionStore, R> open;
    private final Consumer<R> close;
    private final Long2ObjectHashMap<Opened<R>> opened = new Long2ObjectHashMap<>();

    private record Opened<R>(int groupId, int collectionId, CollectionStore store, R reader) {}

    /**
     * @param groups whose collections are read
     * @param open   makes one
     * @param close  gives up its memory
     */
    StoreReaders(HostedGroups groups, Function<CollectionStore, R> open, Consumer<R> close) {
        this.groups = groups;
        this.open = open;
        this.close = close;
    }

    /** Returns the one of a collection in a group. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // the same store, or its successor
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

    @SuppressWarnings("ReferenceEquality") // the same store, or its successor
    private boolean isThere(Opened<R> each) {
        HostedGroup group = groups.get(each.groupId());
        Collection now = group == null ? null : group.state().catalog().byId(each.collectionId());
        return now != null && now.store() == each.store();
    }
}
