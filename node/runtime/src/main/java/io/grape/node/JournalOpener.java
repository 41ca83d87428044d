package io.grape.node;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalRebuild;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.PipelineLayout;
import io.grape.raft.journal.SyncMark;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's journals, and decides what becomes of a damaged one.
 *
 * <p>Lost records are fetched from peers if the journal can be read past them. Otherwise the node's votes
 * and acknowledgements are unknown, and it may take part again only as a new member: the journals are
 * {@linkplain DataDirectory#markJournalLost set aside} and the leaders treat it like a node with an empty disk. Its
 * checkpoints contain only committed entries, so it keeps them.
 *
 * <p>A journal with the only copy of a group is {@linkplain JournalRebuild rebuilt} if checkpoints cover the damage, and
 * is otherwise left as it is. Thread-safe.
 */
record JournalOpener(NodeConfig config, DataDirectory data, FileOps files, ShardTable initialTable) {
    private static final Logger LOG = LoggerFactory.getLogger(JournalOpener.class);

    /** The smallest group that has a quorum without one member, which it needs to remove that member. */
    private static final int MIN_MEMBERS_TO_REJOIN = 3;

    private static final int NOT_A_VOTER = Integer.MAX_VALUE;

    /** Opens or creates the journals. Fails like {@link JournalSet#open}, after calling {@link #onFailure}. */
    JournalSet open(JournalSet.Configs configs) {
        // The configuration file does not list nodes that joined later.
        boolean hadPeers = savedMembers().filter(this::hasOtherVoters).isPresent();
        try {
            JournalSet journals = JournalSet.open(
                    data.journal(),
                    new PipelineLayout(config.pipelineThreads()),
                    configs,
                    journal -> open(journal, hadPeers || config.members().size() > 1));
            if (hadPeers && !data.isNewStorage() && journals.all().getFirst().recoveredBatches() == 0) {
                journals.close();
                throw FaultException.corrupt(
                        "the journal in " + data.journal() + " is empty, although this node has been a cluster member:"
                                + " restore it, or restore a backup",
                        null);
            }
            return journals;
        } catch (FaultException ex) {
            throw onFailure(ex);
        }
    }

    private Journal open(JournalConfig journalConfig, boolean hasPeers) {
        try {
            JournalRebuild.finish(journalConfig.directory());
            Journal journal = openOrRebuild(journalConfig, hasPeers);
            journal.keepSyncMark();
            return journal;
        } catch (IOException ex) {
            throw DataDirectory.ioFailure("cannot rebuild the journal in " + journalConfig.directory(), ex);
        }
    }

    private Journal openOrRebuild(JournalConfig journal, boolean hasPeers) throws IOException {
        List<Integer> groupIds = groupsOf(journal);
        ReplicaView placement = savedPlacement();
        Set<Integer> stored = Set.copyOf(groupIds);
        IntPredicate isOnlyCopy = id -> !hasPeers || (stored.contains(id) && fewestVoters(id, placement) == 1);
        if (hasPeers && groupIds.stream().noneMatch(isOnlyCopy::test)) {
            return openForRepair(journal, 0);
        }
        // The mark may have been deleted with the segments.
        boolean hadRecords =
                !groupIds.isEmpty() && !data.isNewStorage() && savedMembers().isPresent();
        long syncedPosition = SyncMark.read(journal.directory())
                .map(SyncMark::position)
                .orElse(hadRecords ? SegmentDescriptor.HEADER_LENGTH + 1L : 0);
        LongFunction<Journal> opener =
                end -> hasPeers ? openForRepair(journal, end) : Journal.open(journal, new PlatformFiles(), end);
        try {
            return opener.apply(syncedPosition);
        } catch (FaultException damage) {
            if (damage.code() != ErrorCode.DATA_CORRUPT) {
                throw damage;
            }
            Optional<String> loss = JournalRebuild.tryRebuild(journal, groupIds, id -> cover(id, !isOnlyCopy.test(id)));
            if (loss.isPresent()) {
                throw new FaultException(
                        damage.severity(),
                        damage.code(),
                        "the journal in " + journal.directory()
                                + " is corrupt or incomplete and holds the only copy of a group: " + loss.get()
                                + ". No records were changed",
                        damage);
            }
            LOG.error(
                    "Journal corruption detected; the journal was rebuilt and no write is lost. Check the disk: node={} directory={}",
                    config.nodeId(),
                    journal.directory());
            return opener.apply(0);
        }
    }

    private List<Integer> groupsOf(JournalConfig journal) throws IOException {
        List<Integer> groupIds = new ArrayList<>();
        for (int groupId : data.groupIds()) {
            if (JournalSet.directoryOf(data.journal(), groupId).equals(journal.directory())) {
                groupIds.add(groupId);
            }
        }
        return groupIds;
    }

    private JournalRebuild.Cover cover(int groupId, boolean hasPeers) {
        return checkpoint(groupId)
                .map(saved ->
                        new JournalRebuild.Cover(saved.index(), saved.manifest().term(), hasPeers))
                .orElse(new JournalRebuild.Cover(0, 0, hasPeers));
    }

    /** If a failure shows that a journal is unusable and peers can replace it, has the next start set it aside. */
    FaultException onFailure(FaultException failure) {
        if (failure.code() == ErrorCode.DATA_CORRUPT && canRejoin()) {
            LOG.error(
                    "Journal corruption detected; the node rejoins its groups as a new member."
                            + " Check the disk: node={} detail={}",
                    config.nodeId(),
                    failure.getMessage());
            data.markJournalLost();
        }
        return failure;
    }

    private boolean canRejoin() {
        ReplicaView placement = savedPlacement();
        return fewestVoters(HostedGroups.METADATA, placement) >= MIN_MEMBERS_TO_REJOIN
                && data.groupIds().stream().allMatch(id -> fewestVoters(id, placement) >= MIN_MEMBERS_TO_REJOIN);
    }

    /**
     * Returns the size of a group's smallest voter set that includes this node, or {@link #NOT_A_VOTER}. The desired
     * voters count too, because they may have taken over since the last checkpoint.
     */
    private int fewestVoters(int groupId, ReplicaView placement) {
        if (groupId == HostedGroups.METADATA) {
            return savedMembers()
                    .map(this::fewestVoters)
                    .orElse(config.members().size());
        }
        GroupReplicas group = placement.group(groupId);
        if (group == null || !group.isReported()) {
            // Without a report, only the configuration can show that the group has shrunk since its checkpoint.
            int replicas = config.groups().placement().replicas();
            int saved = checkpoint(groupId)
                    .map(Checkpoint::membership)
                    .map(this::fewestVoters)
                    .orElse(NOT_A_VOTER);
            return replicas == PlacementSettings.EVERY_NODE ? saved : Math.min(saved, replicas);
        }
        if (group.phase() == GroupPhase.PARKED || group.phase() == GroupPhase.LOST) {
            return NOT_A_VOTER;
        }
        int latest = checkpoint(groupId)
                .filter(saved -> saved.index() > group.configurationIndex())
                .map(saved -> fewestVoters(saved.membership()))
                .orElse(sizeIfVoter(group.voters()));
        return Math.min(latest, sizeIfVoter(group.desiredVoters()));
    }

    private int fewestVoters(Membership members) {
        return Math.min(sizeIfVoter(members.incomingVoters()), sizeIfVoter(members.outgoingVoters()));
    }

    private int sizeIfVoter(List<Integer> voters) {
        return voters.contains(config.nodeId()) ? voters.size() : NOT_A_VOTER;
    }

    private ReplicaView savedPlacement() {
        var cluster = new ClusterState(new ShardRouter(initialTable));
        checkpoint(HostedGroups.METADATA)
                .ifPresent(saved ->
                        cluster.load(StateCodec.commands(saved.manifest().state())));
        return cluster.replicas();
    }

    private Journal openForRepair(JournalConfig journalConfig, long syncedPosition) {
        Journal journal = Journal.openForRepair(
                journalConfig, files, syncedPosition, log -> requireOtherCopy(journalConfig, log));
        for (FaultException corruption : journal.corruptions()) {
            LOG.error(
                    "Journal corruption detected; the replica cannot vote or lead until it is repaired from its peers."
                            + " Check the disk: node={} code={} detail={}",
                    config.nodeId(),
                    corruption.code(),
                    corruption.getMessage());
        }
        return journal;
    }

    /**
     * Only a peer can supply the lost entries, or show that there were none: a corrupt record may have held the last
     * ones. A repair would also recycle the segments that hold the rest.
     */
    private void requireOtherCopy(JournalConfig journal, GroupLog log) {
        int groupId = log.groupId();
        if (data.groupIds().contains(groupId) && fewestVoters(groupId, savedPlacement()) == 1) {
            throw FaultException.corrupt(
                    "the journal in " + journal.directory() + " is corrupt and holds the only copy of group " + groupId,
                    null);
        }
    }

    /** Prefers the metadata group, which includes every node and is checkpointed after each change. */
    private Optional<Membership> savedMembers() {
        return data.groupIds().stream()
                .flatMap(id -> checkpoint(id).stream())
                .findFirst()
                .map(Checkpoint::membership);
    }

    private Optional<Checkpoint> checkpoint(int groupId) {
        return StoredCheckpoints.newest(data.directories(groupId));
    }

    private boolean hasOtherVoters(Membership members) {
        return IntStream.range(0, members.incomingCount()).anyMatch(i -> members.incoming(i) != config.nodeId());
    }
}
