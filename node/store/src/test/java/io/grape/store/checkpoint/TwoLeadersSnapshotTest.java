package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.state.MappedStore;
import io.grape.store.state.NoStore;
import io.grape.store.state.StoreReader;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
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
    private CheckpointDirectory here;
    private Sender first;
    private Sender second;
    private long nowNs = 1;

    /** A leader's checkpoint and its stream. */
    private record Sender(Checkpoint checkpoint, SnapshotLayout layout, SnapshotStream stream) {}

    private static CheckpointDirectory place(Path home) {
        return new CheckpointDirectory(
                home.resolve("checkpoints"),
                home.resolve("collections"),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
    }

    private Sender sender(String name, int begin) throws Exception {
        Path home = directory.resolve(name);
        try (Cluster cluster = new Cluster(home, 1, Cluster.every(1 << 20, 0), Replica.SEGMENT_ROWS * 4)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, begin, POINTS);
            cluster.write(1, 0, begin);
            cluster.stop(1);
        }
        CheckpointDirectory source = place(home.resolve("n1"));
        Checkpoint checkpoint = Checkpoint.of(Objects.requireNonNull(source.newest()));
        return new Sender(
                checkpoint,
                new SnapshotLayout(checkpoint.manifest(), checkpoint.manifestBytes()),
                new SnapshotStream(checkpoint, source, new BlockBuffers(1), worker));
    }

    @BeforeEach
    void makeTheTwo() throws Exception {
        first = sender("first", 0);
        second = sender("second", POINTS / 2);
        assertThat(second.checkpoint().index()).isEqualTo(first.checkpoint().index());
        assertThat(second.layout().totalBytes()).isEqualTo(first.layout().totalBytes());
        here = place(directory.resolve("follower"));
    }

    @AfterEach
    void close() {
        worker.close();
        assertThat(failure.get()).isNull();
    }

    /** Sends one chunk if the follower is ready, and returns the offset that it requested. */
    private long send(SnapshotReceiver receiver, Sender from) {
        nowNs += MS;
        long offset = receiver.begin(
                from.checkpoint().index(),
                from.checkpoint().manifest().term(),
                from.layout().totalBytes());
        if (offset >= 0 && offset < from.layout().sealStart() && from.stream().isAtHand(offset)) {
            int length = from.stream().read(offset, target, 0, StoreSection.BLOCK_BYTES);
            receiver.write(offset, target, 0, length);
        }
        return offset;
    }

    @Test
    void aSnapshotThatAnotherLeaderGoesOnWithIsBegunAnewAndEnds() {
        CheckpointWriter writer =
                new CheckpointWriter(here, new CheckpointVerifier(null, here), CheckpointStep.Listener.NONE, () -> 0);
        Checkpointer checkpointer = new Checkpointer(
                writer, Set::of, null, thrown -> failure.set(thrown), () -> nowNs, Runnable::run, "test");
        SnapshotReceiver receiver = new SnapshotReceiver(
                here,
                new CheckpointRecovery(here, (place, section) -> NoStore.INSTANCE),
                checkpointer,
                worker,
                CheckpointStep.Listener.NONE,
                () -> nowNs);
        long manifestBytes = first.layout().manifestBytes();
        await(() -> send(receiver, first) >= manifestBytes);

        await(() -> {
            // Acknowledge pause requests on behalf of the apply thread.
            checkpointer.hold().mustHold();
            assertThat(checkpointer.counters().rejectedBlocks()).isLessThan(20);
            return send(receiver, second) == second.layout().sealStart();
        });
        for (StoreSection store : second.checkpoint().manifest().stores()) {
            StoreSection arrived = store.movedTo(second.checkpoint().index());
            assertThat(new BlockChecksums().verify(arrived, here.collections(), () -> true))
                    .isTrue();
        }
        checkpointer.close();
        receiver.close();
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private static void await(Condition condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        try {
            while (!condition.holds()) {
                assertThat(System.nanoTime()).isLessThan(deadline);
                LockSupport.parkNanos(10_000);
            }
        } catch (IOException ex) {
            throw new AssertionError(ex);
        }
    }

    private IncomingSnapshot incoming(Sender from, SnapshotWorker writer) {
        return new IncomingSnapshot(
                from.checkpoint().manifest(),
                from.checkpoint().manifestBytes(),
                here,
                writer,
                CheckpointStep.Listener.NONE);
    }

    private void takeBlocks(IncomingSnapshot incoming, Sender from) {
        CheckpointCounters counters = new CheckpointCounters();
        await(() -> {
            incoming.collect(counters);
            takeOne(incoming, from);
            return incoming.isComplete();
        });
    }

    private void takeOne(IncomingSnapshot incoming, Sender from) throws IOException {
        long offset = incoming.next();
        if (incoming.takesMore() && from.stream().isAtHand(offset)) {
            int length = from.stream().read(offset, target, 0, StoreSection.BLOCK_BYTES);
            incoming.write(offset, target, 0, length);
        }
    }

    /** Receives a complete snapshot and opens its store, as in preparation for installing it. */
    private MappedStore receive(Sender from) throws IOException {
        IncomingSnapshot incoming = incoming(from, worker);
        incoming.fill(null);
        takeBlocks(incoming, from);
        incoming.force();
        StoreSection section = incoming.manifest().stores().getFirst();
        PointStoreConfig config = new PointStoreConfig(
                here.collections().resolve(section.directoryName()),
                section.shape(),
                section.manifest().sizes().segmentRows(),
                section.manifest().sizes().extentBytes(),
                1L << 30,
                1024,
                path -> Long.MAX_VALUE);
        return new MappedStore(PointStore.open(config, section.manifest(), Runnable::run));
    }

    @Test
    void pointsOfASnapshotAreNotLookedUpByTheIdMapOfAnEarlierOneOfTheSameIndex() throws IOException {
        // Prepare the first snapshot, then abandon it.
        receive(first).close();
        MappedStore store = receive(second);
        try (StoreReader reader = store.newReader()) {
            for (long id = 0; id < POINTS; id++) {
                assertThat(reader.get(0, id)).isTrue();
                assertThat(reader.vector().getFloat(0, ByteOrder.LITTLE_ENDIAN))
                        .as("point %d", id)
                        .isEqualTo(id);
            }
        }
        store.close();
    }

    @Test
    void blocksOfASnapshotThatWasGivenUpDoNotLandOverTheNextOneOfTheIndex() throws IOException {
        IncomingSnapshot earlier = incoming(second, worker);
        earlier.fill(null);
        takeBlocks(earlier, second);
        Thread filling = Thread.currentThread();
        AtomicBoolean isFilled = new AtomicBoolean();
        try (SnapshotWorker slowDisk = new SnapshotWorker("test-slow", thrown -> failure.set(thrown))) {
            IncomingSnapshot givenUp = incoming(first, slowDisk);
            givenUp.fill(null);
            // Stall the worker until the next snapshot has prefilled its blocks or is waiting for the worker.
            slowDisk.run(() -> await(() -> isFilled.get() || filling.getState() == Thread.State.WAITING));
            await(() -> {
                takeOne(givenUp, first);
                return !givenUp.takesMore();
            });

            IncomingSnapshot next = incoming(second, slowDisk);
            next.fill(null);
            isFilled.set(true);
            slowDisk.awaitGiven();
            takeBlocks(next, second);
            for (StoreSection store : next.manifest().stores()) {
                assertThat(new BlockChecksums().verify(store, here.collections(), () -> true))
                        .isTrue();
            }
        }
    }
}
