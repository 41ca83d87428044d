package io.grape.durability.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.platform.Counters;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
    void createCheckpoint() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 500);
            cluster.write(2, 0, 130);
            cluster.stop(1);
        }
        source = checkpointDirectory(directory.resolve("n1"));
        CheckpointManifest manifest = source.newest();
        assertThat(manifest).isNotNull();
        checkpoint = Checkpoint.of(manifest);
        layout = new SnapshotLayout(manifest, checkpoint.manifestBytes(), IndexFiles.NONE);
        assertThat(layout.blockCount()).isGreaterThan(10);
    }

    @AfterEach
    void close() {
        worker.close();
    }

    private static CheckpointDirectory checkpointDirectory(Path home) {
        return new CheckpointDirectory(
                home.resolve("checkpoints"),
                home.resolve("collections"),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
    }

    /** Blocks the worker until the returned latch is released. */
    private CountDownLatch blockWorker() {
        CountDownLatch latch = new CountDownLatch(1);
        worker.execute(() -> {
            try {
                assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException ex) {
                throw new IllegalStateException(ex);
            }
        });
        return latch;
    }

    @Test
    void blocksLoadAsynchronouslyWithReadAhead() {
        SnapshotBlockCache buffers = new SnapshotBlockCache(1);
        SnapshotStream stream = new SnapshotStream(checkpoint, IndexFiles.NONE, source, buffers, worker);
        assertThat(stream.isAvailable(0)).as("the manifest is in memory").isTrue();
        CountDownLatch diskLatch = blockWorker();
        assertThat(stream.isAvailable(layout.start(0))).isFalse();
        assertThat(stream.read(layout.start(0), target, 0, 4096)).isZero();
        diskLatch.countDown();
        Wait.until("the snapshot worker", () -> stream.isAvailable(layout.start(0)));
        assertThat(stream.read(layout.start(0), target, 0, 4096)).isPositive();
        Wait.until("the snapshot worker", () -> stream.isAvailable(layout.start(1)));
        CountDownLatch secondLatch = blockWorker();
        assertThat(stream.isAvailable(layout.start(1)))
                .as("the block was prefetched")
                .isTrue();
        assertThat(stream.isAvailable(layout.start(7))).isFalse();
        secondLatch.countDown();
        assertThat(stream.isTrailer(layout.trailerOffset())).isTrue();
        assertThat(stream.read(layout.trailerOffset(), target, 0, 4096)).isEqualTo(SnapshotLayout.TRAILER_BYTES);
        stream.close();
        assertThat(failure.get()).isNull();
    }

    @Test
    void missingFileOfClosedStreamIsNotCorruption() throws IOException {
        SnapshotStream stream =
                new SnapshotStream(checkpoint, IndexFiles.NONE, source, new SnapshotBlockCache(1), worker);
        CountDownLatch diskLatch = blockWorker();
        assertThat(stream.isAvailable(layout.start(3))).isFalse();
        stream.close();
        new PlatformCheckpointFiles().delete(source.collections());
        diskLatch.countDown();
        worker.close();
        assertThat(failure.get()).isNull();
        assertThat(source.scan().corruption()).isNull();
    }

    @Test
    void missingFileOfOpenStreamStopsNodeAndMarksCorruption() throws IOException {
        SnapshotStream stream =
                new SnapshotStream(checkpoint, IndexFiles.NONE, source, new SnapshotBlockCache(1), worker);
        new PlatformCheckpointFiles().delete(source.collections());
        assertThat(stream.isAvailable(layout.start(3))).isFalse();
        worker.close();
        assertThat(failure.get()).isInstanceOf(FaultException.class).hasMessageContaining("segment-");
        assertThat(source.scan().manifest()).isNull();
        assertThat(source.scan().corruption()).hasMessageContaining("recorded in");
    }

    @Test
    void damagedIndexCopyIsNotSentAndIsNotCorruption() throws IOException {
        Path copy = source.exportedIndexes()
                .resolve(checkpoint.manifest().stores().getFirst().directoryName());
        Files.write(Files.createDirectories(copy).resolve("graph-0"), new byte[] {1});
        SnapshotStream stream =
                new SnapshotStream(checkpoint, indexFile("graph-0"), source, new SnapshotBlockCache(1), worker);
        assertThat(stream.load(layout.blockCount(), new BlockChecksums())).isFalse();
        assertThat(stream.isIndexUnreadable()).isTrue();
        assertThat(source.scan().corruption()).isNull();
    }

    @Test
    void indexFileListIsValidated() throws IOException {
        byte[] list = indexFile("column-1/graph.manifest").encode();
        assertThat(IndexFiles.decode(list, 1).encode()).isEqualTo(list);
        assertThatThrownBy(() -> IndexFiles.decode(list, 0)).hasMessageContaining("section=0");
        assertThatThrownBy(() -> IndexFiles.decode(indexFile("../escape").encode(), 1))
                .hasMessageContaining("../escape");
        list[9] ^= 1;
        assertThatThrownBy(() -> IndexFiles.decode(list, 1)).hasMessageContaining("checksum mismatch");
    }

    private static IndexFiles indexFile(String name) {
        return new IndexFiles(List.of(new IndexFiles.Entry(0, name, 1, new int[] {7})));
    }

    /** Delivers a block in two chunks. */
    private void send(IncomingSnapshot incoming, int block, byte[] bytes) throws IOException {
        assertThat(incoming.nextOffset()).isEqualTo(layout.start(block));
        int half = bytes.length / 2;
        incoming.write(layout.start(block), new UnsafeBuffer(bytes), 0, half);
        incoming.write(layout.start(block) + half, new UnsafeBuffer(bytes), half, bytes.length - half);
    }

    private byte[] readBlock(int block) {
        BlockChecksums content = new BlockChecksums();
        SnapshotStream stream =
                new SnapshotStream(checkpoint, IndexFiles.NONE, source, new SnapshotBlockCache(1), worker);
        assertThat(stream.load(block, content)).isTrue();
        byte[] bytes = new byte[layout.length(block)];
        content.bytes().get(0, bytes);
        stream.close();
        return bytes;
    }

    @Test
    void receiverBackPressuresWhenBuffersAreFullAndRefetchesCorruptBlock() throws IOException {
        CheckpointDirectory receiverDirectory = checkpointDirectory(directory.resolve("receiver"));
        Counters<CheckpointCounter> counters = new Counters<>(CheckpointCounter.class);
        IncomingSnapshot incoming = new IncomingSnapshot(
                checkpoint.manifest(), checkpoint.manifestBytes(), IndexFiles.NONE, receiverDirectory, worker);
        byte[][] blocks = new byte[layout.blockCount()][];
        for (int i = 0; i < blocks.length; i++) {
            blocks[i] = readBlock(i);
        }
        CountDownLatch diskLatch = blockWorker();
        int sent = 0;
        while (incoming.canAccept()) {
            byte[] bytes = blocks[sent].clone();
            bytes[5] ^= (byte) (sent == 1 ? 1 : 0);
            send(incoming, sent++, bytes);
        }
        assertThat(sent).as("blocks in memory").isEqualTo(4);
        long offset = incoming.nextOffset();
        incoming.write(offset, new UnsafeBuffer(blocks[sent]), 0, 8);
        assertThat(incoming.nextOffset())
                .as("the chunk is ignored without a free buffer")
                .isEqualTo(offset);
        incoming.pollCompletions(counters);
        assertThat(counters.get(CheckpointCounter.RECEIVED_BYTES)).isZero();
        diskLatch.countDown();
        Wait.until(
                "the snapshot worker",
                () -> poll(incoming, counters)
                        && counters.get(CheckpointCounter.REJECTED_BLOCKS) == 1
                        && incoming.canAccept());
        send(incoming, 1, blocks[1]);
        for (int i = 4; i < blocks.length; i++) {
            Wait.until("the snapshot worker", () -> poll(incoming, counters) && incoming.canAccept());
            send(incoming, i, blocks[i]);
        }
        Wait.until("the snapshot worker", () -> poll(incoming, counters) && incoming.isComplete());
        assertThat(incoming.nextOffset()).isEqualTo(layout.trailerOffset());
        incoming.sync();
        for (StoreSection store : incoming.manifest().stores()) {
            assertThat(new BlockChecksums().verify(store, receiverDirectory.collections(), () -> true))
                    .isTrue();
        }
    }

    private static boolean poll(IncomingSnapshot incoming, Counters<CheckpointCounter> counters) {
        try {
            incoming.pollCompletions(counters);
            return true;
        } catch (IOException ex) {
            throw new AssertionError(ex);
        }
    }
}
