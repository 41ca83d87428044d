package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends and receives blocks while the disk worker is stalled, to check that the pipeline thread never blocks. */
class SnapshotBlocksTest {
    @TempDir
    Path directory;

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final SnapshotWorker worker =
            new SnapshotWorker("test-blocks", thrown -> failure.compareAndSet(null, thrown));
    private final UnsafeBuffer target = new UnsafeBuffer(new byte[StoreSection.BLOCK_BYTES]);
    private CheckpointDirectory source;
    private Checkpoint checkpoint;
    private SnapshotLayout layout;

    /** Creates a checkpoint with two collections and about a dozen blocks. */
    @BeforeEach
    void makeCheckpoint() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 500);
            cluster.write(2, 0, 130);
            cluster.stop(1);
        }
        source = place(directory.resolve("n1"));
        CheckpointManifest manifest = source.newest();
        assertThat(manifest).isNotNull();
        checkpoint = Checkpoint.of(manifest);
        layout = new SnapshotLayout(manifest, checkpoint.manifestBytes());
        assertThat(layout.blocks()).isGreaterThan(10);
    }

    @AfterEach
    void close() {
        worker.close();
    }

    private static CheckpointDirectory place(Path home) {
        return new CheckpointDirectory(
                home.resolve("checkpoints"),
                home.resolve("collections"),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
    }

    /** Blocks the worker until the returned latch is released. */
    private CountDownLatch busyDisk() {
        CountDownLatch open = new CountDownLatch(1);
        worker.run(() -> {
            try {
                assertThat(open.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException ex) {
                throw new IllegalStateException(ex);
            }
        });
        return open;
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            LockSupport.parkNanos(100_000);
        }
    }

    @Test
    void aBlockThatIsNotInMemoryIsFetchedWhileThePipelineGoesOnAndTheNextOneWithIt() {
        BlockBuffers buffers = new BlockBuffers(1);
        SnapshotStream stream = new SnapshotStream(checkpoint, source, buffers, worker);
        assertThat(stream.isAtHand(0)).as("the manifest is in memory").isTrue();
        CountDownLatch disk = busyDisk();
        assertThat(stream.isAtHand(layout.start(0))).isFalse();
        assertThat(stream.read(layout.start(0), target, 0, 4096)).isZero();
        disk.countDown();
        await(() -> stream.isAtHand(layout.start(0)));
        assertThat(stream.read(layout.start(0), target, 0, 4096)).isPositive();
        await(() -> stream.isAtHand(layout.start(1)));
        CountDownLatch again = busyDisk();
        assertThat(stream.isAtHand(layout.start(1))).as("the block was prefetched").isTrue();
        assertThat(stream.isAtHand(layout.start(7))).isFalse();
        again.countDown();
        assertThat(stream.isSeal(layout.sealStart())).isTrue();
        assertThat(stream.read(layout.sealStart(), target, 0, 4096)).isEqualTo(SnapshotLayout.SEAL_BYTES);
        stream.close();
        assertThat(failure.get()).isNull();
    }

    @Test
    void whatIsReadOfAStreamThatWasClosedIsNobodysDamage() throws IOException {
        SnapshotStream stream = new SnapshotStream(checkpoint, source, new BlockBuffers(1), worker);
        CountDownLatch disk = busyDisk();
        assertThat(stream.isAtHand(layout.start(3))).isFalse();
        stream.close();
        new PlatformCheckpointFiles().delete(source.collections());
        disk.countDown();
        worker.close();
        assertThat(failure.get()).isNull();
        assertThat(source.find().damage()).isNull();
    }

    @Test
    void aStreamWhoseFileIsGoneStopsTheNodeAndSaysSoToTheNextStart() throws IOException {
        SnapshotStream stream = new SnapshotStream(checkpoint, source, new BlockBuffers(1), worker);
        new PlatformCheckpointFiles().delete(source.collections());
        assertThat(stream.isAtHand(layout.start(3))).isFalse();
        worker.close();
        assertThat(failure.get()).isInstanceOf(FaultException.class).hasMessageContaining("segment-");
        assertThat(source.find().manifest()).isNull();
        assertThat(source.find().damage()).hasMessageContaining("recorded in");
    }

    /** Delivers a block in two chunks. */
    private void send(IncomingSnapshot incoming, int block, byte[] bytes) throws IOException {
        assertThat(incoming.next()).isEqualTo(layout.start(block));
        int half = bytes.length / 2;
        incoming.write(layout.start(block), new UnsafeBuffer(bytes), 0, half);
        incoming.write(layout.start(block) + half, new UnsafeBuffer(bytes), half, bytes.length - half);
    }

    private byte[] block(int block) {
        BlockChecksums content = new BlockChecksums();
        SnapshotStream stream = new SnapshotStream(checkpoint, source, new BlockBuffers(1), worker);
        assertThat(stream.load(block, content)).isTrue();
        byte[] bytes = new byte[layout.length(block)];
        content.bytes().get(0, bytes);
        stream.close();
        return bytes;
    }

    @Test
    void blocksThatArriveAreTakenUntilAllBuffersWaitForTheDiskAndASpoiledOneIsAskedForAgain() throws IOException {
        CheckpointDirectory here = place(directory.resolve("receiver"));
        CheckpointCounters counters = new CheckpointCounters();
        IncomingSnapshot incoming = new IncomingSnapshot(
                checkpoint.manifest(), checkpoint.manifestBytes(), here, worker, CheckpointStep.Listener.NONE);
        byte[][] blocks = new byte[layout.blocks()][];
        for (int i = 0; i < blocks.length; i++) {
            blocks[i] = block(i);
        }
        CountDownLatch disk = busyDisk();
        int sent = 0;
        while (incoming.takesMore()) {
            byte[] bytes = blocks[sent].clone();
            bytes[5] ^= (byte) (sent == 1 ? 1 : 0);
            send(incoming, sent++, bytes);
        }
        assertThat(sent).as("blocks in memory").isEqualTo(4);
        long stands = incoming.next();
        incoming.write(stands, new UnsafeBuffer(blocks[sent]), 0, 8);
        assertThat(incoming.next()).as("the chunk is ignored without a free buffer").isEqualTo(stands);
        incoming.collect(counters);
        assertThat(counters.receivedBytes()).isZero();
        disk.countDown();
        await(() -> collected(incoming, counters) && counters.rejectedBlocks() == 1 && incoming.takesMore());
        send(incoming, 1, blocks[1]);
        for (int i = 4; i < blocks.length; i++) {
            await(() -> collected(incoming, counters) && incoming.takesMore());
            send(incoming, i, blocks[i]);
        }
        await(() -> collected(incoming, counters) && incoming.isComplete());
        assertThat(incoming.next()).isEqualTo(layout.sealStart());
        incoming.force();
        for (StoreSection store : incoming.manifest().stores()) {
            assertThat(new BlockChecksums().verify(store, here.collections(), () -> true))
                    .isTrue();
        }
    }

    private static boolean collected(IncomingSnapshot incoming, CheckpointCounters counters) {
        try {
            incoming.collect(counters);
            return true;
        } catch (IOException ex) {
            throw new AssertionError(ex);
        }
    }

    @Test
    void whatANewerCheckpointRemovedIsNoDamageOfTheOneBefore() throws IOException {
        CheckpointVerifier verifier = new CheckpointVerifier(checkpoint.manifest(), source);
        assertThat(verifier.isVerified(() -> true)).as("verification was cancelled").isFalse();
        verifier.verifySlowly(() -> {
            // Simulate a newer checkpoint that completes between two blocks and deletes the old files.
            verifier.requireVerified();
            try {
                new PlatformCheckpointFiles().delete(source.collections());
                Files.createDirectories(source.collections());
            } catch (IOException ex) {
                throw new AssertionError(ex);
            }
            return false;
        });
        assertThat(source.find().damage()).isNull();
        assertThat(verifier.isVerified(() -> true)).isTrue();
        CheckpointVerifier other = new CheckpointVerifier(checkpoint.manifest(), source);
        other.supersede();
        other.requireVerified();
        CheckpointVerifier missing = new CheckpointVerifier(checkpoint.manifest(), source);
        assertThatThrownBy(missing::requireVerified)
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("is missing");
        assertThat(source.find().damage()).isNotNull();
        try (Stream<Path> all = Files.list(directory.resolve("n1").resolve("checkpoints"))) {
            assertThat(all.map(path -> path.getFileName().toString())).anyMatch(name -> name.endsWith(".damage"));
        }
    }
}
