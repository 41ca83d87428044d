package io.grape.client.internal.routing;

import io.grape.client.collection.Consistency;
import io.grape.client.internal.gather.CollectionsGather;
import io.grape.client.internal.gather.CoverageCheck;
import io.grape.client.internal.gather.Gather;
import io.grape.client.internal.gather.GetGather;
import io.grape.client.internal.gather.QueryGather;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.gather.SearchGather;
import io.grape.client.internal.gather.WriteGather;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.SlotRouter;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.model.key.StoredIds;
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
    private final CoverageCheck coverage = new CoverageCheck();
    private final SearchGather searches;
    private final SearchDecoder search = new SearchDecoder();
    private final BitSet selected = new BitSet();
    private final BitSet keyShard = new BitSet();
    private final ReadScope keyScope = ReadScope.ofKeys(keyShard);
    private ReadScope scope = ReadScope.ALL;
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
        this.searches = new SearchGather(target, coverage);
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
        keyShard.clear();
        StoredIds key = request.readKey();
        if (key != null) {
            keyShard.set(
                    table.shardOf(request.view().collectionId(), key.keyRecord().high(), 0));
        }
        scope = key == null ? request.scope() : keyScope;
        switch (request.operation().routing()) {
            case BY_POINT -> {
                int points = request.view().pointCount();
                if (owners.length < points) {
                    owners = new int[points];
                }
                for (int point = 0; point < points; point++) {
                    owners[point] = key == null
                            ? SlotRouter.ownerOf(request.view(), point, table)
                            : table.groupOf(keyShard.nextSetBit(0));
                    selected.set(owners[point]);
                }
            }
            case ALL_SHARDS -> scope.selectGroups(table, request.consistency().positions(), selected);
            case ALL_GROUPS -> {
                selected.set(RequestRouter.METADATA_GROUP);
                for (int i = 0; i < table.groupCount(); i++) {
                    selected.set(table.groupIdAt(i));
                }
            }
            case DATA_GROUP, ANY_GROUP, METADATA ->
                throw new IllegalStateException(request.operation() + " has one group");
        }
    }

    private Gather gather(ClientRequest request, ShardTable table) {
        return switch (request.operation().merge()) {
            case SUM -> writes.reset(partCount);
            case SUM_PER_COLLECTION -> new CollectionsGather(target, partCount);
            case REQUEST_ORDER -> gets.reset(owners, request.view().pointCount(), groups, partCount);
            case TOP_K -> {
                resetCoverage(request, table);
                yield searches.reset(partCount, request.view().decode(search).k(), request.metric());
            }
            case CONCATENATE -> new QueryGather(target, partCount, resetCoverage(request, table));
            case NONE -> throw new IllegalStateException(request.operation() + " has no merge rule");
        };
    }

    private CoverageCheck resetCoverage(ClientRequest request, ShardTable table) {
        boolean isLinearizable = request.consistency().kind() == Consistency.Kind.LINEARIZABLE;
        return coverage.reset(table, scope, selected, isLinearizable);
    }
}
