package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.request.Replies;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Races the cleanup of an aborted compaction against a new compaction that uses the same directory name. */
class LeftoverStoreTest {
    private static final String NAME = "1~7";

    @TempDir
    Path home;

    private final AtomicReference<CheckpointDirectory> directory = new AtomicReference<>();
    private final Thread compaction = new Thread(this::restartCompaction, "apply");

    private void restartCompaction() {
        try {
            Path storePath = directory.get().prepareStorePath(NAME);
            Files.createDirectories(storePath);
            Files.writeString(storePath.resolve("segment-0-0"), "rows");
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns a file system that, before the first deletion, runs the compaction until it finishes or blocks. */
    private CheckpointFiles files() {
        CheckpointFiles delegate = new PlatformCheckpointFiles();
        return (CheckpointFiles) Proxy.newProxyInstance(
                CheckpointFiles.class.getClassLoader(),
                new Class<?>[] {CheckpointFiles.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("delete") && compaction.getState() == Thread.State.NEW) {
                        compaction.start();
                        while (compaction.isAlive() && compaction.getState() != Thread.State.BLOCKED) {
                            Thread.onSpinWait();
                        }
                    }
                    try {
                        return method.invoke(delegate, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void cleanupDoesNotDeleteFilesOfRestartedCompaction() throws Exception {
        Files.createDirectories(home.resolve("collections").resolve(NAME));
        directory.set(new CheckpointDirectory(
                home.resolve("checkpoints"), home.resolve("collections"), files(), CheckpointStep.Listener.NONE));
        byte[] state = TestMachines.data((_, _) -> new EmptyStore(), new NoOpReplies(), 10, 10)
                .save();
        CheckpointManifest next = new CheckpointManifest(1, 10, 1, new byte[0], state, List.of());
        directory.get().removeObsolete(next, Set::of);
        compaction.join();
        assertThat(home.resolve("collections").resolve(NAME).resolve("segment-0-0"))
                .exists();
    }

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }
}
