package io.grape.shards.health;

import io.grape.shards.health.Problem.Effect;
import io.grape.shards.health.Problem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the health of the cluster, its groups, shards and collections from observed {@link Problem}s. Every interface
 * that shows health reads it from here. Immutable.
 *
 * <p>A group is green if it has no problem. It is red if it has no quorum, if its leader or all of its replicas reject
 * writes, or if it has lost data. Otherwise it is yellow.
 */
public final class Health {
    /** Health without problems. */
    public static final Health GREEN = new Health(List.of(), List.of());

    /** Holds only the groups that have a problem. */
    private final Map<Integer, Findings> byGroup = new TreeMap<>();

    private final List<Problem> advice;

    /**
     * A Raft group, as the observer knows it.
     *
     * @param groupId group id
     * @param members the nodes that host a replica
     * @param voters the members that count towards a quorum
     * @param desiredReplicas number of voters that the placement assigns, or 0 if unknown
     * @param leaderNodeId the leader, {@link #NO_LEADER} or {@link #UNKNOWN_LEADER}
     */
    public record Group(
            int groupId, List<Integer> members, List<Integer> voters, int desiredReplicas, int leaderNodeId) {
        /** The observer found that the group has no leader. */
        public static final int NO_LEADER = -1;

        /** The observer hosts no replica of the group. */
        public static final int UNKNOWN_LEADER = -2;

        /** Prefers the observer's knowledge, because a stalled leader does not notice that it has been replaced. */
        private boolean affectsLeader(Problem problem) {
            return leaderNodeId == UNKNOWN_LEADER ? problem.isLeader() : problem.nodeId() == leaderNodeId;
        }
    }

    private record Findings(Group group, List<Problem> problems) {
        ClusterHealth status() {
            if (problems.isEmpty()) {
                return ClusterHealth.GREEN;
            }
            boolean fails = with(Effect.FAILS_GROUP).findAny().isPresent()
                    || with(Effect.CANNOT_LEAD).anyMatch(group::affectsLeader)
                    || votersWithout(Effect.CANNOT_LEAD) == 0;
            return fails ? ClusterHealth.RED : ClusterHealth.YELLOW;
        }

        Stream<Problem> with(Effect effect) {
            return problems.stream().filter(problem -> problem.kind().has(effect));
        }

        long votersWithout(Effect effect) {
            return group.voters().stream()
                    .filter(nodeId -> with(effect).noneMatch(problem -> problem.nodeId() == nodeId))
                    .count();
        }

        Findings filter(Predicate<Problem> condition) {
            return new Findings(group, problems.stream().filter(condition).toList());
        }
    }

    /** Assesses the groups. A problem of a node that is not a member of the group is ignored. */
    public Health(List<Group> groups, List<Problem> observed) {
        advice = observed.stream()
                .filter(problem -> problem.kind().has(Effect.ADVICE))
                .toList();
        Map<Integer, List<Problem>> observedByGroup = observed.stream()
                .filter(problem -> !advice.contains(problem))
                .collect(Collectors.groupingBy(Problem::groupId));
        for (Group group : groups) {
            List<Problem> problems = Stream.of(Problem.ALL, group.groupId())
                    .flatMap(groupId -> observedByGroup.getOrDefault(groupId, List.of()).stream())
                    .filter(problem ->
                            problem.nodeId() == Problem.ALL || group.members().contains(problem.nodeId()))
                    .collect(Collectors.toCollection(ArrayList::new));
            addMembershipProblems(group, problems);
            if (!problems.isEmpty()) {
                byGroup.put(group.groupId(), new Findings(group, problems));
            }
        }
    }

    private static void addMembershipProblems(Group group, List<Problem> problems) {
        int groupId = group.groupId();
        int size = group.voters().size();
        int quorum = size / 2 + 1;
        long voters = group.leaderNodeId() == Group.NO_LEADER
                ? 0
                : new Findings(group, problems).votersWithout(Effect.NO_ACKNOWLEDGEMENTS);
        if (voters < quorum) {
            String message = "group " + groupId + " has no quorum: " + voters + " of " + size
                    + " replicas follow a leader, but " + quorum + " must";
            problems.add(Problem.of(Kind.NO_QUORUM, Problem.ALL, groupId, false, message));
        }
        if (size < group.desiredReplicas()) {
            String message = "group " + groupId + " has " + size + " of " + group.desiredReplicas() + " replicas";
            problems.add(Problem.of(Kind.UNDER_REPLICATED, Problem.ALL, groupId, false, message));
        }
    }

    /** Returns the worst health of any group. */
    public ClusterHealth status() {
        return worst(byGroup.values().stream());
    }

    /** Returns the health of one group. */
    public ClusterHealth ofGroup(int groupId) {
        return worst(Stream.ofNullable(byGroup.get(groupId)));
    }

    /** Like {@link #status}, but ignores the problems of other collections. */
    public ClusterHealth ofCollection(int collectionId) {
        Predicate<Problem> applies =
                problem -> problem.collectionId() == Problem.ALL || problem.collectionId() == collectionId;
        return worst(byGroup.values().stream().map(findings -> findings.filter(applies)));
    }

    /** Returns the problems of one node's replica of a group. */
    public List<Problem> ofReplica(int groupId, int nodeId) {
        Findings findings = byGroup.get(groupId);
        return findings == null
                ? List.of()
                : findings.filter(problem -> problem.nodeId() == nodeId).problems();
    }

    /** Returns the health of the shards that a group owns, apart from migrations. */
    public ShardHealth ofShardsIn(int groupId) {
        return switch (ofGroup(groupId)) {
            case GREEN -> ShardHealth.OK;
            case YELLOW -> ShardHealth.DEGRADED;
            case RED ->
                has(groupId, Kind.QUARANTINED, Kind.DIVERGED, Kind.DAMAGED_POINTS)
                        ? ShardHealth.CORRUPT
                        : ShardHealth.UNAVAILABLE;
        };
    }

    /** Returns the number of groups with a problem of any of the kinds. */
    public long groupsWith(Kind... kinds) {
        return byGroup.keySet().stream().filter(groupId -> has(groupId, kinds)).count();
    }

    /** Explains why the {@link #status} is not green; empty if it is. */
    public List<String> reasons() {
        return byGroup.values().stream()
                .flatMap(findings -> findings.problems().stream())
                .map(Problem::message)
                .distinct()
                .toList();
    }

    /** Returns what an operator should do before it becomes a problem. It does not affect the {@link #status}. */
    public List<String> advice() {
        return advice.stream().map(Problem::message).distinct().toList();
    }

    private boolean has(int groupId, Kind... kinds) {
        Findings findings = byGroup.get(groupId);
        return findings != null
                && findings.problems().stream().map(Problem::kind).anyMatch(List.of(kinds)::contains);
    }

    private static ClusterHealth worst(Stream<Findings> groups) {
        return groups.map(Findings::status).reduce(ClusterHealth.GREEN, ClusterHealth::worse);
    }
}
