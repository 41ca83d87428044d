package io.grape.durability.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.CheckpointVerifier;
import io.grape.durability.checkpoint.CheckpointWriter;
import io.grape.durability.checkpoint.Checkpointer;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.durability.recovery.CheckpointRecovery;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.platform.Counters;
import io.grape.platform.testing.Wait;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.EmptyStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower receives snapshots from two successive leaders. Both have the same index and points but a different row
 * order, as can happen in an idle group after compaction.
 */
class TwoLeadersSnapshotTest {
    private static final int POINTS = 120;
    private static final long MS = 1_000_000;

    @TempDir
    Path directory;

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final SnapshotWorker worker = new SnapshotWorker("test-blocks", thrown -> failure.set(thrown));
    private final UnsafeBuffer target = new UnsafeBuffer(new byte[StoreSection.BLOCK_BYTES]);
    private CheckpointDirectory followerDirectory;
    private Sender first;
    private Sender second;
    private long nowNs = 1;

    /** A leader's checkpoint and its stream. */
    private record Sender(Checkpoint checkpoint, SnapshotLayout layout, SnapshotStream stream) {}

    private static CheckpointDirectory checkpointDirectory(Path home) {
        return new CheckpointDirectory(
                home.resolve("checkpoints"),
                home.resolve("collections"),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
    }

    private Sender sender(String name, int firstId) throws Exception {
        Path home = directory.resolve(name);
        try (CheckpointCluster cluster = new CheckpointCluster(
                home, 1, CheckpointCluster.checkpointEvery(1 << 20, 0), CheckpointReplica.SEGMENT_ROWS * 4)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, firstId, POINTS);
            cluster.write(1, 0, firstId);
            cluster.stop(1);
        }
        CheckpointDirectory source = checkpointDirectory(home.resolve("n1"));
        Checkpoint checkpoint = Checkpoint.of(Objects.requireNonNull(source.newest()));
        return new Sender(
                checkpoint,
                new SnapshotLayout(checkpoint.manifest(), checkpoint.manifestBytes(), IndexFiles.NONE),
                new SnapshotStream(checkpoint, IndexFiles.NONE, source, new SnapshotBlockCache(1), worker));
    }

    @BeforeEach
    void createSenders() throws Exception {
        first = sender("first", 0);
        second = sender("second", POINTS / 2);
        assertThat(second.checkpoint().index()).isEqualTo(first.checkpoint().index());
        assertThat(second.layout().totalBytes()).isEqualTo(first.layout().totalBytes());
        followerDirectory = checkpointDirectory(directory.resolve("follower"));
    }

    @AfterEach
    void close() {
        worker.close();
        assertThat(failure.get()).isNull();
    }

    /** Sends one chunk if the follower is ready, and returns the offset that it requested. */
    private long send(SnapshotReceiver receiver, Sender leader) {
        // Each poll covers a part of the delay before the receiver retries a rejected transfer.
        nowNs += 20 * MS;
        long offset = receiver.begin(
                leader.checkpoint().index(),
                leader.checkpoint().manifest().term(),
                leader.layout().totalBytes());
        if (offset >= 0
                && offset < leader.layout().trailerOffset()
                && leader.stream().isAvailable(offset)) {
            int length = leader.stream().read(offset, target, 0, StoreSection.BLOCK_BYTES);
            receiver.write(offset, target, 0, length);
        }
        return offset;
    }

    @Test
    void transferContinuedByNewLeaderRestartsAndCompletes() {
        CheckpointWriter writer = new CheckpointWriter(
                followerDirectory, new CheckpointVerifier(null, followerDirectory), () -> 0, new ClientPressure());
        Checkpointer checkpointer = new Checkpointer(
                writer, Set::of, null, thrown -> failure.set(thrown), () -> nowNs, Runnable::run, "test");
        SnapshotReceiver receiver = new SnapshotReceiver(
                followerDirectory,
                new CheckpointRecovery(followerDirectory, (storePath, section) -> new EmptyStore()),
                checkpointer,
                worker,
                () -> nowNs);
        long manifestBytes = first.layout().manifestBytes();
        Wait.until("the snapshot worker", () -> send(receiver, first) >= manifestBytes);

        Wait.until("the snapshot worker", () -> {
            // Acknowledge pause requests on behalf of the apply thread.
            receiver.barrier().shouldPause();
            assertThat(checkpointer.counters().get(CheckpointCounter.REJECTED_BLOCKS))
                    .isLessThan(20);
            return send(receiver, second) == second.layout().trailerOffset();
        });
        for (StoreSection store : second.checkpoint().manifest().stores()) {
            StoreSection received = store.withInstalledAt(second.checkpoint().index());
            assertThat(new BlockChecksums().verify(received, followerDirectory.collections(), () -> true))
                    .isTrue();
        }
        checkpointer.close();
        receiver.close();
    }

