package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.CachedPages;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.store.capacity.ClientPressure;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what background work reads of a store with 36 MiB of vectors and payloads. */
class BackgroundReadsTest {
    private static final int POINTS = 6_000;
    private static final int VALUE_BYTES = 3072;
    private static final Column COLUMN = Column.dense(0, VALUE_BYTES / Float.BYTES, Metric.DOT);

    private Path files;
    private CheckpointDirectory directory;
    private Checkpoint recovered;
    private CheckpointVerifier verifier;
    private PointStore store;
    private int verifiedBlocks;

    @BeforeEach
    void restartWithAnEmptyCache(@TempDir Path root) throws IOException {
        files = Files.createDirectories(root.resolve("collections/1"));
        directory = new CheckpointDirectory(
                Files.createDirectories(root.resolve("checkpoints")),
                files.getParent(),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
        PointStoreConfig config = PointStoreConfig.of(files, List.of(COLUMN), 1L << 30);
        store = PointStore.open(
                config,
                StoreManifest.empty(new StoreManifest.Sizes(8192, 32 << 20, Integer.MAX_VALUE), List.of(COLUMN), 0),
                Runnable::run);
        for (int id = 0; id < POINTS; id++) {
            store.put(row(id));
            if (id % 10 == 0) {
                store.setPayload(row(id));
            }
        }
        verifier = new CheckpointVerifier(null, directory);
        recovered = checkpoint();
        store.close();
        CachedPages.evict(files, "");
        store = PointStore.open(config, recovered.manifest().stores().getFirst().manifest(), Runnable::run);
        verifier = new CheckpointVerifier(recovered.manifest(), directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void verificationAndScrubLeaveThePageCacheAsTheyFoundIt() throws IOException {
        try (StoreView view = store.newView().begin()) {
            for (int row = 0; row < POINTS; row += 20) {
                view.read(row, COLUMN.id(), new Row());
            }
        }
        long before = cachedBytes();
        verifier.verifyAll(_ -> ++verifiedBlocks > 0);
        assertThat(verifiedBlocks).isGreaterThan(36);
        long scrubbed = 0;
        for (long bytes = store.scrub(1 << 18); bytes > 0; bytes = store.scrub(1 << 18)) {
            scrubbed += bytes;
        }
        assertThat(scrubbed).isGreaterThan(2L * POINTS * VALUE_BYTES);
        assertThat(cachedBytes()).isBetween(before, before + scrubbed / 20);
    }

    @Test
    void summariesReadNoValues() throws IOException {
        long before = cachedBytes();
        try (StoreView view = store.newView().begin()) {
            for (int id = 0; id < POINTS; id++) {
                assertThat(view.summarize(id).checksum())
                        .isEqualTo(row(id).checksum(Row.PAYLOAD) + row(id).checksum(COLUMN.id()));
            }
        }
        assertThat(cachedBytes()).isLessThan(before + (1 << 20));
    }

    @Test
    void checkpointVerifiesOnlyChangedBlocksAndDoesNotHideDamageInOthers() throws IOException {
        damagePayloads(5 << 20);
        store.put(row(POINTS));
        StoreSection next = checkpoint().manifest().stores().getFirst();
        assertThat(verifiedBlocks)
                .as("rows, payloads, vectors and their checksums")
                .isEqualTo(4);
        assertThatThrownBy(() -> new BlockChecksums().verify(next, directory.collections(), () -> true))
                .hasMessageContaining("payload-0");
        assertThatThrownBy(() -> verifier.verifyAll(_ -> true)).hasMessageContaining("payload-0");
        assertThat(directory.scan().manifest()).isNull();
    }

    @Test
    void changedBlockMustMatchItsOldChecksum() throws IOException {
        damagePayloads(store.captureManifest(0).counts().blobWords() * Long.BYTES);
        store.put(row(POINTS));
        assertThatThrownBy(this::checkpoint).hasMessageContainingAll("payload-0", "CRC32C");
    }

    private static Row row(int id) {
        return new Row()
                .reset(0, id, 1)
                .putDense(COLUMN, new float[COLUMN.dimension()])
                .putPayload(new byte[VALUE_BYTES]);
    }

    private Checkpoint checkpoint() {
        var section = new StoreSection(1, 0, store.captureManifest(0), new int[0][]);
        var encoded = ConfigurationCodec.encode(Membership.ofVoters(List.of(1)));
        byte[] members = new byte[encoded.capacity()];
        encoded.getBytes(0, members);
        var capture = new StateCapture(1, store.sequence(), 1, members, new byte[0], List.of(section));
        return new CheckpointWriter(directory, verifier, () -> 0, new ClientPressure())
                .write(capture, recovered, () -> ++verifiedBlocks < 0, _ -> {});
    }

    private void damagePayloads(long offset) throws IOException {
        try (FileChannel file = FileChannel.open(files.resolve("payload-0"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {7}), offset);
        }
    }

    private long cachedBytes() throws IOException {
        return CachedPages.bytes(files, "segment-") + CachedPages.bytes(files, "payload-");
    }
}
