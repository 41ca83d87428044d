package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.gather.CollectionsGather;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.ReplyDecoder.Listing;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and changes the catalog. All methods block. Thread-safe.
 *
 * <p>The metadata group commits a change before the data groups receive it. Changes and lookups wait for the data
 * groups, so once any client has resolved a name in the new way, no group accepts a request that resolved it in the
 * old way.
 */
public final class CatalogClient {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int MAX_BINDINGS = 4096;
    private static final int MAX_FETCH_ATTEMPTS = 5;

    private final RequestRouter router;
    private final Map<String, CollectionBinding> bindings = new ConcurrentHashMap<>();

    public CatalogClient(RequestRouter router) {
        this.router = router;
    }

    /** Returns the binding that all views of a name share. */
    public CollectionBinding bind(String name) {
        CollectionBinding binding = bindings.get(name);
        if (binding == null) {
            binding = new CollectionBinding(this, name, findKeyed(name).orElseGet(() -> get(name)));
            if (bindings.size() >= MAX_BINDINGS) {
                bindings.clear();
            }
            bindings.put(name, binding);
        }
        return binding;
    }

    /** Like {@link #bind}, but needs no quorum if a node knows the name. The groups reject a binding that is stale. */
    public CollectionBinding bindLocally(String name) {
        Optional<CollectionInfo> found =
                bindings.containsKey(name) ? Optional.empty() : findDefinition(name, Consistency.LOCAL);
        return found.map(info -> new CollectionBinding(this, name, info)).orElseGet(() -> bind(name));
    }

    public List<CollectionInfo> list() {
        return fetch("", false).collections();
    }

    /** Like {@link #list}, but waits until every group has that catalog. */
    public List<CollectionInfo> listPropagated() {
        return awaitPropagation("").collections();
    }

    public Optional<CollectionInfo> find(String name) {
        return awaitPropagation(name).collections().stream()
                .filter(info -> info.definition().names().contains(name))
                .findAny();
    }

    /**
     * Looks up a collection with custom sharding in the metadata group alone, because a request under a key must not depend
     * on other data groups. The counts are 0, and a catalog change that has not returned yet may already show.
     */
    Optional<CollectionInfo> findKeyed(String name) {
        return findDefinition(name, Consistency.LINEARIZABLE)
                .filter(info -> info.schema().sharding() == Sharding.BY_KEY);
    }

    private Optional<CollectionInfo> findDefinition(String name, Consistency level) {
        ClientRequest request = router.request()
                .listCollections(name)
                .toGroup(RequestRouter.METADATA_GROUP)
                .readAt(level, RequestSlot.ANY_NODE);
        return router.await(request, ReplyDecoder::collections).collections().stream()
                .filter(info -> info.definition().names().contains(name))
                .findAny();
    }

    public CollectionInfo get(String name) {
        return find(name).orElseThrow(() -> unknown(name));
    }

    /** Looks up a collection by id, in case it has been renamed. */
    CollectionInfo refresh(CollectionInfo old) {
        Predicate<CollectionInfo> isSame = info -> info.id() == old.id();
        return find(old.name())
                .filter(isSame)
                .or(() -> awaitPropagation("").collections().stream()
                        .filter(isSame)
                        .findAny())
                .orElseThrow(() -> unknown(old.name()));
    }

    public CollectionInfo create(String name, CollectionSchema schema, boolean mustBeNew) {
        Names.checkCollection(name);
        SchemaRules.check(schema);
        return commit(router.request().createCollection(name, schema, mustBeNew), () -> get(name));
    }