    private IncomingSnapshot incoming(Sender leader, SnapshotWorker writer) {
        return new IncomingSnapshot(
                leader.checkpoint().manifest(),
                leader.checkpoint().manifestBytes(),
                IndexFiles.NONE,
                followerDirectory,
                writer);
    }

    private void transferAllBlocks(IncomingSnapshot incoming, Sender leader) {
        Counters<CheckpointCounter> counters = new Counters<>(CheckpointCounter.class);
        Wait.until("the snapshot worker", () -> {
            incoming.pollCompletions(counters);
            transferBlock(incoming, leader);
            return incoming.isComplete();
        });
    }

    private void transferBlock(IncomingSnapshot incoming, Sender leader) throws IOException {
        long offset = incoming.nextOffset();
        if (incoming.canAccept() && leader.stream().isAvailable(offset)) {
            int length = leader.stream().read(offset, target, 0, StoreSection.BLOCK_BYTES);
            incoming.write(offset, target, 0, length);
        }
    }

    /** Receives a complete snapshot and opens its store, as in preparation for installing it. */
    private MappedStore receive(Sender leader) throws IOException {
        IncomingSnapshot incoming = incoming(leader, worker);
        incoming.prefill(null);
        transferAllBlocks(incoming, leader);
        incoming.sync();
        StoreSection section = incoming.manifest().stores().getFirst();
        PointStoreConfig config = new PointStoreConfig(
                followerDirectory.collections().resolve(section.directoryName()),
                List.of(),
                new StoreManifest.Sizes(
                        section.manifest().sizes().segmentRows(),
                        section.manifest().sizes().extentBytes(),
                        Integer.MAX_VALUE),
                1L << 30,
                1024,
                path -> Long.MAX_VALUE,
                _ -> {});
        return new MappedStore(PointStore.open(config, section.manifest(), Runnable::run));
    }

    @Test
    void idMapOfEarlierSnapshotWithSameIndexIsNotReused() throws IOException {
        // Prepare the first snapshot, then abandon it.
        receive(first).close();
        MappedStore store = receive(second);
        try (PointReader reader = store.newReader()) {
            for (long id = 0; id < POINTS; id++) {
                assertThat(reader.get(0, id)).isTrue();
                assertThat(new UnsafeBuffer(
                                        reader.row().buffer(),
                                        reader.row().offset(0),
                                        reader.row().length(0))
                                .getFloat(0, ByteOrder.LITTLE_ENDIAN))
                        .as("point %d", id)
                        .isEqualTo(id);
            }
        }
        store.close();
    }

    @Test
    void pendingWritesOfAbandonedSnapshotDoNotOverwriteNextSnapshot() throws IOException {
        IncomingSnapshot earlier = incoming(second, worker);
        earlier.prefill(null);
        transferAllBlocks(earlier, second);
        Thread fillingThread = Thread.currentThread();
        AtomicBoolean isFilled = new AtomicBoolean();
        try (SnapshotWorker slowDisk = new SnapshotWorker("test-slow", thrown -> failure.set(thrown))) {
            IncomingSnapshot abandoned = incoming(first, slowDisk);
            abandoned.prefill(null);
            // Stall the worker until the next snapshot has prefilled its blocks or is waiting for the worker.
            slowDisk.execute(() -> Wait.until(
                    "the snapshot worker", () -> isFilled.get() || fillingThread.getState() == Thread.State.WAITING));
            Wait.until("the snapshot worker", () -> {
                transferBlock(abandoned, first);
                return !abandoned.canAccept();
            });

            IncomingSnapshot next = incoming(second, slowDisk);
            next.prefill(null);
            isFilled.set(true);
            slowDisk.awaitSubmitted();
            transferAllBlocks(next, second);
            for (StoreSection store : next.manifest().stores()) {
                assertThat(new BlockChecksums().verify(store, followerDirectory.collections(), () -> true))
                        .isTrue();
            }
        }
    }
}
