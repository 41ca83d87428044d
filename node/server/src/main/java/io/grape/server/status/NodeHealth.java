package io.grape.server.status;

import io.grape.server.metrics.GroupView;
import io.grape.shards.health.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a node's liveness, startup and readiness. Thread-safe.
 *
 * <ul>
 *   <li>Live: no thread has failed.
 *   <li>Started: the journal has been recovered and the threads are running.
 *   <li>Ready: live, started, neither warming up nor stopping, the node holds the data assigned to it,
 *       and every local replica is free of problems that affect readiness,
 *       has replayed its log, and has an apply lag of at most {@link #MAX_LAG_ENTRIES}.
 * </ul>
 */
public final class NodeHealth {
    /** Maximum apply lag of a ready replica. With more lag, reads would be stale or delayed. */
    public static final long MAX_LAG_ENTRIES = 10_000;

    /** The progress of a warm-up that has ended, in percent. */
    public static final int WARM = 100;

    private static final int MAX_LISTED_GROUPS = 5;
    private static final int MAX_LISTED_PROBLEMS = 15;

    private final Supplier<@Nullable Throwable> failure;
    private volatile @Nullable Supplier<List<GroupView>> groups;
    private volatile Map<Integer, Long> lastIndexesAtStart = Map.of();
    private volatile Supplier<List<Integer>> awaitedGroups = List::of;
    private volatile Supplier<List<Problem>> problems = List::of;
    private volatile int warmUpPercent = WARM;
    private volatile boolean stopping;

    /** @param failure supplies the exception that terminated a node thread, or null */
    public NodeHealth(Supplier<@Nullable Throwable> failure) {
        this.failure = failure;
    }

    /** Marks startup as complete and sets the source of the local groups. */
    public void markStarted(Supplier<List<GroupView>> groupSupplier) {
        lastIndexesAtStart =
                groupSupplier.get().stream().collect(Collectors.toMap(GroupView::groupId, GroupView::lastIndex));
        groups = groupSupplier;
    }

    /** Sets the source of the groups whose data the node must receive before it is ready. */
    public void setAwaitedGroups(Supplier<List<Integer>> groupIds) {
        awaitedGroups = groupIds;
    }

    /** Sets the source of the health problems that this node has found. */
    public void setProblems(Supplier<List<Problem>> source) {
        problems = source;
    }

    /** Sets the progress of the process's warm-up. Below {@link #WARM}, the node is not ready. */
    public void setWarmUpPercent(int percent) {
        warmUpPercent = percent;
    }

    /** Returns whether the process is warming up. */
    public boolean isWarmingUp() {
        return warmUpPercent < WARM;
    }

    /** Marks the node as not ready because it is shutting down. */
    public void markStopping() {
        stopping = true;
    }

    /** Returns the local groups, or an empty list during startup. */
    public List<GroupView> groups() {
        Supplier<List<GroupView>> groupSupplier = groups;
        return groupSupplier == null ? List.of() : groupSupplier.get();
    }

    boolean hasStarted() {
        return groups != null;
    }

    /** Returns the reasons why the node is not live, or an empty list if it is. */
    List<String> livenessFailures() {
        Throwable cause = failure.get();
        return cause == null ? List.of() : List.of("a thread failed: " + cause);
    }

    /** Returns the reasons why the node is not ready, or an empty list if it is. */
    public List<String> readinessFailures() {
        List<String> reasons = new ArrayList<>(livenessFailures());
        if (!hasStarted()) {
            reasons.add("the node is starting");
        }
        int percent = warmUpPercent;
        if (percent < WARM) {
            reasons.add("the node is warming up (" + percent + " %)");
        }
        if (stopping) {
            reasons.add("the node is stopping");
        }
        List<GroupView> localGroups = groups();
        problems.get().stream()
                .filter(problem -> problem.kind().has(Problem.Effect.NOT_READY))
                .map(Problem::message)
                .distinct()
                .limit(MAX_LISTED_PROBLEMS)
                .forEach(reasons::add);
        addGroupReasons(
                reasons,
                "apply lag exceeds " + MAX_LAG_ENTRIES + " entries for group ",
                localGroups.stream()
                        .filter(group -> group.applyLag() > MAX_LAG_ENTRIES)
                        .toList());
        addGroupReasons(
                reasons,
                "replaying the log of group ",
                localGroups.stream().filter(this::isReplaying).toList());
        awaitedGroups
                .get()
                .forEach(groupId -> reasons.add("this node does not hold the data of group " + groupId + " yet"));
        return reasons;
    }

    private boolean isReplaying(GroupView group) {
        // A new leader may have truncated the log since the start.
        long end = Math.min(lastIndexesAtStart.getOrDefault(group.groupId(), 0L), group.lastIndex());
        return group.hasLeader() && group.applied() < end;
    }

    /** Returns whether the node is ready to serve requests. */
    public boolean isReady() {
        return readinessFailures().isEmpty();
    }

    private static void addGroupReasons(List<String> reasons, String prefix, List<GroupView> groups) {
        groups.stream().limit(MAX_LISTED_GROUPS).forEach(group -> reasons.add(prefix + group.groupId()));
        if (groups.size() > MAX_LISTED_GROUPS) {
            reasons.add(prefix + "... (" + (groups.size() - MAX_LISTED_GROUPS) + " more)");
        }
    }
}