    public void drop(String name, boolean isPermanent) {
        CollectionInfo info = get(name);
        if (!info.name().equals(name)) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_COLLECTION,
                    "'" + name + "' is an alias; delete the alias, or drop collection '" + info.name()
                            + "' by its own name");
        }
        commit(
                router.request().dropCollection(info, isPermanent || isEmpty(info) || Names.isStaging(name)),
                () -> awaitPropagation(name));
    }

    /** An empty collection is not kept, or recreating a collection twice would hide the one that has the points. */
    private static boolean isEmpty(CollectionInfo info) {
        return info.points() == 0 && info.bytes() == 0;
    }

    /** Returns the dropped collections of a name, or all if it is empty, latest first. */
    public List<CollectionInfo> listDropped(String name) {
        return awaitPropagation(name, true).collections().stream()
                .filter(info -> name.isEmpty() || info.name().equals(name))
                .sorted(Comparator.comparingLong(info -> -info.definition().revision()))
                .toList();
    }

    public CollectionInfo undrop(String name, String newName) {
        Names.checkCollection(name);
        Names.checkCollection(newName);
        List<CollectionInfo> dropped = listDropped(name);
        if (dropped.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_COLLECTION,
                    "no dropped collection is named '" + name
                            + "'; see 'grape collection list --dropped'. One that was empty, or has been removed, can only be restored from a backup");
        }
        return commit(router.request().undropCollection(dropped.getFirst(), newName), () -> get(newName));
    }

    /** Removes the dropped collections of a name for good, and returns their ids. One that is undropped meanwhile stays. */
    List<Integer> removeDropped(String name) {
        Names.checkCollection(name);
        List<CollectionInfo> dropped = listDropped(name);
        dropped.forEach(info -> commit(router.request().dropCollection(info, true), () -> awaitPropagation(name)));
        return dropped.stream().map(CollectionInfo::id).toList();
    }

    public CollectionInfo rename(CollectionInfo info, String name) {
        Names.checkCollection(name);
        return commit(router.request().renameCollection(info, name), () -> get(name));
    }

    public CollectionInfo publish(CollectionInfo info, PublishRequest request) {
        int emptyId = find(request.name())
                .filter(CatalogClient::isEmpty)
                .map(CollectionInfo::id)
                .orElse(0);
        return commit(router.request().publishCollection(info, request, emptyId), () -> get(request.name()));
    }

    public CollectionInfo alter(CollectionInfo info, List<SchemaChange> changes) {
        changes.forEach(SchemaRules::check);
        return commit(router.request().alterCollection(info, changes), () -> refresh(info));
    }

    public void recordModel(CollectionInfo info, String vector, String identity) {
        commit(router.request().recordModel(info, vector, identity), () -> refresh(info));
    }

    public void updateAliases(List<AliasAction> actions) {
        actions.forEach(SchemaRules::check);
        commit(router.request().updateAliases(actions), () -> awaitPropagation(""));
    }

    /** Commits a change, and returns the result of a lookup that waits for the data groups. */
    private <T> T commit(ClientRequest request, Supplier<T> lookup) {
        router.await(request, ReplyDecoder::write);
        try {
            return lookup.get();
        } catch (GrapeException failure) {
            ErrorCode code = failure.code();
            if (code == ErrorCode.UNKNOWN_COLLECTION) {
                throw failure; // A later change has removed it.
            }
            throw new GrapeException(
                    code == ErrorCode.TIMED_OUT ? code : ErrorCode.OUTCOME_UNKNOWN,
                    "the change is committed, but not every group has confirmed it: " + failure.getMessage(),
                    failure);
        }
    }

    private Listing fetch(String name, boolean listsDropped) {
        Listing local = listsDropped ? null : LocalRead.list(router, name);
        if (local != null) {
            return local;
        }
        for (int attempt = 1; ; attempt++) {
            Listing listing =
                    router.await(router.request().listCollections(name, listsDropped), ReplyDecoder::collections);
            if (listing.minRevision() != CollectionsGather.OUTDATED || attempt == MAX_FETCH_ATTEMPTS) {
                return listing;
            }
        }
    }

    private Listing awaitPropagation(String name) {
        return awaitPropagation(name, false);
    }

    /** Returns a listing whose revision has reached every group. */
    private Listing awaitPropagation(String name, boolean listsDropped) {
        long deadlineNs = System.nanoTime() + router.timeoutNs();
        Listing first = fetch(name, listsDropped);
        Listing latest = first;
        while (latest.minRevision() < first.revision()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "catalog revision " + first.revision()
                                + " is committed, but did not reach every group before the deadline; look the collection up to keep waiting");
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            latest = fetch(name, listsDropped);
        }
        return latest.minRevision() >= latest.revision() ? latest : first;
    }

    private static GrapeException unknown(String name) {
        String hint = "check the name or create it first";
        return new GrapeException(
                ErrorCode.UNKNOWN_COLLECTION,
                ErrorDetails.about(name).withHint(hint),
                "collection '" + name + "' does not exist; " + hint);
    }
}
