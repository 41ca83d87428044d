package io.grape.reads.control;

import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.engine.filter.Expiry;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.model.key.StoredIds;
import io.grape.model.stage.CollectionCounts;
import io.grape.model.stage.LocalLink;
import io.grape.store.apply.VisiblePoints;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what a listing of collections reports, for a session or a local caller alike. Thread-safe. */
public final class Listings {
    /** The cost of listing one replica of a collection, in the units of a work meter. */
    private static final long COLLECTION_COST = 4096;

    private Listings() {}

    /**
     * Lists the live collections of a node that hosts every group.
     *
     * @param name a name or alias, or empty for all
     * @return null if the caller may not ask, or if a change of the catalog has yet to reach a data group
     */
    public static LocalLink.@Nullable Listing ofNode(
            HostedGroups groups, String name, Principal caller, long timeMs, WorkMeter meter) {
        Catalog<?> catalog = groups.metadata().state().catalog();
        List<HostedGroup> dataGroups = groups.dataGroups();
        if (!mayAsk(catalog, name, caller) || !hasRevision(dataGroups, catalog.revision())) {
            return null;
        }
        List<LocalLink.Listed> listed = new ArrayList<>();
        for (CollectionDescriptor collection : accessible(live(catalog, name), caller)) {
            meter.charge(COLLECTION_COST * dataGroups.size());
            List<ShardKey> callerKeys = callerKeys(collection, caller);
            listed.add(new LocalLink.Listed(
                    collection.definition(),
                    callerKeys,
                    dataGroups.stream()
                            .map(group -> counts(group, collection.id(), callerKeys, timeMs, meter))
                            .reduce(CollectionCounts.NONE, CollectionCounts::plus)));
        }
        // A change may have arrived while the points were counted.
        return hasRevision(dataGroups, catalog.revision()) ? new LocalLink.Listing(listed, catalog.revision()) : null;
    }

    private static boolean hasRevision(List<HostedGroup> groups, long revision) {
        return groups.stream()
                .allMatch(group -> group.state().stores().collections().revision() == revision);
    }

    /** The answer is the same whether or not the collection exists. */
    static boolean mayAsk(Catalog<?> catalog, String name, Principal caller) {
        CollectionDescriptor named = catalog.byName(name);
        return name.isEmpty() || (named == null ? caller.mayAccess(name) : named.isAccessibleTo(caller));
    }

    static List<? extends CollectionDescriptor> live(Catalog<?> catalog, String name) {
        return name.isEmpty()
                ? catalog.live()
                : Stream.<CollectionDescriptor>ofNullable(catalog.byName(name)).toList();
    }

    static List<? extends CollectionDescriptor> accessible(
            List<? extends CollectionDescriptor> collections, Principal caller) {
        return collections.stream()
                .filter(collection -> collection.isAccessibleTo(caller))
                .toList();
    }

    /** Returns the shard keys to which a caller is limited in a collection that it may access, or none if it has all. */
    static List<ShardKey> callerKeys(CollectionDescriptor collection, Principal caller) {
        ShardKeyScope scope = collection.shardKeysOf(caller);
        return scope == null ? List.of() : ShardKeyScopes.keysOf(scope);
    }

    /** Only the points are counted by shard key, so a caller that is limited to some learns nothing else. */
    static CollectionCounts counts(
            HostedGroup group, int collectionId, List<ShardKey> callerKeys, long timeMs, WorkMeter meter) {
        Collection local = group.state().stores().collections().byIdIncludingDropped(collectionId);
        if (local == null) {
            return CollectionCounts.NONE;
        }
        if (!callerKeys.isEmpty()) {
            List<StoredIds> keys = callerKeys.stream().map(StoredIds::new).toList();
            long points = VisiblePoints.count(group.data(), collectionId, keys, timeMs, meter);
            return new CollectionCounts(points, 0, 0, 0, List.of(), List.of());
        }
        // While a shard changes its owner, no group may count its points.
        boolean isEmpty = VisiblePoints.count(group.data(), collectionId, Expiry.NO_TIME, meter) == 0
                && group.data().shards().readableShards().hidden().isEmpty();
        return new CollectionCounts(
                VisiblePoints.count(group.data(), collectionId, timeMs, meter),
                isEmpty ? 0 : local.store().liveBytes(),
                local.store().unindexedRows(),
                local.store().payloadIndex().pendingRows(),
                local.store().payloadIndex().automaticPaths(),
                local.measuredRecall());
    }
}
