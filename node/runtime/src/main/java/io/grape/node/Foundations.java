package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeTiming;
import io.grape.platform.file.FileOps;
import io.grape.raft.core.Formation;
import io.grape.raft.core.NodeLife;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.SyncPolicy;
import io.grape.store.CollectionStores;
import io.grape.store.checkpoint.CheckpointPolicy;
import io.grape.store.checkpoint.CheckpointResources;
import io.grape.store.checkpoint.GroupCheckpoints;
import io.grape.store.checkpoint.SavedMembers;
import io.grape.store.checkpoint.SendLimits;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.NodeIdentity;
import io.grape.store.state.Activity;
import io.grape.store.state.NodeBudget;
import io.grape.transport.NodeTransport;
import io.grape.transport.TransportConfig;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.driver.DriverConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What a node stands on, the journal, the transport and the Raft groups, as its configuration describes them. */
final class Foundations {
    private static final int MAX_BATCH_BYTES = 3 << 20;
    private static final int MAX_ENTRY_BYTES = 512 * 1024;

    /** From so many groups on, idle ones rest: below, all heartbeats fit a frame that is sent anyway. */
    private static final int RESTING_GROUPS = 32;

    /** To wake costs a group nothing; to stay awake, a heartbeat and its answer for each peer and interval. */
    private static final int REST_AFTER_TIMEOUTS = 2;

    private Foundations() {}

    static Journal journal(NodeConfig config, DataDirectory data, FileOps files) {
        int segmentBytes = Integer.highestOneBit(config.journal().segmentMib()) << 20;
        JournalConfig journalConfig = JournalConfig.defaults(data.journal(), config.nodeId(), 0)
                .withSizes(segmentBytes, MAX_BATCH_BYTES, MAX_ENTRY_BYTES)
                .withSyncPolicy(
                        config.syncPolicy(),
                        TimeUnit.MILLISECONDS.toNanos(config.timing().forceIntervalMs()))
                .withMinFreeAndSalt((long) config.journal().minFreeMib() << 20, new SecureRandom().nextInt());
        if (!hasPeers(config, data)) {
            // Nobody could repair it.
            return Journal.open(journalConfig);
        }
        Journal journal = Journal.openForRepair(journalConfig, files);
        RepairLog.report(journal, config.nodeId());
        return journal;
    }

    /** A node that began alone keeps a configuration without others, whoever has joined since. */
    private static boolean hasPeers(NodeConfig config, DataDirectory data) {
        if (config.members().size() > 1) {
            return true;
        }
        List<GroupCheckpoints.Directories> groups = IntStream.rangeClosed(0, config.groupCapacity())
                .mapToObj(id -> new GroupCheckpoints.Directories(data.checkpoints(id), data.collections(id)))
                .toList();
        return SavedMembers.nameOthers(groups, config.nodeId());
    }

    /** Opens the streams; with a secret of the cluster, other nodes are believed only when they have shown that they know it. */
    static NodeTransport openTransport(NodeConfig config, NodeSeams seams) {
        Path secret = config.operation().security().clusterSecretFile();
        ClusterSecret known = secret == null ? null : clusterSecret(secret);
        NodeTransport transport = NodeTransport.open(transport(config, seams));
        if (known != null) {
            transport.guardPeers(known, new SecureRandom());
        }
        return transport;
    }

