package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.raft.core.membership.Membership;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the checkpoint exposed to followers keeps its files while a newer one replaces it. */
class ReplacedCheckpointTest {
    /** Entries applied per duty cycle. */
    private static final int ENTRIES_PER_CYCLE = 64;

    @TempDir
    Path directory;

    @Test
    void exposedCheckpointHasAllFilesDuringCleanup() throws Exception {
        AtomicBoolean armed = new AtomicBoolean();
        AtomicReference<CheckpointReplica> running = new AtomicReference<>();
        AtomicReference<Checkpoint> first = new AtomicReference<>();
        AtomicReference<String> exposed = new AtomicReference<>();
        CheckpointStep.Listener stepListener = step -> {
            if (step == CheckpointStep.OLD_REMOVED && armed.get()) {
                // The test thread is waiting, so it is safe to run the pipeline here.
                exposed.set(describeExposedCheckpoint(running.get(), first.get()));
            }
        };
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(1L << 40, 0), 1024)) {
            CheckpointReplica replica = cluster.start(1, stepListener);
            running.set(replica);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(2, 0, 10);
            for (int i = 0; i < ENTRIES_PER_CYCLE; i++) {
                replica.propose(new Requests().upsert(7, i + 1, i, 1, i, true, new float[] {i, i}));
            }
            replica.propose(new Requests().drop(7, ENTRIES_PER_CYCLE + 1, 1));
            long lastIndex = replica.log().lastIndex() + ENTRIES_PER_CYCLE + 1;
            for (int i = 0; i < 10; i++) {
                replica.stepPipeline();
            }
            assertThat(replica.group().commitIndex()).isEqualTo(lastIndex);

            first.set(takeCheckpoint(replica, 0));
            assertThat(first.get().manifest().stores()).hasSize(2);
            armed.set(true);
            Checkpoint second = takeCheckpoint(replica, first.get().index());
            assertThat(second.manifest().stores()).hasSize(1);
            while (exposed.get() == null) {
                Thread.onSpinWait();
            }
            assertThat(exposed.get()).isEqualTo("all files present");
        }
    }

    @Test
    void lateCleanupKeepsFilesOfCheckpointThatWasRewrittenAtSameIndex() throws Exception {
        var files = new CheckpointDirectory(
                directory.resolve("checkpoints"),
                directory,
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
        var writer = new CheckpointWriter(files, new CheckpointVerifier(null, files), () -> 0, new ClientPressure());
        List<Throwable> failures = new ArrayList<>();
        // No store is open, as when the collection has been dropped since the last checkpoint.
        try (var checkpointer =
                new Checkpointer(writer, Set::of, null, failures::add, () -> 0, Runnable::run, "test")) {
            checkpointer.retainForStreaming(rewrite(checkpointer, 1));
            Checkpoint superseded = rewrite(checkpointer, 2);
            rewrite(checkpointer, 3);

            checkpointer.retainForStreaming(superseded);
        }

        assertThat(failures).isEmpty();
        assertThat(directory.resolve("1~1")).doesNotExist();
        assertThat(directory.resolve("1~3")).exists();
    }

    /** Writes a checkpoint at a fixed index, with one store that was compacted at the given sequence number. */
    private Checkpoint rewrite(Checkpointer checkpointer, long sequence) throws IOException {
        StoreManifest empty = StoreManifest.empty(new StoreManifest.Sizes(16, 1024, Integer.MAX_VALUE), List.of(), 0);
        var store = new StoreSection(1, -sequence, empty, new int[0][]);
        Files.createDirectory(directory.resolve(store.directoryName()));
        try (var machine = TestMachines.data((_, _) -> new EmptyStore(), new CheckpointReplica.NoOpReplies(), 1, 1)) {
            byte[] members = new MembershipTracker(machine, Membership.ofVoters(List.of(1)), 1, 0).membership();
            checkpointer.submit(new StateCapture(1, 9, 1, members, machine.save(), List.of(store)));
        }
        return Objects.requireNonNull(checkpointer.newest());
    }

    /** Takes a checkpoint without running the pipeline. */
    private static Checkpoint takeCheckpoint(CheckpointReplica replica, long previousIndex) throws Exception {
        replica.checkpoints().request();
        replica.stepApply();
        Checkpoint newest = replica.checkpoints().newest();
        while (newest == null || newest.index() == previousIndex) {
            if (newest != null) {
                // The previous checkpoint may still have been in progress during the first cycle.
                replica.stepApply();
            }
            Thread.onSpinWait();
            newest = replica.checkpoints().newest();
        }
        return newest;
    }

    private String describeExposedCheckpoint(CheckpointReplica replica, Checkpoint first) {
        try {
            replica.stepPipeline();
        } catch (Exception ex) {
            return ex.toString();
        }
        long index = replica.checkpoints().snapshots().index();
        Checkpoint newest = Objects.requireNonNull(replica.checkpoints().newest());
        Checkpoint exposed = index == first.index() ? first : newest;
        return exposed.manifest().stores().stream()
                        .allMatch(store ->
                                Files.exists(directory.resolve("n1/collections").resolve(store.directoryName())))
                ? "all files present"
                : "checkpoint " + index + " without files";
    }
}
