package io.grape.server.ingress;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.platform.HotPath;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroups;

/**
 * Determines the target group of a request: the group it specifies, or else the owner according to the local shard
 * table.
 *
 * <p>The group itself verifies ownership later. Confined to the ingress thread. Does not allocate.
 */
record GroupResolver(ShardRouter router) {
    /** Returned if the request specifies no group and more than one could apply. */
    static final int AMBIGUOUS = -2;

    private static final int FIRST_DATA_GROUP = 1;

    /** Returns the target group of a validated request, or {@link #AMBIGUOUS}. */
    @HotPath
    int groupOf(RequestView request) {
        int groupId = request.groupId();
        if (groupId != RequestView.NO_GROUP) {
            return groupId;
        }
        return switch (request.operation().routing()) {
            case BY_POINT -> request.hasShardKey() ? soleDataGroup() : ownerOfPoints(request);
            case ALL_SHARDS, DATA_GROUP -> soleDataGroup();
            case METADATA, ANY_GROUP, ALL_GROUPS -> HostedGroups.METADATA;
        };
    }

    @HotPath
    private int soleDataGroup() {
        int owner = router.table().soleOwner();
        return owner == ShardTable.MULTIPLE_OWNERS ? AMBIGUOUS : owner;
    }

    /**
     * A write goes to the owner of its first point, which checks the others. All points of a read must have the same
     * owner.
     */
    @HotPath
    private int ownerOfPoints(RequestView request) {
        boolean isWrite = request.operation().kind() == Operation.Kind.WRITE;
        int count = isWrite ? Math.min(request.pointCount(), 1) : request.pointCount();
        ShardTable table = router.table();
        int owner = FIRST_DATA_GROUP;
        for (int i = 0; i < count; i++) {
            int group = table.groupOf(table.shardOf(request.collectionId(), request.idHigh(i), request.idLow(i)));
            if (i > 0 && group != owner) {
                return AMBIGUOUS;
            }
            owner = group;
        }
        return owner;
    }
}
