package io.grape.store.checkpoint;

import java.nio.file.Files;
import java.util.Optional;

/** Reads checkpoints for decisions made before any group is opened. Thread-safe. */
public final class StoredCheckpoints {
    private StoredCheckpoints() {}

    /** Returns a group's latest checkpoint with a valid manifest. Does not modify checkpoints. */
    public static Optional<Checkpoint> newest(GroupCheckpoints.Directories group) {
        if (!Files.isDirectory(group.manifests())) {
            return Optional.empty();
        }
        var directory = new CheckpointDirectory(
                group.manifests(), group.collections(), new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
        return Optional.ofNullable(directory.scan().manifest()).map(Checkpoint::of);
    }
}
