package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.request.Requests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the checkpoint exposed to followers keeps its files while a newer one replaces it. */
class ReplacedCheckpointTest {
    /** Entries applied per duty cycle. */
    private static final int A_TURN = 64;

    @TempDir
    Path directory;

    @Test
    void aCheckpointThatIsShownToFollowersWhileTheNextOneRemovesItsFilesIsNotTheOneWithoutFiles() throws Exception {
        AtomicBoolean armed = new AtomicBoolean();
        AtomicReference<Replica> running = new AtomicReference<>();
        AtomicReference<Checkpoint> first = new AtomicReference<>();
        AtomicReference<String> shown = new AtomicReference<>();
        CheckpointStep.Listener steps = step -> {
            if (step == CheckpointStep.OLD_REMOVED && armed.get()) {
                // The test thread is waiting, so it is safe to run the pipeline here.
                shown.set(whatIsShown(running.get(), first.get()));
            }
        };
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(1L << 40, 0), 1024)) {
            Replica replica = cluster.start(1, steps);
            running.set(replica);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(2, 0, 10);
            for (int i = 0; i < A_TURN; i++) {
                replica.propose(new Requests().upsert(7, i + 1, i, 1, i, true, new float[] {i, i}));
            }
            replica.propose(new Requests().drop(7, A_TURN + 1, 1));
            long last = replica.log().lastIndex() + A_TURN + 1;
            for (int i = 0; i < 10; i++) {
                replica.turnPipeline();
            }
            assertThat(replica.group().commitIndex()).isEqualTo(last);

            first.set(checkpoint(replica, 0));
            assertThat(first.get().manifest().stores()).hasSize(2);
            armed.set(true);
            Checkpoint second = checkpoint(replica, first.get().index());
            assertThat(second.manifest().stores()).hasSize(1);
            while (shown.get() == null) {
                Thread.onSpinWait();
            }
            assertThat(shown.get()).isEqualTo("all files present");
        }
    }

    /** Takes a checkpoint without running the pipeline. */
    private static Checkpoint checkpoint(Replica replica, long after) throws Exception {
        replica.checkpoints().request();
        replica.turnApply();
        Checkpoint newest = replica.checkpoints().newest();
        while (newest == null || newest.index() == after) {
            if (newest != null) {
                // The previous checkpoint may still have been in progress during the first cycle.
                replica.turnApply();
            }
            Thread.onSpinWait();
            newest = replica.checkpoints().newest();
        }
        return newest;
    }

    private String whatIsShown(Replica replica, Checkpoint first) {
        try {
            replica.turnPipeline();
        } catch (Exception ex) {
            return ex.toString();
        }
        long index = replica.checkpoints().snapshots().index();
        Checkpoint newest = Objects.requireNonNull(replica.checkpoints().newest());
        Checkpoint shown = index == first.index() ? first : newest;
        return shown.manifest().stores().stream()
                        .allMatch(store ->
                                Files.exists(directory.resolve("n1/collections").resolve(store.directoryName())))
                ? "all files present"
                : "checkpoint " + index + " without files";
    }
}
