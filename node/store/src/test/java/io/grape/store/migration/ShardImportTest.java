package io.grape.store.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.schema.Metric;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardImportTest {
    private static final int COLLECTION = 1;
    private static final ShardScope SCOPE = new ShardScope(1, 2);

    private final Random random = new Random(1);
    private final StateMachineFixture fixture;
    private final GroupRows group;
    private final CollectionStore store;

    ShardImportTest(@TempDir Path directory) {
        fixture = new StateMachineFixture(directory, 4);
        fixture.apply(new Requests().create(1, 1, "points", 2, Metric.DOT));
        group = new GroupRows(fixture.machine.stores(), null);
        store = group.catalog().byIdIncludingDropped(COLLECTION).store();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void keepsLatestCompleteEntryOfEachPointAcrossInterruptionsAndReloads() {
        ShardImport copy = new ShardImport(SCOPE, group);
        Map<Long, Row> expected = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            Row row = row(SCOPE, random.nextBoolean() ? 50 : 50_000);
            boolean isDeleted = random.nextInt(4) == 0;
            byte[] entry = entry(isDeleted ? ChunkRows.DELETED : ChunkRows.ROW, row);
            int cut = random.nextInt(entry.length);
            copy.append(new UnsafeBuffer(entry), 0, cut);
            copy = reload(copy);
            if (random.nextInt(4) == 0) {
                copy.skipIncompleteEntry();
            } else {
                copy.append(new UnsafeBuffer(entry), cut, entry.length - cut);
                expected.compute(row.idLow(), (_, _) -> isDeleted ? null : row);
            }
        }

        assertThat(isAccepted(copy, expected.values())).isTrue();
        StoreView view = store.writerView();
        Row stored = new Row();
        expected.forEach((id, row) -> {
            view.read(view.find(0, id), stored);
            assertThat(stored.digest()).as("point %d", id).isEqualTo(row.digest());
        });
    }

    @Test
    void everyFlippedBitOfARowIsRejected() {
        Row row = row(SCOPE, 30);
        byte[] intact = entry(ChunkRows.ROW, row);
        assertThat(isAccepted(receive(intact), List.of(row))).isTrue();

        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            store.delete(0, row.idLow());
            store.publish();
            byte[] damaged = intact.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThat(isAccepted(receive(damaged), List.of(row)))
                    .as("bit %d", bit)
                    .isFalse();
        }
    }

    @Test
    void rowOfAnotherShardIsRejectedWithoutBeingStored() {
        Row row = row(new ShardScope(0, 2), 30);

        assertThat(isAccepted(receive(entry(ChunkRows.ROW, row)), List.of(row))).isFalse();
        assertThat(store.writerView().find(0, row.idLow())).isEqualTo(StoreView.NO_ROW);
    }

    private Row row(ShardScope scope, int maxBytes) {
        long id = random.longs(0, 40)
                .filter(candidate -> scope.contains(COLLECTION, 0, candidate))
                .findFirst()
                .orElseThrow();
        byte[] payload = new byte[1 + random.nextInt(maxBytes)];
        random.nextBytes(payload);
        return new Row().reset(0, id, random.nextInt(1000)).putPayload(payload);
    }

    private static byte[] entry(int kind, Row row) {
        ChunkRows stream = new ChunkRows();
        stream.put(kind, COLLECTION, row);
        byte[] bytes = new byte[stream.length()];
        stream.peek(bytes.length).getBytes(0, bytes);
        return bytes;
    }

    private ShardImport receive(byte[] entry) {
        ShardImport copy = new ShardImport(SCOPE, group);
        copy.append(new UnsafeBuffer(entry), 0, entry.length);
        return copy;
    }

    private ShardImport reload(ShardImport copy) {
        ByteCursor out = new ByteCursor();
        copy.encode(out);
        byte[] saved = out.toArray();
        return ShardImport.decode(new ByteCursor(new UnsafeBuffer(saved), 0, saved.length), SCOPE, group);
    }

    /** Ends the stream as a source with these rows and no clients does, and returns whether the copy matches it. */
    private static boolean isAccepted(ShardImport copy, Collection<Row> sourceRows) {
        ShardDigest digest = new ShardDigest();
        sourceRows.forEach(row -> digest.add(COLLECTION, row));
        ChunkRows trailer = new ChunkRows();
        trailer.putSealedState(new byte[Integer.BYTES]);
        trailer.putDigest(digest);
        copy.append(trailer.peek(trailer.length()), 0, trailer.length());
        return !copy.digest().equals(ContentDigest.UNMATCHABLE);
    }
}
