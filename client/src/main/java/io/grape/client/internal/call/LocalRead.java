package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.gather.CoverageCheck;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.common.NonBlocking;
import io.grape.model.stage.CollectionCounts;
import io.grape.model.stage.GroupResult;
import io.grape.model.stage.LocalLink;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a collection through the client's {@link LocalLink}. The calling thread executes the stages of the first group, and
 * a virtual thread those of each further one.
 */
record LocalRead(RequestRouter router, int collectionId, long nameHash, Consistency consistency) {
    /**
     * Blocks while the local node executes the stages.
     *
     * @return the results of each group, or null if the caller must send the stages through a session, unless it was
     *     interrupted or its time is up
     */
    @Nullable
    Map<Position, List<StageResult>> attempt(List<Stage> stages, ReadScope scope, long timeoutNs) {
        LocalLink link = router.core().localLink();
        byte[] key = link == null ? null : router.core().keyOf(router.credential());
        if (link == null || key == null) {
            return null;
        }
        ShardTable table = router.table();
        BitSet groups = new BitSet();
        scope.selectGroups(table, consistency.positions(), groups);
        if (groups.cardinality() > 1 && NonBlocking.isCurrent()) {
            return null;
        }
        var caller = new LocalLink.Caller(key, router.core().isGateway());
        List<FutureTask<@Nullable GroupResult>> parts = new ArrayList<>();
        for (int group = groups.nextSetBit(0); group >= 0; group = groups.nextSetBit(group + 1)) {
            if (!link.isAvailable(group)) {
                return null;
            }
            LocalLink.Target target = target(group, timeoutNs);
            parts.add(new FutureTask<>(() -> link.read(caller, target, stages)));
        }
        boolean isLinearizable = consistency.kind() == Consistency.Kind.LINEARIZABLE;
        try {
            return gather(parts, groups, new CoverageCheck().reset(table, scope, groups, isLinearizable));
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException bug) {
            throw new IllegalStateException("a local read failed", bug.getCause());
        } finally {
            parts.forEach(part -> part.cancel(true));
        }
    }

    /** Returns the live collections with a name or alias, or all if it is empty, or null if the caller must ask through a session. */
    static ReplyDecoder.@Nullable Listing list(RequestRouter router, String name) {
        LocalLink link = router.core().isPollingThread() ? null : router.core().localLink();
        byte[] key = link == null ? null : router.core().keyOf(router.credential());
        LocalLink.Listing listing = link == null || key == null
                ? null
                : link.list(new LocalLink.Caller(key, router.core().isGateway()), name);
        return listing == null
                ? null
                : new ReplyDecoder.Listing(
                        listing.collections().stream().map(LocalRead::infoOf).toList(),
                        listing.revision(),
                        listing.revision());
    }

    private static CollectionInfo infoOf(LocalLink.Listed listed) {
        CollectionCounts counts = listed.counts();
        return new CollectionInfo(
                listed.definition(),
                counts.points(),
                counts.unindexedVectors(),
                counts.unindexedPayloads(),
                counts.automaticIndexes(),
                counts.bytes(),
                counts.recall(),
                listed.callerKeys());
    }

    private LocalLink.Target target(int group, long timeoutNs) {
        int timeoutMs = Math.clamp(TimeUnit.NANOSECONDS.toMillis(timeoutNs) + 1, 1, Integer.MAX_VALUE);
        return new LocalLink.Target(
                group,
                collectionId,
                nameHash,
                ClientRequest.levelOf(consistency),
                consistency.minPosition(group),
                timeoutMs);
    }

    private static @Nullable Map<Position, List<StageResult>> gather(
            List<FutureTask<@Nullable GroupResult>> parts, BitSet groups, CoverageCheck coverage)
            throws InterruptedException, ExecutionException {
        parts.subList(1, parts.size()).forEach(Thread::startVirtualThread);
        parts.getFirst().run();
        Map<Position, List<StageResult>> results = new HashMap<>();
        int group = -1;
        for (FutureTask<@Nullable GroupResult> part : parts) {
            GroupResult result = part.get();
            if (result == null) {
                return null;
            }
            group = groups.nextSetBit(group + 1);
            coverage.add(group, result.shardCount(), result.shardsHash());
            coverage.addSealedShards(
                    result.sealedShards(), 0, result.sealedShards().capacity());
            results.put(new Position(group, result.index()), result.results());
        }
        return coverage.failure() == null ? results : null;
    }
}
