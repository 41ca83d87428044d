package io.grape.client;

import io.grape.client.admin.NodeStatus;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.GroupPin;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PinAction;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * All collections of a cluster at one instant, in their stored form; see docs/design/durability.md#one-instant. Obtain an instance from
 * {@link BulkClient#snapshot}.
 *
 * <p>Nodes keep the files of the snapshot until it is closed, or for a minute after this process ends. A read fails with
 * {@code COMPACTED} if they have lost it, for example by restarting. Thread-safe; all methods block.
 */
public final class ClusterSnapshot implements AutoCloseable {
    private static final long RENEWAL_INTERVAL_S = 10;
    private static final long UNPIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Half of the time after which a hold expires. */
    private static final long SLOW_HOLD_MS = 1000;

    /** A replica whose apply thread is saturated delays its status by a quarter of a second. */
    private static final long STATUS_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(800);

    private final RequestRouter router;
    private final long pinId = new SecureRandom().nextLong();
    private final List<Integer> groups = new CopyOnWriteArrayList<>();
    private final Map<Integer, GroupPin> pins = new TreeMap<>();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("grape-snapshot").daemon().factory());
    private Map<Integer, BitSet> omittedShards = Map.of();
    private List<CollectionInfo> collections = List.of();

    private ClusterSnapshot(RequestRouter router) {
        this.router = router;
    }

    static ClusterSnapshot take(RequestRouter router) {
        router.checkNotPollingThread();
        ClusterSnapshot snapshot = new ClusterSnapshot(router);
        try {
            snapshot.pin();
            return snapshot;
        } catch (RuntimeException failure) {
            snapshot.close();
            throw failure;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // If renewals keep failing, the next read reports it.
    private void pin() {
        pins.putAll(awaitAll(hold(List.of(RequestRouter.METADATA_GROUP))));
        // This also shows that every group is available before any write of points has to wait.
        collections = new CatalogClient(router).listPropagated();
        Map<Integer, CompletableFuture<GroupPin>> holds =
                hold(RequestRouter.dataGroups(router.table()).boxed().toList());
        // Replies wait for apply, so a backlog can outlast the holds. Renewals enter the logs before they expire.
        Map<Integer, Long> commitIndexes = areSlow(holds) ? readCommitIndexes() : Map.of();
        Map<Integer, CompletableFuture<GroupPin>> renewed =
                send(router, List.copyOf(commitIndexes.keySet()), PinAction.RENEW);
        pins.putAll(awaitAll(holds));
        Map<Integer, GroupPin> ended = awaitAll(send(router, groups, PinAction.END_HOLD));
        if (GroupPin.wereCommitted(pins, commitIndexes)) {
            awaitSuccessful(renewed).forEach((groupId, pin) -> {
                if (pin.isConfirmed()) {
                    ended.put(groupId, pin);
                }
            });
        }
        omittedShards = GroupPin.verify(pins, ended, router.table().shardCount());
        renewals.scheduleWithFixedDelay(
                () -> send(router, groups, PinAction.RENEW), RENEWAL_INTERVAL_S, RENEWAL_INTERVAL_S, TimeUnit.SECONDS);
    }

    private Map<Integer, CompletableFuture<GroupPin>> hold(List<Integer> groupIds) {
        groups.addAll(groupIds);
        return send(router, groupIds, PinAction.HOLD);
    }

    private static boolean areSlow(Map<Integer, CompletableFuture<GroupPin>> holds) {
        return CompletableFuture.allOf(holds.values().toArray(new CompletableFuture<?>[0]))
                .handle((done, failure) -> false)
                .completeOnTimeout(true, SLOW_HOLD_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Does not wait for apply, and omits the groups that do not respond. */
    private Map<Integer, Long> readCommitIndexes() {
        RequestRouter sender = router.withTimeout(STATUS_TIMEOUT_NS);
        Map<Integer, CompletableFuture<Long>> replies = new TreeMap<>();
        for (int groupId : groups) {
            ClientRequest request = sender.request().status(groupId).toNode(RequestSlot.LEADER);
            replies.put(groupId, sender.call(request, ReplyDecoder::status).thenApply(NodeStatus::commitIndex));
        }
        return awaitSuccessful(replies);
    }

    private static <T> Map<Integer, T> awaitSuccessful(Map<Integer, CompletableFuture<T>> replies) {
        Map<Integer, T> results = new TreeMap<>();
        replies.forEach((groupId, reply) -> reply.handle((result, failure) -> Optional.ofNullable(result))
                .join()
                .ifPresent(result -> results.put(groupId, result)));
        return results;
    }

    private Map<Integer, CompletableFuture<GroupPin>> send(
            RequestRouter sender, List<Integer> groupIds, PinAction action) {
        Map<Integer, CompletableFuture<GroupPin>> replies = new TreeMap<>();
        for (int groupId : groupIds) {
            try {
                ClientRequest request = toLeader(sender.request().changePin(pinId, action), groupId);
                replies.put(groupId, sender.call(request, (buffer, offset, at) -> GroupPin.decode(buffer, offset)));
            } catch (GrapeException failure) {
                replies.put(groupId, CompletableFuture.failedFuture(failure));
            }
        }
        return replies;
    }

    private ClientRequest toLeader(ClientRequest request, int groupId) {
        if (groupId != RequestRouter.METADATA_GROUP
                && RequestRouter.dataGroups(router.table()).noneMatch(id -> id == groupId)) {
            throw new GrapeException(ErrorCode.COMPACTED, "group " + groupId + " was removed with its pinned state");
        }
        return request.toGroup(groupId).toNode(RequestSlot.LEADER);
    }

    static <T> Map<Integer, T> awaitAll(Map<Integer, CompletableFuture<T>> replies) {
        try {
            Map<Integer, T> results = new TreeMap<>();
            replies.forEach((groupId, reply) -> results.put(groupId, FutureReply.await(reply)));
            return results;
        } finally {
            // A hold that is still being retried could otherwise arrive after the snapshot was closed.
            replies.values().forEach(reply -> reply.cancel(false));
        }
    }

    /** Returns the collections at the snapshot's instant. Their numbers of points are from shortly before it. */
    public List<CollectionInfo> collections() {
        return collections;
    }

    /** Returns a collection as it was at the snapshot's instant, or throws {@code UNKNOWN_COLLECTION}. */
    public CollectionInfo collection(CollectionInfo collection) {
        String hint = "check whether it was dropped";
        return collections.stream()
                .filter(other -> other.id() == collection.id())
                .findAny()
                .orElseThrow(() -> new GrapeException(
                        ErrorCode.UNKNOWN_COLLECTION,
                        ErrorDetails.about(collection.name()).withHint(hint),
                        "collection '" + collection.name() + "' does not exist; " + hint));
    }

    /** Returns a reader of one of the {@link #collections}, even if that has since been changed or dropped. */
    public RowTransfer rows(CollectionInfo collection) {
        GroupPages pages = new GroupPages(router);
        return new RowTransfer(
                router,
                collection,
                range -> pages.read(range, omittedShards.keySet(), groupId -> {
                    long index = Objects.requireNonNull(pins.get(groupId)).index();
                    byte[] omitted =
                            Objects.requireNonNull(omittedShards.get(groupId)).toByteArray();
                    return toLeader(
                            router.request().exportPinnedRows(collection, range, pinId, index, omitted), groupId);
                }));
    }

    /** Releases the snapshot. Groups that cannot be reached release it by themselves, so this does not fail. */
    @Override
    public void close() {
        router.checkNotPollingThread();
        renewals.shutdownNow();
        send(router.withTimeout(UNPIN_TIMEOUT_NS), groups, PinAction.UNPIN)
                .values()
                .forEach(reply -> reply.handle((pin, failure) -> true).join());
        groups.clear();
    }
}
