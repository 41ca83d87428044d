package io.grape.client.internal.call;

import io.grape.client.admin.CompactionResult;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.CompactionReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.shards.ShardGroup;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Asks every replica to compact a collection, and polls until all have finished or failed. Blocks; used once. */
public final class CompactionCall {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RequestRouter router;
    private final CollectionInfo collection;
    private final boolean rebuildsGraphs;
    private final long requestId = new SecureRandom().nextLong();
    private final List<CompactionResult.Replica> finished = new ArrayList<>();
    private final TreeMap<Integer, GrapeException> failuresByNode = new TreeMap<>();

    private record Target(Position after, int nodeId) {}

    public CompactionCall(RequestRouter router, CollectionInfo collection, boolean rebuildsGraphs) {
        this.router = router;
        this.collection = collection;
        this.rebuildsGraphs = rebuildsGraphs;
    }

    /** @param positions for each group, the position that its replicas must reach first */
    public CompactionResult run(List<Position> positions) {
        List<Target> pending = new ArrayList<>();
        for (ShardGroup group : router.table().groups()) {
            if (group.groupId() != RequestRouter.METADATA_GROUP) {
                Position after = positions.stream()
                        .filter(position -> position.groupId() == group.groupId())
                        .findAny()
                        .orElse(new Position(group.groupId(), 0));
                group.members().forEach(nodeId -> pending.add(new Target(after, nodeId)));
            }
        }
        int replicas = pending.size();
        pending.removeIf(this::poll);
        while (!pending.isEmpty()) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            pending.removeIf(this::poll);
        }
        if (!failuresByNode.isEmpty()) {
            GrapeException first = failuresByNode.firstEntry().getValue();
            throw new GrapeException(
                    first.code(),
                    "compacted " + finished.size() + " of " + replicas + " replicas of '" + collection.name()
                            + "', but failed on nodes " + failuresByNode.keySet() + ": " + first.getMessage(),
                    first);
        }
        finished.sort(Comparator.comparingInt(CompactionResult.Replica::groupId)
                .thenComparingInt(CompactionResult.Replica::nodeId));
        return new CompactionResult(finished);
    }

    /** Returns whether the replica has finished or its node has failed. */
    private boolean poll(Target target) {
        if (failuresByNode.containsKey(target.nodeId())) {
            return true;
        }
        int groupId = target.after().groupId();
        long afterIndex = target.after().index();
        ClientRequest encoded = rebuildsGraphs
                ? router.request().rebuild(collection, requestId, afterIndex)
                : router.request().compact(collection, requestId, afterIndex);
        ClientRequest request = encoded.toGroup(groupId).toNode(target.nodeId());
        try {
            CompactionResult.Replica state = router.await(request, (buffer, offset, positions) -> {
                var reply = new CompactionReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
                return new CompactionResult.Replica(groupId, target.nodeId(), reply.bytesBefore(), reply.bytesAfter());
            });
            if (state.bytesAfter() < 0) {
                return false;
            }
            finished.add(state);
        } catch (GrapeException failure) {
            failuresByNode.put(target.nodeId(), failure);
        }
        return true;
    }
}
