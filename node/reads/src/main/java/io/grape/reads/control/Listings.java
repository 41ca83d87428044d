package io.grape.reads.control;

import io.grape.common.security.Principal;
import io.grape.engine.filter.Expiry;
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
            listed.add(new LocalLink.Listed(
                    collection.definition(),
                    dataGroups.stream()
                            .map(group -> counts(group, collection.id(), timeMs, meter))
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

    static CollectionCounts counts(HostedGroup group, int collectionId, long timeMs, WorkMeter meter) {
        Collection local = group.state().stores().collections().byIdIncludingDropped(collectionId);
        if (local == null) {
            return CollectionCounts.NONE;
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
