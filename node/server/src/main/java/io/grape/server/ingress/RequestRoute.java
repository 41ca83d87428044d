package io.grape.server.ingress;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.platform.HotPath;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroups;

/**
 * Finds out which group a request is for: the one that it names, or the owner of its first point by this node's table.
 *
 * <p>Whether that group owns all of its points is not asked here. Thread: the inbound agent's. Allocates nothing.
 */
final class RequestRoute {
    /** The request names no group, and there is more than one that it could be for. */
    static final int AMBIGUOUS = -2;

    private static final int FIRST_DATA_GROUP = 1;

    private final ShardRouter router;

    RequestRoute(ShardRouter router) {
        this.router = router;
    }

    /** Returns the group of a checked request, or {@link #AMBIGUOUS}. */
    @HotPath
    int groupOf(RequestView request) {
        int groupId = request.groupId();
        if (groupId != RequestView.NO_GROUP) {
            return groupId;
        }
        return switch (request.operation().routing()) {
            case BY_POINT -> ownerOfPoints(request);
            case ALL_SHARDS, DATA_GROUP -> soleDataGroup();
            case METADATA, ANY_GROUP, ALL_GROUPS -> HostedGroups.METADATA;
        };
    }

    @HotPath
    private int soleDataGroup() {
        int owner = router.table().soleOwner();
        return owner == ShardTable.SEVERAL_OWNERS ? AMBIGUOUS : owner;
    }

    /** A write goes to the owner of its first point, which checks the others. All points of a read must have the same owner. */
    @HotPath
    private int ownerOfPoints(RequestView request) {
        boolean isWrite = request.operation().kind() == Operation.Kind.WRITE;
        int count = isWrite ? Math.min(request.pointCount(), 1) : request.pointCount();
        ShardTable table = router.table();
        int owner = FIRST_DATA_GROUP;
        for (int i = 0; i < count; i++) {
            int group = table.groupOf(table.shardOf(request.collectionId(), request.idMost(i), request.idLeast(i)));
            if (i > 0 && group != owner) {
                return AMBIGUOUS;
            }
            owner = group;
        }
        return owner;
    }
}
