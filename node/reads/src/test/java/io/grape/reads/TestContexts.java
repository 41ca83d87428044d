package io.grape.reads;

import io.grape.codecs.FeatureVersion;
import io.grape.common.MemoryBudget;
import io.grape.engine.filter.Expiry;
import io.grape.platform.Counters;
import io.grape.reads.control.ClusterSummary;
import io.grape.reads.control.ControlContext;
import io.grape.reads.control.NodeIdentity;
import io.grape.reads.points.QueryContext;
import io.grape.reads.points.QueryCounter;
import io.grape.reads.points.QueryPool;
import io.grape.reads.points.QueryWorker;
import io.grape.shards.health.Capacity;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.PurgeProgress;
import java.util.List;

/** Creates the contexts of read handlers for a node without files, health problems or a clock. */
public final class TestContexts {
    private TestContexts() {}

    /** Creates a context whose handlers together may build one reply of the maximum size. */
    public static QueryContext of(HostedGroups groups, int maxReplyLength) {
        var budget = new MemoryBudget(maxReplyLength);
        return new QueryContext(
                groups,
                NodeLimits.defaults(),
                maxReplyLength,
                budget,
                new Counters<>(QueryCounter.class),
                () -> Expiry.NO_TIME,
                null);
    }

    public static ControlContext control(HostedGroups groups, ClusterSummary cluster) {
        var identity = new NodeIdentity(0, "force", "", "", FeatureVersion.LATEST);
        return new ControlContext(identity, groups, cluster, List::of, _ -> Capacity.UNKNOWN, _ -> PurgeProgress.DONE);
    }

    /** Creates a worker that reads points. */
    public static QueryWorker worker(
            QueryPool pool, HostedGroups groups, ClusterSummary cluster, ResponseSender replies) {
        var setup = new QueryWorker.Setup("query", false, () -> {}, failure -> {});
        return new QueryWorker(
                pool, setup, groups, () -> ReadHandlers.create(of(groups, 1 << 17), control(groups, cluster), replies));
    }
}
