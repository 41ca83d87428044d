package io.grape.server.metrics;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Raft metrics of the local groups. Each group has its own series unless there are more than {@link #MAX_LABELLED}.
 * In that case a single {@code group="all"} series reports the sum of the point counts and the maximum of other
 * values.
 */
public final class GroupMetrics {
    /** Maximum number of groups for which per-group series are exported. */
    public static final int MAX_LABELLED = 64;

    private static final String GROUP = "group";
    private static final String ALL = "all";

    private final Supplier<List<GroupView>> groups;

    /** @param groups supplies the local groups; must be thread-safe */
    public GroupMetrics(Supplier<List<GroupView>> groups) {
        this.groups = groups;
    }

    /** Registers the group metrics. */
    public void register(Registrar registrar) {
        registrar.gauges("grape_groups", "Groups with a local replica, by this node's role.", "role", sink -> {
            List<GroupView> all = groups.get();
            long leading =
                    all.stream().filter(group -> group.status().isLeader()).count();
            long leaderless = all.stream().filter(group -> !group.hasLeader()).count();
            sink.put("leader", (double) leading);
            sink.put("follower", (double) (all.size() - leading - leaderless));
            sink.put("leaderless", (double) leaderless);
        });
        greatest(
                registrar,
                "grape_raft_term",
                "Current term.",
                group -> group.status().term());
        greatest(
                registrar,
                "grape_raft_last_index",
                "Index of the last entry in the local log.",
                group -> group.status().lastIndex());
        greatest(
                registrar,
                "grape_raft_commit_index",
                "Commit index of the local replica.",
                group -> group.status().commitIndex());
        greatest(
                registrar,
                "grape_raft_applied_index",
                "Applied index of the local replica.",
                group -> group.appliedIndex().getAsLong());
        greatest(
                registrar,
                "grape_apply_lag_entries",
                "Committed entries not yet applied locally.",
                GroupView::applyLag);
        greatest(
                registrar,
                "grape_durable_lag_entries",
                "Local log entries not yet durable under the sync policy.",
                GroupView::durableLag);
        greatest(
                registrar,
                "grape_raft_commit_conflicts",
                "Leader messages rejected for conflicting with locally committed entries. A nonzero value" + " indicates a disk that lost synced data or was rolled back, or a bug.",
                group -> group.status().commitConflicts());
        registrar.gauges("grape_points", "Live points in the local replica, across all collections.", GROUP, sink -> {
            put(sink, group -> group.state().catalog().points(), true);
        });
        registrar.level(
                "grape_collections",
                "Collections in the local catalog.",
                () -> groups.get().stream()
                        .mapToInt(group -> group.state().catalog().size())
                        .max()
                        .orElse(0));
        registrar.level(
                "grape_clients",
                "Clients tracked for write deduplication, summed across groups.",
                () -> groups.get().stream()
                        .mapToInt(group -> group.state().clientCount())
                        .sum());
    }

    private void greatest(Registrar registrar, String name, String help, ToLongFunction<GroupView> figure) {
        registrar.gauges(name, help, GROUP, sink -> put(sink, figure, false));
    }

    private void put(Registrar.Sink sink, ToLongFunction<GroupView> figure, boolean addsUp) {
        List<GroupView> all = groups.get();
        if (all.size() <= MAX_LABELLED) {
            all.forEach(group -> sink.put(Integer.toString(group.groupId()), (double) figure.applyAsLong(group)));
            return;
        }
        long folded = addsUp
                ? all.stream().mapToLong(figure).sum()
                : all.stream().mapToLong(figure).max().orElse(0);
        sink.put(ALL, (double) folded);
    }
}
