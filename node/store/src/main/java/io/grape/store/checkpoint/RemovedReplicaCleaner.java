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
public final class RemovedReplicaCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedReplicaCleaner.class);

    private RemovedReplicaCleaner() {}

    /**
     * Durably deletes the replica's data if it was removed from its group. After a crash, the next startup completes
     * the deletion.
     *
     * @param setup the group's setup; the group must not be open
     * @param replicas the group's placement in the metadata, or null if unknown
     * @param nodeId this node's id
     * @return whether the replica was removed and no local data remains
     */
    public static boolean deleteIfRemoved(GroupCheckpoints.Setup setup, @Nullable GroupReplicas replicas, int nodeId) {
        if (replicas == null || !replicas.isReported() || replicas.references(nodeId)) {
            return false;
        }
        CheckpointDirectory directory = setup.directory(new PlatformCheckpointFiles());
        GroupLog log = setup.log();
        long lastLocalIndex = Math.max(log.lastIndex(), directory.scan().highestIndex());
        boolean isNewer = lastLocalIndex > replicas.configurationIndex() && replicas.phase() != GroupPhase.LOST;
        if (lastLocalIndex == 0 || isNewer) {
            return lastLocalIndex == 0 && log.isUnderRepair();
        }
        // Reset the log first, so that it never refers to deleted files.
        log.beginRepair(lastLocalIndex);
        setup.journal().flush();
        setup.journal().sync();
        directory.discardAll(lastLocalIndex);
        directory.removeUnreferenced(Set.of(), Long.MAX_VALUE);
        LOG.info(
                "Removed replica deleted: group={} lastIndex={} voters={} configurationIndex={}",
                replicas.groupId(),
                lastLocalIndex,
                replicas.voters(),
                replicas.configurationIndex());
        return true;
    }
}
