package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.CollectionsReplyDecoder.CollectionsDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardGroup;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Asks every replica how many vectors of a collection it has yet to index. Blocks; used once. */
public final class IndexingBacklog {
    /** Limits the delay that each unreachable node adds. */
    private static final long REPLICA_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final RequestRouter router;
    private final CollectionInfo collection;
    private final Set<Integer> unreachableNodes = new HashSet<>();

    public IndexingBacklog(RequestRouter router, CollectionInfo collection) {
        this.router = router.withTimeout(Math.min(router.timeoutNs(), REPLICA_TIMEOUT_NS));
        this.collection = collection;
    }

    /** Returns the sum, over the data groups, of the largest backlog among the replicas that respond. */
    public long ofSlowestReplicas() {
        long sum = 0;
        for (ShardGroup group : router.table().groups()) {
            long largest = 0;
            for (int nodeId : group.members()) {
                if (group.groupId() != RequestRouter.METADATA_GROUP && !unreachableNodes.contains(nodeId)) {
                    largest = Math.max(largest, ofReplica(group.groupId(), nodeId));
                }
            }
            sum += largest;
        }
        return sum;
    }

    private long ofReplica(int groupId, int nodeId) {
        ClientRequest request = router.request()
                .listCollections(collection.name())
                .toGroup(groupId)
                .readAt(Consistency.LOCAL, nodeId);
        try {
            return router.await(request, ReplyDecoder.countOf(collection, CollectionsDecoder::unindexedVectors));
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.TIMED_OUT) {
                unreachableNodes.add(nodeId);
            }
            // A replica that cannot serve this read does not serve searches either.
            return 0;
        }
    }
}
