package io.grape.store.checkpoint;

import io.grape.raft.core.membership.Membership;
import java.nio.file.Files;
import java.util.List;

/** The members of a node's groups as its newest checkpoints name them, for what has to be known before anything of a group is opened. */
public final class SavedMembers {
    private SavedMembers() {}

    /**
     * Returns whether others vote beside this node. The first group that has a readable checkpoint says so; nothing is changed.
     *
     * @param groups of the node, group 0 first: every node is a member of it, and it is saved after each change
     * @param nodeId this node
     */
    public static boolean nameOthers(List<GroupCheckpoints.Directories> groups, int nodeId) {
        for (GroupCheckpoints.Directories group : groups) {
            if (Files.isDirectory(group.manifests())) {
                CheckpointManifest manifest = new CheckpointDirectory(
                                group.manifests(),
                                group.collections(),
                                new PlatformCheckpointFiles(),
                                CheckpointStep.Listener.NONE)
                        .find()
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
