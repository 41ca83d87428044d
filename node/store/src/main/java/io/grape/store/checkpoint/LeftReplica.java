package io.grape.store.checkpoint;

import io.grape.raft.journal.GroupLog;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what lies on a node of a group that has moved away from it: manifests, stores and log. When the node starts, before anything of the
 * group is opened, so that nothing reads it.
 *
 * <p>Whether it has left is decided by two things that cannot both be true of a replica that is needed, however old the state is in which
 * this node finds group 0. The members that the group's leader named last, committed, are without this node; and this node holds
 * nothing behind the entry that made them so. Had it been taken in again since, it would hold that entry before it counts for
 * anything. What the group committed up to there is held by a majority of those members.
 *
 * <p>The log then begins anew as it does after damage ({@link GroupLog#beginRepair}): it stays known what this node may have voted and
 * acknowledged, and should the group come back, this replica neither votes nor leads before it has all of it again.
 */
public final class LeftReplica {
    private static final Logger LOG = LoggerFactory.getLogger(LeftReplica.class);

    private LeftReplica() {}

    /**
     * Removes it, if the replica has left. Durable when this returns; a death in the middle leaves the rest to the next start.
     *
     * @param setup  of the group, of which nothing was opened yet
     * @param told   what group 0 knows of the group; null if it knows none
     * @param nodeId this node
     * @return whether it has left, and nothing of it lies here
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
        // The log first: it must not claim what the files do not hold any more.
        log.beginRepair(through);
        setup.journal().flush();
        setup.journal().force();
        directory.discardAll(through);
        directory.removeAllBut(Set.of(), Long.MAX_VALUE);
        LOG.info(
                "replica removed group={} through={}: the group has left this node, members={} configuration={}",
                told.groupId(),
                through,
                told.voters(),
                told.configurationIndex());
        return true;
    }
}
