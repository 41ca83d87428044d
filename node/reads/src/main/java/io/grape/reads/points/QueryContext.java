package io.grape.reads.points;

import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.MemoryBudget;
import io.grape.engine.filter.Expiry;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Rejections;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the handlers that read points.
 *
 * @param groups local replicas and the shard table
 * @param limits request limits
 * @param maxReplyLength maximum reply size in bytes
 * @param resultBudget bounds the results that all handlers are building
 * @param counters count the reads of the node
 * @param expiryClock the time by which points expire, or {@link Expiry#NO_TIME} while that is unknown
 * @param helpers share the stages of a query, or null to run them in sequence
 */
public record QueryContext(
        HostedGroups groups,
        NodeLimits limits,
        int maxReplyLength,
        MemoryBudget resultBudget,
        Counters<QueryCounter> counters,
        EpochClock expiryClock,
        @Nullable LocalWorkers helpers) {
    /** Returns a copy whose queries may use idle processors, with another maximum reply size in bytes. */
    QueryContext withHelpers(LocalWorkers workers, int replyBytes) {
        return new QueryContext(groups, limits, replyBytes, resultBudget, counters, expiryClock, workers);
    }

    /**
     * Returns the error for a collection that a group does not have. The error is retryable if the collection is
     * still propagating from the metadata group.
     */
    @HotPath
    ErrorCode missingCollectionError(RequestView request, HostedGroup group) {
        return groups.isCollectionPropagating(group, request.collectionId())
                ? BackPressure.CATALOG_CHANGE.reject(request)
                : Rejections.unknownCollection(request);
    }
}
