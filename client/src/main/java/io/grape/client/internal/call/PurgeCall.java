package io.grape.client.internal.call;

import io.grape.client.admin.PurgeResult;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PurgeReplyDecoder;
import io.grape.common.security.Principal;
import io.grape.model.schema.Names;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Polls every node until it has erased a collection's deleted data or has stopped making progress. Blocks; used once. */
public final class PurgeCall {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A node that is done may get the data back from one that is not. A second round shows that none did. */
    private static final int CLEAN_ROUNDS = 2;

    private final RequestRouter router;
    private final PurgeRequest request;
    private final Set<Integer> nodeIds = new TreeSet<>();
    private final Map<Obstacle, Long> waitedNs = new HashMap<>();
    private final TreeMap<Integer, GrapeException> failuresByNode = new TreeMap<>();

    private record Obstacle(int nodeId, String description) {}

    private record Reply(boolean isWorking, List<Integer> nodeIds, String remaining) {}

    private PurgeCall(RequestRouter router, PurgeRequest request) {
        this.router = router;
        this.request = request;
    }

    /** Implements {@code ClusterAdmin.purge}. */
    public static PurgeResult run(RequestRouter router, CatalogClient catalog, String name) {
        checkAccess(router);
        Optional<CollectionInfo> live = catalog.find(name);
        String ownName = live.map(CollectionInfo::name).orElse(name);
        List<String> names = Stream.of(name, ownName).distinct().toList();
        requireNoDroppedAncestor(catalog, live, names);
        List<Integer> removedIds = names.stream()
                .flatMap(each -> catalog.removeDropped(each).stream())
                .toList();
        List<String> copies = catalog.list().stream()
                .filter(info -> removedIds.contains(info.id()) || mayBeCopy(info.name(), names))
                .map(CollectionInfo::name)
                .toList();
        // A linearizable read of all groups gives the positions that include every acknowledged write.
        Map<Integer, Long> indexes = router.await(
                router.request().listCollections(name),
                (buffer, offset, positions) ->
                        positions.stream().collect(Collectors.toMap(Position::groupId, Position::index, Math::max)));
        int collectionId = live.map(CollectionInfo::id).orElse(PurgeRequest.NO_COLLECTION);
        var request = new PurgeRequest(new SecureRandom().nextLong(), collectionId, indexes, name);
        List<Integer> nodeIds = new PurgeCall(router, request).awaitNodes();
        if (!copies.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.BAD_REQUEST,
                    "the purge of '" + name + "' is incomplete: the collections " + copies
                            + " come from a restore or an undrop, and may hold its data. Let the restore finish or drop them permanently, and purge again");
        }
        for (int nodeId : nodeIds) {
            router.await(router.request().purge(request.confirmation()).toNode(nodeId), PurgeCall::decode);
        }
        return new PurgeResult(live.isPresent(), removedIds.size(), nodeIds);
    }

    /**
     * Dropped collections of other names may hold the data too, but removing them for good could surprise the caller. This check
     * comes first, because the removal of a collection also removes its former names.
     */
    private static void requireNoDroppedAncestor(
            CatalogClient catalog, Optional<CollectionInfo> live, List<String> names) {
        List<CollectionInfo> dropped = catalog.listDropped("");
        Set<String> formerNames = Stream.concat(
                        live.stream(), dropped.stream().filter(info -> names.contains(info.name())))
                .flatMap(info -> info.definition().formerNames().stream())
                .collect(Collectors.toSet());
        List<String> ancestors = dropped.stream()
                .filter(info -> !names.contains(info.name()))
                .filter(info ->
                        formerNames.contains(info.name()) || info.aliases().contains(names.getFirst()))
                .map(CollectionInfo::name)
                .distinct()
                .toList();
        if (!ancestors.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.BAD_REQUEST,
                    "the purge of '" + names.getFirst() + "' would be incomplete: the dropped collections " + ancestors
                            + " have shared a name or an alias with it, and may hold its data. Purge them by their own names, or undrop them and drop them permanently, and purge again");
        }
    }

    /** Sends a harmless request that needs the same rights, so that a purge that would be denied removes nothing. */
    private static void checkAccess(RequestRouter router) {
        try {
            router.await(router.request().placementQuery(), (buffer, offset, positions) -> true);
        } catch (GrapeException failure) {
            throw failure.code() != ErrorCode.FORBIDDEN
                    ? failure
                    : failure.withMessage(
                            "a purge discards the change feed of all collections, so it needs an admin key"
                                    + " without a scope: " + failure.getMessage());
        }
    }

    /** Only the temporary name of a scoped key's recovery shows its target. */
    private static boolean mayBeCopy(String collection, List<String> purged) {
        return collection.startsWith(Principal.SCOPED_STAGING_PREFIX)
                ? purged.contains(collection.substring(Principal.SCOPED_STAGING_PREFIX.length()))
                : Names.isStaging(collection);
    }

    private List<Integer> awaitNodes() {
        nodeIds.addAll(router.core().memberIds());
        int cleanRounds = 0;
        while (cleanRounds < CLEAN_ROUNDS) {
            boolean isClean = true;
            for (int nodeId : List.copyOf(nodeIds)) {
                isClean &= failuresByNode.containsKey(nodeId) || poll(nodeId);
            }
            cleanRounds = isClean ? cleanRounds + 1 : 0;
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        if (!failuresByNode.isEmpty()) {
            StringBuilder message = new StringBuilder("the purge of '" + request.name()
                    + "' is incomplete, and deleted data may remain. Resolve the following and purge again.");
            failuresByNode.forEach(
                    (nodeId, failure) -> message.append(" Node " + nodeId + ": " + failure.getMessage() + "."));
            GrapeException first = failuresByNode.firstEntry().getValue();
            throw first.withMessage(message.toString());
        }
        return List.copyOf(nodeIds);
    }

    /** Returns whether the node is done, and knows of no further node. */
    private boolean poll(int nodeId) {
        try {
            Reply reply = router.await(router.request().purge(request).toNode(nodeId), PurgeCall::decode);
            if (reply.remaining().isEmpty()) {
                return !nodeIds.addAll(reply.nodeIds());
            }
            var obstacle = new Obstacle(nodeId, reply.remaining());
            if (!reply.isWorking() && waitedNs.merge(obstacle, POLL_INTERVAL_NS, Long::sum) > router.timeoutNs()) {
                failuresByNode.put(nodeId, new GrapeException(ErrorCode.TIMED_OUT, reply.remaining()));
            }
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.FORBIDDEN) {
                throw failure;
            }
            failuresByNode.put(nodeId, failure);
        }
        return false;
    }

    private static Reply decode(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new PurgeReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<Integer> nodeIds = new ArrayList<>();
        reply.nodes().forEach(node -> nodeIds.add(node.nodeId()));
        return new Reply(reply.isWorking() == BooleanType.TRUE, nodeIds, reply.remaining());
    }
}
