package io.grape.store.checkpoint;

import java.nio.file.Path;
import java.util.List;

/** Writes checkpoints for tests in other modules. */
public final class TestCheckpoints {
    private TestCheckpoints() {}

    /** Writes a checkpoint that holds the given state and no collections. */
    public static void write(Path data, int groupId, long index, byte[] state) {
        new CheckpointDirectory(
                        data.resolve("checkpoints").resolve(Integer.toString(groupId)),
                        data.resolve("collections").resolve(Integer.toString(groupId)),
                        new PlatformCheckpointFiles(),
                        CheckpointStep.Listener.NONE)
                .write(new CheckpointManifest(groupId, index, 1, new byte[0], state, List.of()));
    }
}
