package io.grape.durability.replica;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.raft.journal.GroupLog;
import io.grape.shards.replicas.GroupReplicas;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a replica from starting if corruption destroyed its entire log.
 *
 * <p>Only the journal records a replica's votes and acknowledgements. With no records left, the replica looks new,
 * but its peers still accept its storage id. It could then vote twice in a term or acknowledge conflicting entries.
 * Only a new storage id may start without history.
 */
public final class MissingLogCheck {
    private MissingLogCheck() {}

    /**
     * Fails if the journal is corrupt and has no records of a group of which this node was a member.
     *
     * @param setup the group's setup; the group must not be open
     * @param replicas the group's placement in the metadata; null if unknown or for the metadata group itself
     * @param nodeId this node's id
     * @throws FaultException with {@code DATA_CORRUPT}; no files are changed
     */
    public static void check(GroupCheckpoints.Setup setup, @Nullable GroupReplicas replicas, int nodeId) {
        if (setup.journal().corruptions().isEmpty() || !isEmpty(setup.log())) {
            return;
        }
        if (wasMember(setup, replicas, nodeId)) {
            throw FaultException.corrupt(
                    "the journal is corrupt and has no records of group "
                            + setup.log().groupId()
                            + ", so this node's votes and acknowledgements are lost. Check the disk, "
                            + "move the data directory away and let the node recover from its peers. "
                            + "No files were changed",
                    setup.journal().corruptions().getFirst());
        }
    }

    private static boolean wasMember(GroupCheckpoints.Setup setup, @Nullable GroupReplicas replicas, int nodeId) {
        if (replicas != null && replicas.isReported()) {
            // A learner does not count towards a quorum, and a newly added one may have no records yet.
            return replicas.voters().contains(nodeId);
        }
        return setup.initialMembers().isMember(nodeId)
                || setup.directory(new PlatformCheckpointFiles()).scan().highestIndex() > 0;
    }

    private static boolean isEmpty(GroupLog log) {
        return log.lastIndex() == 0
                && log.hardState().term() == 0
                && log.incarnations().count() == 0;
    }
}
