package io.grape.server.metrics;

import io.grape.store.apply.VisiblePoints;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Raft metrics of the local groups. Each group has its own series unless there are more than
 * {@link #MAX_LABELLED_GROUPS}. In that case a single {@code group="all"} series reports the sum of the point counts
 * and the maximum of other values.
 *
 * @param groups supplies the local groups; must be thread-safe
 */
public record GroupMetrics(MetricRegistrar registrar, Supplier<List<GroupView>> groups) {
    /** Maximum number of groups for which per-group series are exported. */
    public static final int MAX_LABELLED_GROUPS = 64;

    private static final String GROUP = "group";
    private static final String ALL = "all";

    /** Registers the group metrics. */
    public void register() {
        registrar.labelledGauge("grape_groups", "Groups with a local replica, by this node's role.", "role", sink -> {
            List<GroupView> localGroups = groups.get();
            long leaders = localGroups.stream()
                    .filter(group -> group.status().isLeader())
                    .count();
            long leaderless =
                    localGroups.stream().filter(group -> !group.hasLeader()).count();
            sink.put("leader", (double) leaders);
            sink.put("follower", (double) (localGroups.size() - leaders - leaderless));
            sink.put("leaderless", (double) leaderless);
        });
        maxGauge("grape_raft_term", "Current term.", GroupView::term);
        maxGauge("grape_raft_last_index", "Index of the last entry in the local log.", GroupView::lastIndex);
        maxGauge("grape_raft_commit_index", "Commit index of the local replica.", GroupView::commitIndex);
        maxGauge("grape_raft_applied_index", "Applied index of the local replica.", GroupView::applied);
        maxGauge("grape_apply_lag_entries", "Committed entries not yet applied locally.", GroupView::applyLag);
        maxGauge(
                "grape_durable_lag_entries",
                "Local log entries not yet durable under the sync policy.",
                GroupView::durableLag);
        maxGauge(
                "grape_raft_commit_conflicts",
                "Leader messages rejected for conflicting with locally committed entries. A nonzero value"
                        + " indicates a disk that lost synced data or was rolled back, or a bug.",
                group -> group.status().commitConflicts());
        registrar.labelledGauge(
                "grape_points", "Live points in the local replica, across all collections.", GROUP, sink -> {
                    put(sink, group -> VisiblePoints.count(group.state()), true);
                });
        registrar.longGauge(
                "grape_collections",
                "Collections in the local catalog.",
                () -> groups.get().stream()
                        .mapToInt(group -> group.state().catalog().size())
                        .max()
                        .orElse(0));
        registrar.longGauge(
                "grape_clients",
                "Clients tracked for write deduplication, summed across groups.",
                () -> groups.get().stream()
                        .mapToInt(group -> group.state().clientCount())
                        .sum());
    }

    private void maxGauge(String name, String help, ToLongFunction<GroupView> extractor) {
        registrar.labelledGauge(name, help, GROUP, sink -> put(sink, extractor, false));
    }

    private void put(MetricRegistrar.Sink sink, ToLongFunction<GroupView> extractor, boolean additive) {
        List<GroupView> localGroups = groups.get();
        if (localGroups.size() <= MAX_LABELLED_GROUPS) {
            localGroups.forEach(
                    group -> sink.put(Integer.toString(group.groupId()), (double) extractor.applyAsLong(group)));
            return;
        }
        long aggregate = additive
                ? localGroups.stream().mapToLong(extractor).sum()
                : localGroups.stream().mapToLong(extractor).max().orElse(0);
        sink.put(ALL, (double) aggregate);
    }
}
