package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.journal.SyncPolicy;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.store.config.IndexSettings;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroups;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The complete configuration of a node. Load it from YAML with {@link NodeConfigFile}, or use {@link #single} for
 * single-node defaults.
 *
 * @param timing intervals and timeouts
 * @param journal journal and checkpoint settings
 * @param aeron media driver and thread settings
 * @param limits request and resource limits
 * @param groups sharding and replica placement settings
 * @param index vector index settings
 * @param operation HTTP, security and rebalancing settings
 */
public record NodeConfig(
        @Setting(
                key = "node.id",
                defaultValue = "0",
                min = 0,
                max = MemberConfig.MAX_NODE_ID,
                onJoin = OnJoin.ASSIGNED,
                description = "Unique id of this node within the cluster")
        int nodeId,

        @Setting(
                key = "cluster.members",
                defaultValue = Setting.COMPUTED,
                syntax = "list of {id, endpoint}",
                onJoin = OnJoin.ASSIGNED,
                description = "The initial cluster members and this node; each endpoint is a UDP host:port")
        List<MemberConfig> members,

        @Setting(
                key = "data.directory",
                defaultValue = Setting.COMPUTED,
                description = "Directory for the journal and collections; must not be shared with another node")
        Path dataDirectory,

        @Setting(
                key = "sync.policy",
                defaultValue = "force",
                description = "When the journal is synced: before a write is acknowledged (force), periodically "
                        + "(async) or by the operating system (none)")
        SyncPolicy syncPolicy,

        NodeTiming timing,
        JournalSettings journal,
        AeronSettings aeron,
        NodeLimits limits,
        GroupSettings groups,
        IndexSettings index,
        OperationSettings operation) {
    /** The default UDP port. */
    public static final int DEFAULT_PORT = 9410;

    /** With fewer groups, all heartbeats fit in one frame and hibernation saves nothing. */
    private static final int MIN_GROUPS_FOR_HIBERNATION = 32;

    /** Election timeouts without activity after which a group hibernates. */
    private static final int HIBERNATE_AFTER_TIMEOUTS = 2;

    /** How long a commit notification may wait to be piggybacked on another message. */
    private static final int COMMIT_DELAY_MS = 2;

    /** Validates the configuration and copies the member list. */
    public NodeConfig {
        members = List.copyOf(members);
        Settings.checkRanges(timing, journal, aeron, limits, groups, index, operation);
        if (groups.isFixed() && operation.threads().pipelines() > groups.groups()) {
            throw invalid("threads.pipelines: " + operation.threads().pipelines() + " exceeds cluster.groups, "
                    + groups.groups() + ", but each pipeline needs a group; use fewer pipelines");
        }
        checkPinnedThreads(aeron.processors().keySet(), pipelineThreads(operation, groups));
        Set<Integer> ids = members.stream().map(MemberConfig::nodeId).collect(Collectors.toSet());
        List<String> endpoints = members.stream()
                .filter(member ->
                        member.nodeId() == nodeId || !member.endpoint().isEmpty())
                .map(MemberConfig::endpoint)
                .toList();
        if (ids.size() != members.size() || Set.copyOf(endpoints).size() != endpoints.size()) {
            List<String> listed = members.stream()
                    .map(member -> member.nodeId() + " at " + member.endpoint())
                    .toList();
            throw invalid(
                    "cluster.members: two of " + listed + " have the same id or the same endpoint; make both unique");
        }
        if (!ids.contains(nodeId)) {
            throw invalid(
                    "node.id: " + nodeId + " is not among cluster.members " + ids + "; add this node to the list");
        }
        for (int id : ids) {
            if (id < 0 || id > MemberConfig.MAX_NODE_ID) {
                throw invalid("cluster.members: id " + id + " is not between 0 and " + MemberConfig.MAX_NODE_ID);
            }
        }
        for (String endpoint : endpoints) {
            checkEndpoint(endpoint);
        }
        if (members.stream().allMatch(MemberConfig::joining)) {
            throw invalid(
                    "cluster.members: must include the initial cluster members, but every entry has joining: true");
        }
    }

    /** Returns the ids of the members that bootstrap the cluster, in ascending order. They add any beyond nine. */
    public List<Integer> initialMembers() {
        return members.stream()
                .filter(member -> !member.joining())
                .map(MemberConfig::nodeId)
                .sorted()
                .limit(ReplicaTable.MAX_VOTERS)
                .toList();
    }

    /** Throws a {@link GrapeException} with {@code INVALID_CONFIGURATION} unless a node can advertise the endpoint. */
    public static void checkEndpoint(String endpoint) {
        if (endpoint.startsWith("0.0.0.0:") || endpoint.startsWith("[::]:")) {
            throw invalid("cluster.members: other machines cannot reach '" + endpoint
                    + "'; advertise a name or address of the node, and put the wildcard in aeron.bind");
        }
        if (MemberConfig.portOf(endpoint) < 0) {
            throw invalid("cluster.members: endpoint '" + endpoint + "' is not host:port with a port of 1 to 65535");
        }
    }

    static GrapeException invalid(String text) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, text);
    }

    /** Returns the configuration of a single-node cluster on loopback that syncs every batch. */
    public static NodeConfig single(Path dataDirectory, int port) {
        return Settings.defaults(
                NodeConfig.class,
                List.of(new MemberConfig(0, "localhost:" + port)),
                dataDirectory,
                NodeTiming.defaults(),
                JournalSettings.defaults(),
                AeronSettings.embedded(),
                NodeLimits.defaults(),
                GroupSettings.defaults(),
                IndexSettings.defaults(),
                OperationSettings.embedded());
    }

    /** Returns a copy with the given operational settings. */
    public NodeConfig withOperation(OperationSettings settings) {
        return new NodeConfig(
                nodeId, members, dataDirectory, syncPolicy, timing, journal, aeron, limits, groups, index, settings);
    }

    /** Returns a copy with the given sharding settings. */
    public NodeConfig withGroups(GroupSettings settings) {
        return new NodeConfig(
                nodeId, members, dataDirectory, syncPolicy, timing, journal, aeron, limits, settings, index, operation);
    }

    /** Returns a copy with the given index settings. */
    public NodeConfig withIndex(IndexSettings settings) {
        return new NodeConfig(
                nodeId,
                members,
                dataDirectory,
                syncPolicy,
                timing,
                journal,
                aeron,
                limits,
                groups,
                settings,
                operation);
    }

    /** Returns the number of data groups at bootstrap. */
    public int groupCount() {
        return groups.groupsAtBootstrap(initialMembers().size());
    }

    /** Returns the number of dedicated pipeline threads on this machine, which is 0 in shared mode. */
    public int pipelineThreads() {
        return pipelineThreads(operation, groups);
    }

    private static int pipelineThreads(OperationSettings operation, GroupSettings groups) {
        int pipelines = operation.threads().pipelinesFor(Runtime.getRuntime().availableProcessors());
        return Math.min(pipelines, groups.isFixed() ? groups.groups() : groups.shards());
    }

    private static void checkPinnedThreads(Set<String> pinned, int pipelineThreads) {
        List<String> stages = List.of("pipeline", "sync", "apply");
        List<String> threads = new ArrayList<>(pipelineThreads == 0 ? stages : List.of("ingress"));
        IntStream.rangeClosed(1, pipelineThreads)
                .forEach(number -> stages.forEach(stage -> threads.add(stage + "-" + number)));
        threads.add("query");
        for (String thread : pinned) {
            if (!threads.contains(thread)) {
                throw invalid("threads.processors: '" + thread + "' is not one of " + threads);
            }
        }
    }

    /** Returns the number of query workers on this machine. */
    public int queryWorkers() {
        return operation.threads().queryWorkersFor(Runtime.getRuntime().availableProcessors());
    }

    /** Returns the address on which this node listens. */
    public String bindEndpoint() {
        return Objects.requireNonNullElse(aeron.bind(), endpoint());
    }

    /** Returns the endpoint that this node advertises to peers and clients. */
    public String endpoint() {
        for (MemberConfig member : members) {
            if (member.nodeId() == nodeId) {
                return member.endpoint();
            }
        }
        throw new IllegalStateException("node " + nodeId + " is missing from the member list");
    }

    /** Returns the UDP port on which this node listens. */
    public int port() {
        String endpoint = bindEndpoint();
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    /** Returns a group's initial voters; empty if this node joins an existing cluster or the group is created later. */
    public List<Integer> voters(int groupId) {
        boolean isInitialGroup = groupId <= groupCount();
        return !initialMembers().contains(nodeId) || !isInitialGroup ? List.of() : initialMembers();
    }

    /** Returns the timeouts for the Raft core. */
    public RaftTiming raftTiming() {
        RaftTiming raftTiming = new RaftTiming(
                        TimeUnit.MILLISECONDS.toNanos(timing.electionTimeoutMs()),
                        TimeUnit.MILLISECONDS.toNanos(timing.heartbeatMs()),
                        RaftTiming.DEFAULT.minRetransmitTimeoutNs(),
                        RaftTiming.DEFAULT.retransmitRoundTrips())
                .withCommitDelay(TimeUnit.MILLISECONDS.toNanos(Math.min(COMMIT_DELAY_MS, timing.heartbeatMs())))
                .withLease(timing.leasePercent());
        if (groupCount() >= MIN_GROUPS_FOR_HIBERNATION) {
            raftTiming = raftTiming.withHibernationAfter(HIBERNATE_AFTER_TIMEOUTS * raftTiming.electionTimeoutNs());
        }
        return raftTiming;
    }

    /** Returns a group's checkpoint policy, staggered so that groups do not checkpoint at the same time. */
    public CheckpointPolicy checkpointPolicy(int groupId) {
        CheckpointSettings settings = journal().checkpoint();
        // Checkpoint the small metadata group after every change, so that a recovery finds every collection.
        CheckpointPolicy policy = new CheckpointPolicy(
                groupId == HostedGroups.METADATA ? 1 : settings.entries(),
                (long) CheckpointSettings.JOURNAL_MIB << 20,
                TimeUnit.SECONDS.toNanos(settings.intervalSeconds()),
                TimeUnit.SECONDS.toNanos(1),
                new CheckpointPolicy.Trailing(settings.trailingEntries(), (long) settings.trailingMib() << 20));
        return policy.staggered(groupId);
    }
}
