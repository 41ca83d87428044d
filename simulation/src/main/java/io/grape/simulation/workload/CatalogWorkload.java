package io.grape.simulation.workload;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.RequestSlot;
import io.grape.model.filter.Filter;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Names;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's requests to create, drop and undrop collections, to switch an alias between them, and to write and read
 * their points. One request is in flight at a time. All clients use the same names, and act on a listing that may be
 * outdated, so their writes race with the changes of the others.
 */
final class CatalogWorkload {
    private static final List<String> NAMES = List.of("blue", "green");
    private static final String ALIAS = "current";
    private static final String UNDROPPED_PREFIX = "undropped-";
    private static final CollectionSchema SCHEMA = CollectionSchema.of(1, Metric.DOT);
    private static final long MAX_THINK_TIME_NS = 60_000_000;

    private final RequestRouter router;
    private final RetainedPoints points;
    private final SplittableRandom random;
    private final Set<Integer> finallyReadIds = new HashSet<>();

    /** The live and dropped collections of this workload, or null if they must be listed again. */
    private @Nullable List<CollectionInfo> listing;

    private @Nullable PendingCall<?> pending;
    private boolean isFinishing;
    private long nextRequestNs;

    CatalogWorkload(ClientCore core, long timeoutNs, RetainedPoints points, SplittableRandom random) {
        this.router = new RequestRouter(core, true, timeoutNs);
        this.points = points;
        this.random = random;
    }

    boolean isBusy() {
        return pending != null;
    }

    /** Records the outcome of a finished request. */
    void poll() {
        if (pending != null && pending.tryFinish()) {
            pending = null;
        }
    }

    /** Sends a random request if one is due. */
    void sendIfDue() {
        if (!isDue()) {
            return;
        }
        int roll = random.nextInt(100);
        if (listing == null || roll < 10) {
            list();
        } else if (listing.size() < NAMES.size() && (listing.isEmpty() || roll < 25)) {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            change(router.request().createCollection(name, SCHEMA, false), () -> {});
        } else {
            use(listing.get(random.nextInt(listing.size())));
        }
    }

    private boolean isDue() {
        long nowNs = router.core().nanoTime();
        if (isBusy() || nowNs < nextRequestNs) {
            return false;
        }
        nextRequestNs = nowNs + random.nextLong(MAX_THINK_TIME_NS);
        return true;
    }

    private void use(CollectionInfo collection) {
        int roll = random.nextInt(100);
        if (collection.definition().isDropped()) {
            // Some are left until the end of their retention, which an undrop can then race with.
            if (roll < 10) {
                undrop(collection, collection.name());
            }
        } else if (roll < 10) {
            change(router.request().dropCollection(collection, false), () -> {});
        } else if (roll < 20) {
            var action = new AliasAction.Create(ALIAS, collection.name());
            change(router.request().updateAliases(List.of(action)), () -> {});
        } else if (roll < 75 && points.tryBeginWrite(collection.id())) {
            write(collection);
        } else {
            read(collection, () -> {});
        }
    }

    /** Undrops and reads every remaining collection after the last write, and returns whether that is done. Call repeatedly. */
    boolean tryFinalRead() {
        if (!isFinishing) {
            isFinishing = true;
            listing = null;
        }
        if (listing == null) {
            if (isDue()) {
                list();
            }
            return false;
        }
        CollectionInfo next = listing.stream()
                .filter(collection -> !finallyReadIds.contains(collection.id()))
                .findFirst()
                .orElse(null);
        if (next != null && isDue()) {
            if (next.definition().isDropped()) {
                undrop(next, UNDROPPED_PREFIX + next.id());
            } else {
                read(next, () -> finallyReadIds.add(next.id()));
            }
        }
        return next == null;
    }

    private void list() {
        CompletableFuture<List<CollectionInfo>> all = list(false)
                .thenCombine(
                        list(true),
                        (live, dropped) -> Stream.concat(live.collections().stream(), dropped.collections().stream())
                                .filter(info -> NAMES.contains(info.name())
                                        || info.name().startsWith(UNDROPPED_PREFIX))
                                .toList());
        pending = new PendingCall<>(all, collections -> listing = collections, _ -> {});
    }

    private CompletableFuture<ReplyDecoder.Listing> list(boolean listsDropped) {
        ClientRequest request = router.request()
                .listCollections("", listsDropped)
                .toGroup(RequestRouter.METADATA_GROUP)
                .readAt(Consistency.LINEARIZABLE, RequestSlot.ANY_NODE);
        return router.call(request, ReplyDecoder::collections);
    }

    private void undrop(CollectionInfo collection, String name) {
        change(router.request().undropCollection(collection, name), () -> points.onUndropped(collection.id()));
    }

    private void change(ClientRequest request, Runnable onSuccess) {
        listing = null;
        pending = new PendingCall<>(router.call(request, ReplyDecoder::write), _ -> onSuccess.run(), _ -> {});
    }

    /** Addresses the collection by its alias if it has one, which the groups reject after a switch. */
    private void write(CollectionInfo collection) {
        long id = points.newId(collection.id());
        String name = collection.definition().aliases().contains(ALIAS) ? ALIAS : collection.name();
        ClientRequest request = router.request()
                .upsert(collection, new PointBatch(1).add(id, new float[1]), null)
                .withNameHash(Names.hash(name));
        pending = new PendingCall<>(
                router.call(request, ReplyDecoder::write),
                _ -> points.onWritten(collection.id(), id),
                _ -> listing = null);
    }

    private void read(CollectionInfo collection, Runnable onVerified) {
        Consumer<Set<Long>> check = points.beginRead(collection.id());
        pending = PendingCall.readIds(
                router,
                collection,
                Filter.all(),
                RetainedPoints.MAX_POINTS,
                check.andThen(_ -> onVerified.run()),
                _ -> listing = null);
    }
}