    private static ClusterSecret clusterSecret(Path file) {
        try {
            return new ClusterSecret(
                    Files.readString(file).lines().findFirst().orElse("").strip());
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "security.cluster-secret-file: cannot read " + file + ": " + ex,
                    ex);
        }
    }

    /** One for all groups of the node. */
    static CheckpointResources checkpointResources(NodeConfig config) {
        CheckpointSettings settings = config.journal().checkpoint();
        SendLimits sending = new SendLimits((long) settings.sendMibPerSecond() << 20, settings.sendStreams());
        return new CheckpointResources(sending, "grape-" + config.nodeId());
    }

    /** The other nodes are told to the transport as the members change. */
    private static TransportConfig transport(NodeConfig config, NodeSeams seams) {
        String directory = config.aeron().directory();
        DriverConfig driver = DriverConfig.embedded()
                .withDirectory(directory == null ? null : Path.of(directory))
                .withIdleMode(config.aeron().idle())
                .withThreads(config.aeron().driverThreads());
        if (config.aeron().external() && directory != null) {
            driver = DriverConfig.external(Path.of(directory));
        }
        return TransportConfig.of(config.nodeId(), config.endpoint(), List.of())
                .withDriver(driver)
                .withIpcIngress(true)
                .withFaults(seams.links())
                .withLengths(
                        TransportConfig.DEFAULT_PEER_TERM_LENGTH,
                        TransportConfig.DEFAULT_EGRESS_TERM_LENGTH,
                        config.limits().maxMessageLength());
    }

    /** Who the node says it is. */
    static NodeIdentity identity(NodeConfig config) {
        return new NodeIdentity(
                config.nodeId(),
                config.syncPolicy().configName(),
                config.dataDirectory().toAbsolutePath().toString(),
                GrapeNode.version());
    }

    /** A node that joins listens until a leader has taken it in, and so does everyone in a group that is yet to be made. */
    static List<Integer> voters(NodeConfig config, int groupId) {
        boolean isOfTheBeginning = groupId <= config.groupCount();
        return isJoining(config) || !isOfTheBeginning ? List.of() : config.founders();
    }

    private static boolean isJoining(NodeConfig config) {
        return !config.founders().contains(config.nodeId());
    }

    /** One life for all groups of the node. A new disk has to be told that it has no past. */
    static NodeLife life(NodeConfig config, DataDirectory data, Formation formation) {
        return new NodeLife(
                data.diskId(),
                Incarnation.of(data.incarnation(), new SecureRandom().nextInt()),
                formation,
                config.syncPolicy() != SyncPolicy.FORCE);
    }

    static RaftGroup raftGroup(
            NodeConfig config, int groupId, GroupLog log, SnapshotStore snapshots, NodeLife life, long nowNs) {
        RaftConfig raftConfig = new RaftConfig(
                groupId,
                config.nodeId(),
                voters(config, groupId),
                raftTiming(config),
                RaftLimits.DEFAULT.withMaxUncommittedBytes(config.limits().inFlightBytes()),
                new SecureRandom().nextLong(),
                life);
        return new RaftGroup(raftConfig, log, snapshots, log.hardState(), nowNs);
    }

    /** What the file says of consensus, in the core's terms. */
    static RaftTiming raftTiming(NodeConfig config) {
        NodeTiming timing = config.timing();
        RaftTiming raftTiming = new RaftTiming(
                        TimeUnit.MILLISECONDS.toNanos(timing.electionTimeoutMs()),
                        TimeUnit.MILLISECONDS.toNanos(timing.heartbeatMs()),
                        RaftTiming.DEFAULT.minRetransmitTimeoutNs(),
                        RaftTiming.DEFAULT.retransmitRoundTrips())
                .withElectionPriority(timing.electionPriority())
                .withCommitDelay(TimeUnit.MILLISECONDS.toNanos(timing.commitDelayMs()))
                .withLease(timing.leasePercent());
        if (config.groupCount() >= RESTING_GROUPS) {
            raftTiming = raftTiming.withHibernationAfter(REST_AFTER_TIMEOUTS * raftTiming.electionTimeoutNs());
        }
        return raftTiming;
    }

    /** Returns when a group takes its checkpoints. */
    static CheckpointPolicy checkpointPolicy(NodeConfig config, int groupId) {
        CheckpointSettings settings = config.journal().checkpoint();
        // Group 0 is small and changes seldom, so it is saved after each change: a backup never lacks a collection.
        CheckpointPolicy policy = new CheckpointPolicy(
                groupId == HostedGroups.METADATA ? 1 : settings.entries(),
                (long) settings.journalMib() << 20,
                TimeUnit.SECONDS.toNanos(settings.intervalSeconds()),
                TimeUnit.SECONDS.toNanos(1),
                new CheckpointPolicy.Trailing(settings.trailingEntries(), (long) settings.trailingMib() << 20));
        return policy.staggered(groupId);
    }

    /** Makes the stores of all groups; a collection's points are spread over the groups, and so is its budget. */
    static CollectionStores stores(NodeConfig config, DataDirectory data, NodeBudget budget, Activity activity) {
        CollectionStores stores = new CollectionStores(
                data.collections(),
                Math.max(1, config.limits().budgetBytes() / config.groupCount()),
                budget,
                config.index(),
                activity);
        stores.start();
        return stores;
    }
}
