package io.grape.client.internal.routing;

import io.grape.client.collection.Consistency;
import io.grape.client.internal.gather.CollectionsGather;
import io.grape.client.internal.gather.Gather;
import io.grape.client.internal.gather.GetGather;
import io.grape.client.internal.gather.QueryGather;
import io.grape.client.internal.gather.SearchGather;
import io.grape.client.internal.gather.WriteGather;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.SlotRouter;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.model.stage.Ranking;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import org.agrona.MutableDirectBuffer;

/**
 * The parts of one attempt at a multi-group request. The operation's routing rule selects the groups, and its merge
 * rule selects the {@link Gather}. Reusable; plain operations allocate only to grow its arrays. Not thread-safe.
 */
final class ScatterPlan {
    private final ReplyHandler target;
    private final WriteGather writes;
    private final GetGather gets;
    private final SearchGather searches;
    private final SearchDecoder search = new SearchDecoder();
    private final BitSet selected = new BitSet();
    private int[] groups = new int[0];

    /** The group of each point, if the request is routed by point. */
    private int[] owners = new int[0];

    private int partCount;
    private long tableEpoch;
    private Gather gather;
    private boolean isSingleWrite;

    /** Creates a plan whose attempts deliver their outcome to {@code target}. */
    ScatterPlan(ReplyHandler target) {
        this.target = target;
        this.writes = new WriteGather(target);
        this.gets = new GetGather(target);
        this.searches = new SearchGather(target);
        this.gather = writes;
    }

    /** Plans an attempt. No part of the previous one may be in flight. */
    void route(ClientRequest request, ShardTable table) {
        selectGroups(request, table);
        partCount = selected.cardinality();
        if (groups.length < partCount) {
            groups = new int[partCount];
        }
        for (int part = 0, group = -1; part < partCount; part++) {
            group = selected.nextSetBit(group + 1);
            groups[part] = group;
        }
        tableEpoch = table.epoch();
        isSingleWrite = request.isWrite() && partCount == 1;
        if (!isSingleWrite) {
            gather = gather(request, table);
        }
    }

    int partCount() {
        return partCount;
    }

    int groupOf(int part) {
        return groups[part];
    }

    ReplyHandler handlerOf(int part) {
        return isSingleWrite ? target : gather.part(part);
    }

    /** Writes the frame of one part and returns its length. */
    int write(ClientRequest request, int part, MutableDirectBuffer out) {
        boolean isByPoint = request.operation().routing() == Operation.Routing.BY_POINT;
        return request.writeTo(out, groups[part], tableEpoch, isByPoint ? owners : null);
    }

    private void selectGroups(ClientRequest request, ShardTable table) {
        selected.clear();
        BitSet shards = request.readShards();
        Operation.Routing routing = request.operation().routing();
        if (shards != null && routing == Operation.Routing.ALL_SHARDS) {
            shards.stream().map(table::groupOf).forEach(selected::set);
            // With a stale shard table, asking only the owners would skip the group that a position belongs to.
            request.consistency().positions().forEach(position -> selected.set(position.groupId()));
            selected.clear(RequestRouter.METADATA_GROUP);
            return;
        }
        switch (routing) {
            case BY_POINT -> {
                int points = request.view().pointCount();
                if (owners.length < points) {
                    owners = new int[points];
                }
                for (int point = 0; point < points; point++) {
                    // Under a shard key, the request names the one shard of all its points.
                    owners[point] = shards == null
                            ? SlotRouter.ownerOf(request.view(), point, table)
                            : table.groupOf(shards.nextSetBit(0));
                    selected.set(owners[point]);
                }
            }
            case ALL_SHARDS, ALL_GROUPS -> {
                boolean isAllGroups = routing == Operation.Routing.ALL_GROUPS;
                selected.set(RequestRouter.METADATA_GROUP, isAllGroups);
                for (int i = 0; i < table.groupCount(); i++) {
                    int group = table.groupIdAt(i);
                    selected.set(
                            group, isAllGroups || ShardCoverage.of(table, group).count() > 0);
                }
            }
            case DATA_GROUP, ANY_GROUP, METADATA ->
                throw new IllegalStateException(request.operation() + " has one group");
        }
    }

    private Gather gather(ClientRequest request, ShardTable table) {
        boolean isLinearizable = request.consistency().kind() == Consistency.Kind.LINEARIZABLE;
        Operation operation = request.operation();
        // The query coordinator merges its searches itself, with their payloads and plans.
        boolean isCoordinated = operation == Operation.SEARCH && request.view().isChecked();
        return switch (isCoordinated ? Operation.Merge.CONCATENATE : operation.merge()) {
            case SUM -> writes.reset(partCount);
            case SUM_PER_COLLECTION -> new CollectionsGather(target, partCount);
            case REQUEST_ORDER -> gets.reset(owners, request.view().pointCount(), groups, partCount);
            case TOP_K -> {
                int k = request.view().decode(search).k();
                yield searches.reset(table, partCount, k, isAscending(request), isLinearizable);
            }
            case CONCATENATE ->
                new QueryGather(target, operation, table, partCount, isLinearizable).within(request.readShards());
            case NONE -> throw new IllegalStateException(request.operation() + " has no merge rule");
        };
    }

    private static boolean isAscending(ClientRequest request) {
        return Ranking.isAscending(request.collection().metric());
    }
}
