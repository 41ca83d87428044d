package io.grape.store.migration.staged;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.ByteCursor;
import io.grape.store.migration.ChunkRows;
import io.grape.store.migration.ShardDigest;
import io.grape.store.state.EntryTask;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagedCopyTest {
    private final CollectionStore store;
    private final StagedCopy.Stores stores = new StagedCopy.Stores() {
        @Override
        public int assign() {
            return -1;
        }

        @Override
        public CollectionStore get(int storeId) {
            return store;
        }
    };

    StagedCopyTest(@TempDir Path directory) {
        store = new MappedStore(PointStore.open(PointStoreConfig.of(directory, List.of(), 1L << 28)));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Row row(Random random, int maxBytes) {
        byte[] payload = new byte[random.nextInt(maxBytes)];
        random.nextBytes(payload);
        return new Row().reset(0, random.nextInt(20), random.nextInt(1000)).putPayload(payload);
    }

    private StagedCopy reload(StagedCopy copy) {
        ByteCursor out = new ByteCursor(new ExpandableArrayBuffer());
        copy.encode(out);
        byte[] saved = out.toArray();
        return StagedCopy.decode(new ByteCursor(new UnsafeBuffer(saved), 0, saved.length), stores);
    }

    @Test
    void keepsLatestCompleteEntryOfEachPointAcrossInterruptionsAndReloads() {
        Random random = new Random(1);
        StagedCopy copy = new StagedCopy(1, stores);
        Map<List<Long>, Row> expected = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            Row row = row(random, random.nextBoolean() ? 50 : 50_000);
            int collectionId = 1 + random.nextInt(2);
            boolean isDeleted = random.nextInt(4) == 0;
            ChunkRows stream = new ChunkRows();
            stream.put(isDeleted ? ChunkRows.DELETED : ChunkRows.ROW, collectionId, row);
            int cut = random.nextInt(stream.length());
            copy.append(stream.peek(cut), 0, cut);
            stream.consume(cut);
            copy = reload(copy);
            if (random.nextInt(4) == 0) {
                copy.skipIncompleteEntry();
            } else {
                copy.append(stream.peek(stream.length()), 0, stream.length());
                expected.compute(List.of((long) collectionId, row.idLow()), (key, old) -> isDeleted ? null : row);
            }
        }
        ShardDigest digest = new ShardDigest();
        expected.forEach((key, row) -> digest.add(key.getFirst().intValue(), row));
        long part = ShardDigest.part(1, Row.PAYLOAD);
        assertThat(copy.rowDigest().get(part)).isEqualTo(digest.get(part));
        EntryTask scan = new StoreScan(List.of(copy.scan((row, collectionId) -> assertThat(row.digest())
                .isEqualTo(expected.remove(List.of((long) collectionId, row.idLow()))
                        .digest()))));
        boolean isFinished;
        do {
            isFinished = scan.runSlice();
        } while (!isFinished);
        assertThat(expected).isEmpty();
    }

    @Test
    void everyFlippedBitOfARowChangesTheDigest() {
        ChunkRows stream = new ChunkRows();
        stream.put(ChunkRows.ROW, 1, row(new Random(2), 30));
        int rowBytes = stream.length();
        stream.putSealedState(new ByteCursor(new ExpandableArrayBuffer())
                .putInt(1)
                .putLong(ShardDigest.part(1, Row.PAYLOAD))
                .putInt(0)
                .toArray());
        StagedCopy intact = new StagedCopy(1, stores);
        intact.append(stream.peek(stream.length()), 0, stream.length());
        assertThat(intact.digest().rows()).isOne();
        for (int bit = 0; bit < rowBytes * Byte.SIZE; bit++) {
            byte[] bytes = new byte[stream.length()];
            stream.peek(bytes.length).getBytes(0, bytes);
            bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            StagedCopy damaged = new StagedCopy(2 + bit, stores);
            damaged.append(new UnsafeBuffer(bytes), 0, bytes.length);
            assertThat(damaged.digest()).as("bit %d", bit).isNotEqualTo(intact.digest());
        }
    }
}
