package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.journal.GroupLog;
import io.grape.shards.replicas.GroupReplicas;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to begin a replica anew of which damage has left nothing.
 *
 * <p>What a replica has voted and acknowledged is known to the journal alone. If damage took every record of a group, the replica looks like one that has
 * never been: the others know its disk, so it would vote in a term in which it has voted, and confirm entries beside others that it has
 * confirmed. Only a disk that the others do not know may begin without a past.
 */
public final class LostReplica {
    private LostReplica() {}

    /**
     * Does nothing unless the journal is damaged, nothing of the group is left in it, and this node holds a replica of the group.
     *
     * @param setup  of the group, of which nothing was opened yet
     * @param told   what group 0 knows of the group; null if it knows none, or for group 0 itself
     * @param nodeId this node
     * @throws FaultException DATA_CORRUPT; nothing was changed
     */
    public static void refuse(GroupCheckpoints.Setup setup, @Nullable GroupReplicas told, int nodeId) {
        if (setup.journal().damages().isEmpty() || !isBlank(setup.log())) {
            return;
        }
        if (wasHere(setup, told, nodeId)) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.DATA_CORRUPT,
                    "the journal is damaged, and nothing is left in it of group "
                            + setup.log().groupId()
                            + ": what this node has voted and acknowledged there is not known any more. Check this disk, move the"
                            + " data directory away, and let the node copy its data from its peers. Nothing was changed",
                    setup.journal().damages().getFirst());
        }
    }

    private static boolean wasHere(GroupCheckpoints.Setup setup, @Nullable GroupReplicas told, int nodeId) {
        if (told != null && told.isReported()) {
            // A learner has promised nothing, and one that was just named may have no record yet.
            return told.voters().contains(nodeId);
        }
        return setup.firstMembers().isMember(nodeId)
                || setup.directory(new PlatformCheckpointFiles()).find().highestIndex() > 0;
    }

    private static boolean isBlank(GroupLog log) {
        return log.lastIndex() == 0
                && log.hardState().term() == 0
                && log.lives().count() == 0;
    }
}
