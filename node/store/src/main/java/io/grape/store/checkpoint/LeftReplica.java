package io.grape.store.checkpoint;

import io.grape.raft.journal.GroupLog;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the manifests, stores and log of a replica that was removed from this node. Runs at startup, before the
 * group is opened.
 *
 * <p>Two conditions must hold, which is safe however stale the local metadata is. The last committed membership
 * reported by the group's leader excludes this node, and this node has no entry after that configuration entry. A
 * re-added replica would hold a later entry before it counted towards a quorum. Everything committed earlier is held
 * by a majority of the reported members.
 *
 * <p>The log is reset as it is after corruption ({@link GroupLog#beginRepair}). This preserves what the node may have
 * voted for and acknowledged, so if it rejoins, it neither votes nor leads until it has caught up.
 */
public final class LeftReplica {
    private static final Logger LOG = LoggerFactory.getLogger(LeftReplica.class);

    private LeftReplica() {}

    /**
     * Durably deletes the replica's data if it was removed from its group. After a crash, the next startup completes
     * the deletion.
     *
     * @param setup the group's setup; the group must not be open
     * @param told the group's placement in the metadata, or null if unknown
     * @param nodeId this node's id
     * @return whether the replica was removed and no local data remains
     */
    public static boolean removeIfLeft(GroupCheckpoints.Setup setup, @Nullable GroupReplicas told, int nodeId) {
        if (told == null || !told.isReported() || told.names(nodeId)) {
            return false;
        }
        CheckpointDirectory directory = setup.directory(new PlatformCheckpointFiles());
        GroupLog log = setup.log();
        long through = Math.max(log.lastIndex(), directory.find().highestIndex());
        boolean isNewer = through > told.configurationIndex() && told.phase() != GroupPhase.LOST;
        if (through == 0 || isNewer) {
            return through == 0 && log.isUnderRepair();
        }
        // Reset the log first, so that it never refers to deleted files.
        log.beginRepair(through);
        setup.journal().flush();
        setup.journal().force();
        directory.discardAll(through);
        directory.removeAllBut(Set.of(), Long.MAX_VALUE);
        LOG.info(
                "Removed replica deleted: group={} lastIndex={} voters={} configurationIndex={}",
                told.groupId(),
                through,
                told.voters(),
                told.configurationIndex());
        return true;
    }
}
