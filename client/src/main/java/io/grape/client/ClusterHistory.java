package io.grape.client;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.History;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.GroupHistory;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.model.ModelException;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A collection's history in all groups, each from the replica that has the most. A time can be read if the groups' shards at that time
 * cover the collection. Times are in seconds since the epoch. Immutable.
 */
record ClusterHistory(Map<Integer, GroupHistory> groups, int shardCount) {
    /** The leader's history is waited for, but a replica that is down must not delay the answer for long. */
    private static final long FOLLOWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /** @param second the time that is going to be read, or 0 to get the changes */
    static ClusterHistory read(RequestRouter router, CollectionInfo collection, long second) {
        router.checkNotPollingThread();
        // This also learns of groups that were added since the last request.
        new CatalogClient(router).listPropagated();
        ShardTable table = router.table();
        Map<Integer, CompletableFuture<WriteResult>> marks = new TreeMap<>();
        RequestRouter.dataGroups(table)
                .forEach(groupId -> marks.put(
                        groupId, router.call(router.request().markTime().toGroup(groupId), ReplyDecoder::write)));
        Map<Integer, CompletableFuture<GroupHistory>> ofLeaders = new TreeMap<>();
        ClusterSnapshot.awaitAll(marks)
                .forEach((groupId, mark) -> ofLeaders.put(
                        groupId,
                        ask(router, collection, second, mark.positions().getFirst(), RequestSlot.LEADER)));
        Map<Integer, GroupHistory> groups = ClusterSnapshot.awaitAll(ofLeaders);
        List<CompletableFuture<GroupHistory>> ofOthers = new ArrayList<>();
        for (ShardGroup group : table.groups()) {
            GroupHistory leader = groups.get(group.groupId());
            if (leader != null && !leader.isComplete() && second < leader.from()) {
                RequestRouter impatient = router.withTimeout(FOLLOWER_TIMEOUT_NS);
                group.members()
                        .forEach(node -> ofOthers.add(ask(impatient, collection, second, leader.marked(), node)));
            }
        }
        for (CompletableFuture<GroupHistory> reply : ofOthers) {
            reply.handle((history, failure) -> Optional.ofNullable(history))
                    .join()
                    .ifPresent(other -> groups.merge(
                            other.marked().groupId(), other, (best, next) -> next.from() < best.from() ? next : best));
        }
        return new ClusterHistory(groups, table.shardCount());
    }

    private static CompletableFuture<GroupHistory> ask(
            RequestRouter router, CollectionInfo collection, long second, Position marked, int replica) {
        return router.call(
                to(router.request().readHistory(collection, second), marked, replica),
                (buffer, offset, at) -> GroupHistory.decode(replica, marked, buffer, offset));
    }

    static ClientRequest to(ClientRequest request, Position marked, int replica) {
        return request.withConsistency(Consistency.atLeast(marked))
                .toGroup(marked.groupId())
                .toNode(replica);
    }

    long until() {
        return groups.values().stream().mapToLong(GroupHistory::until).min().orElseThrow();
    }

    /**
     * Returns the groups to read at a time, each with the shards that it must omit, or null if a shard is missing. Two groups have a shard
     * only while it is sealed in both, so their rows are equal.
     */
    @Nullable
    Map<Integer, BitSet> omittedShardsAt(long second) {
        Map<Integer, BitSet> omitted = new TreeMap<>();
        BitSet covered = new BitSet();
        groups.forEach((groupId, history) -> {
            if (!history.shardsAt(second).isEmpty()) {
                omitted.put(groupId, (BitSet) covered.clone());
                covered.or(history.shardsAt(second));
            }
        });
        return covered.nextClearBit(0) < shardCount ? null : omitted;
    }

    /** Returns the range from the last time at which a shard is missing, or throws if no replica keeps history. */
    History toHistory() {
        NavigableSet<Long> turningPoints = new TreeSet<>();
        groups.values()
                .forEach(history -> turningPoints.addAll(history.shardsByTime().keySet()));
        long from = turningPoints.descendingSet().stream()
                .takeWhile(second -> omittedShardsAt(second) != null)
                .reduce((later, earlier) -> earlier)
                .orElse(until() + 1);
        if (groups.values().stream().anyMatch(history -> history.shardsByTime().isEmpty())) {
            throw ModelException.badRequest(
                    "the nodes keep no history; set limits.history-s above 0, and check their logs");
        }
        Map<Instant, History.Changes> changes = new TreeMap<>();
        groups.values().stream()
                .flatMap(history -> history.changes().stream())
                .filter(period -> period.time().getEpochSecond() >= from)
                .forEach(period -> changes.merge(period.time(), period, History.Changes::plus));
        return new History(Instant.ofEpochSecond(from), Instant.ofEpochSecond(until()), List.copyOf(changes.values()));
    }
}
