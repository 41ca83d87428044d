package io.grape.store.checkpoint;

import io.grape.raft.core.membership.Membership;
import java.nio.file.Files;
import java.util.List;

/** Reads membership from checkpoints, for decisions made before any group is opened. */
public final class CheckpointMembership {
    private CheckpointMembership() {}

    /**
     * Returns whether the first group with a valid checkpoint has voters other than this node. Does not modify
     * checkpoints.
     *
     * @param groups the node's groups, starting with the metadata group, which includes every node and is
     *     checkpointed after each change
     * @param nodeId this node's id
     */
    public static boolean hasPeers(List<GroupCheckpoints.Directories> groups, int nodeId) {
        for (GroupCheckpoints.Directories group : groups) {
            if (Files.isDirectory(group.manifests())) {
                CheckpointManifest manifest = new CheckpointDirectory(
                                group.manifests(),
                                group.collections(),
                                new PlatformCheckpointFiles(),
                                CheckpointStep.Listener.NONE)
                        .scan()
                        .manifest();
                if (manifest != null) {
                    return hasOtherVoters(Checkpoint.of(manifest).membership(), nodeId);
                }
            }
        }
        return false;
    }

    private static boolean hasOtherVoters(Membership members, int nodeId) {
        for (int i = 0; i < members.incomingCount(); i++) {
            if (members.incoming(i) != nodeId) {
                return true;
            }
        }
        return false;
    }
}
