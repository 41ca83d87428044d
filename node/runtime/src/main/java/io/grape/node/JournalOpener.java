package io.grape.node;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.file.FileOps;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.PipelineLayout;
import io.grape.store.checkpoint.Checkpoint;
import io.grape.store.checkpoint.GroupCheckpoints;
import io.grape.store.checkpoint.StoredCheckpoints;
import io.grape.store.group.HostedGroups;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's journals, and decides what becomes of a damaged one.
 *
 * <p>Lost records are fetched from peers if the remaining ones bound what the node has acknowledged. Otherwise its votes
 * and acknowledgements are unknown, and it may take part again only as a new member: the journals are
 * {@linkplain DataDirectory#markJournalLost set aside} and the leaders treat it like a node with an empty disk. Its
 * checkpoints contain only committed entries, so it keeps them. Thread-safe.
 */
final class JournalOpener {
    private static final Logger LOG = LoggerFactory.getLogger(JournalOpener.class);

    /** The smallest group that has a quorum without one member, which it needs to remove that member. */
    private static final int MIN_MEMBERS_TO_REJOIN = 3;

    private final NodeConfig config;
    private final DataDirectory data;
    private final FileOps files;

    JournalOpener(NodeConfig config, DataDirectory data, FileOps files) {
        this.config = config;
        this.data = data;
        this.files = files;
    }

    /** Opens or creates the journals. Fails like {@link JournalSet#open}, after calling {@link #onFailure}. */
    JournalSet open(JournalSet.Configs configs) {
        // The configuration file does not list nodes that joined later.
        boolean hadPeers = savedMembers().filter(this::hasOtherVoters).isPresent();
        try {
            JournalSet journals = JournalSet.open(
                    data.journal(),
                    new PipelineLayout(config.pipelineThreads()),
                    configs,
                    hadPeers || config.members().size() > 1 ? this::openForRepair : Journal::open);
            if (hadPeers && !data.isNewStorage() && journals.all().getFirst().recoveredBatches() == 0) {
                journals.close();
                throw corrupt(
                        "the journal in " + data.journal() + " is empty, although this node has been a cluster member:"
                                + " restore it, or restore a backup");
            }
            return journals;
        } catch (FaultException ex) {
            throw onFailure(ex);
        }
    }

    /** If a failure shows that a journal is unusable and peers can replace it, has the next start set it aside. */
    FaultException onFailure(FaultException failure) {
        int members = savedMembers()
                .map(Membership::memberCount)
                .orElse(config.members().size());
        int replicas = config.groups().placement().replicas();
        int copies = replicas == PlacementSettings.EVERY_NODE ? members : Math.min(members, replicas);
        if (failure.code() == ErrorCode.DATA_CORRUPT && copies >= MIN_MEMBERS_TO_REJOIN) {
            LOG.error(
                    "Journal corruption detected; the node rejoins its groups as a new member."
                            + " Check the disk: node={} detail={}",
                    config.nodeId(),
                    failure.getMessage());
            data.markJournalLost();
        }
        return failure;
    }

    private Journal openForRepair(JournalConfig journalConfig) {
        Journal journal = Journal.openForRepair(journalConfig, files, log -> requireOtherCopy(journalConfig, log));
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

    /** A repair would wait forever for entries that no peer has, and recycle the segments that hold the rest of them. */
    private void requireOtherCopy(JournalConfig journal, GroupLog log) {
        int groupId = log.groupId();
        if (config.groups().placement().replicas() != 1
                || groupId == HostedGroups.METADATA
                || !data.groupIds().contains(groupId)) {
            return;
        }
        long intactIndex = Math.max(
                log.hardState().commitIndex(),
                checkpoint(groupId).map(Checkpoint::index).orElse(0L));
        if (intactIndex < log.repairThrough()) {
            throw corrupt("the journal in " + journal.directory() + " is corrupt and holds the only copy of entries "
                    + (intactIndex + 1) + " to " + log.repairThrough() + " of group " + groupId
                    + ". Locate the damage with 'grape journal verify', and restore a backup. No records were changed");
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
        return StoredCheckpoints.newest(
                new GroupCheckpoints.Directories(data.checkpoints(groupId), data.collections(groupId)));
    }

    private boolean hasOtherVoters(Membership members) {
        return IntStream.range(0, members.incomingCount()).anyMatch(i -> members.incoming(i) != config.nodeId());
    }

    private static FaultException corrupt(String message) {
        return new FaultException(FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, message, null);
    }
}
