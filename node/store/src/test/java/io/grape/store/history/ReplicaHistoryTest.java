package io.grape.store.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.platform.file.Directories;
import io.grape.platform.testing.Wait;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PastRows;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives one replica's history as the apply thread and the checkpoints do. Each step takes one second, and one log entry. */
class ReplicaHistoryTest {
    private static final long START = 1_800_000_000;
    private static final long RESERVE_BYTES = 1 << 20;
    private static final int POINTS = 100;
    private static final BitSet SHARDS = BitSet.valueOf(new long[] {1});

    @TempDir
    private Path directory;

    private final AtomicLong freeBytes = new AtomicLong(1L << 40);
    private final AtomicLong reachedSecond = new AtomicLong(START);
    private final DiskSpaceMonitor disk =
            new DiskSpaceMonitor(freeBytes::get, () -> Long.MAX_VALUE, RESERVE_BYTES, () -> 0);
    private HistoryKeeper keeper;
    private ReplicaHistory history;
    private Collection collection;
    private long second = START;
    private int compactions;

    private void open(long shareBytes) {
        CollectionDescriptor films = new CollectionDescriptor(CollectionDefinition.of(1, "films", 1, Metric.DOT));
        collection = new Collection(films.definition(), new MappedStore(PointStore.create(config(films.columns()))));
        keeper = new HistoryKeeper(3600, shareBytes, disk, () -> second * 1000, "history");
        keeper.start(() -> reachedSecond.get() * 1000);
        reopen(0);
        history.timeline().onTime(second * 1000);
        history.timeline().beforeDefinition(null, films.definition());
    }

    private void reopen(long checkpointIndex) {
        if (history != null) {
            history.close();
        }
        history = new ReplicaHistory();
        var entry = new CatalogEntry(1, 2, List.of(collection.definition()));
        history.open(
                directory.resolve("history"),
                keeper,
                checkpointIndex,
                Catalog.<Collection>empty().apply(entry, _ -> collection));
    }

    private PointStoreConfig config(List<Column> columns) {
        return PointStoreConfig.of(directory.resolve("store-" + compactions), columns, 1L << 30);
    }

    @AfterEach
    void close() {
        history.close();
        keeper.close();
        collection.store().close();
    }

    /** Gives all points the next second as their version, with 100 kB of payloads. */
    private void overwrite() {
        history.timeline().onTime(++second * 1000);
        history.timeline().beforeWrite(collection);
        for (int id = 0; id < POINTS; id++) {
            collection.store().put(new Row().reset(0, id, second).putPayload(new byte[1000]));
        }
        collection.store().publish();
    }

    private void overwriteAndCompact(int times) {
        for (int i = 0; i < times; i++) {
            overwrite();
            PointStore source = MappedStore.of(collection.store()).points();
            history.archive(1, source, source.sequence()).join();
            compactions++;
            PointStore target =
                    PointStore.open(config(source.columns()), StoreCompaction.targetManifest(source), Runnable::run);
            StoreCompaction compaction = new StoreCompaction(source, target, false);
            assertThat(compaction.copy(Integer.MAX_VALUE)).isTrue();
            compaction.finish();
            collection.store().close();
            collection = collection.withStore(new MappedStore(target));
        }
    }

    private long checkpoint() {
        history.capture(second - START).run();
        return second - START;
    }

    private long from() {
        return history.describe(collection, SHARDS, Principal.ANONYMOUS).from();
    }

    private List<Long> versionsAt(long time) {
        try (PastView past = history.openAt(collection, SHARDS, Principal.ANONYMOUS, time)) {
            PastRows rows = new PastRows(past.view(), past.view().ascendingIds(0, 0, WorkMeter.UNLIMITED));
            past.archives().forEach(archive -> rows.addArchive(archive, 0, 0, WorkMeter.UNLIMITED));
            List<Long> versions = new ArrayList<>();
            while (rows.next()) {
                versions.add(rows.read(new Row()).version());
            }
            return versions;
        }
    }

    private void assertRangeIsExact() {
        assertThat(history.openAt(collection, SHARDS, Principal.ANONYMOUS, from() - 1))
                .isNull();
        for (long time = Math.max(from(), START + 2); time <= second; time++) {
            assertThat(versionsAt(time)).hasSize(POINTS).containsOnly(time - 1);
        }
    }

    @Test
    void oldestTimesGiveWayToTheShareOfTheDisk() {
        open(2 << 20);
        overwriteAndCompact(30);

        assertThat(from()).isBetween(START + 5, second - 3);
        assertThat(disk.historyBytes()).isBetween(1L, 2L << 20);
        assertRangeIsExact();
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 60})
    void oneCompactionFillsSeveralSegments(int overwrites) {
        open(2 << 20);
        IntStream.range(0, overwrites).forEach(_ -> overwrite());

        overwriteAndCompact(1);

        assertThat(from()).isLessThan(second - 5);
        assertThat(history.archives().getFirst().segments()).hasSizeGreaterThan(1);
        assertRangeIsExact();
    }

    @Test
    void historyGivesWayToAWrite() {
        open(1L << 30);
        overwriteAndCompact(10);
        freeBytes.set(10 * RESERVE_BYTES);
        disk.refresh();

        assertThat(disk.reclaim(RESERVE_BYTES)).isFalse();
        assertThat(from()).isEqualTo(START + 1);
        Wait.until("history to have nothing left", () -> !disk.reclaim(20 * RESERVE_BYTES));
        assertThat(from()).isEqualTo(second + 1);
    }

    @Test
    void archivesExpireByTheTimeOfTheMajority() {
        open(1L << 30);
        overwriteAndCompact(3);

        reachedSecond.set(second + 3601);

        Wait.until("the archives to expire", () -> disk.historyBytes() == 0);
    }

    @Test
    void restartKeepsTheHistoryUpToItsCheckpoint() {
        open(1L << 30);
        overwriteAndCompact(4);
        overwrite();

        reopen(checkpoint());

        assertThat(from()).isEqualTo(START + 1);
        overwriteAndCompact(2);
        assertRangeIsExact();
    }

    @Test
    void archiveThatIsAheadOfTheCheckpointIsCutOff() {
        open(1L << 30);
        overwriteAndCompact(2);
        overwrite();
        long index = checkpoint();
        PointStore store = MappedStore.of(collection.store()).points();
        StoreManifest manifest = store.captureManifest(index);
        overwrite();
        history.archive(1, store, store.sequence()).join();
        collection.store().close();
        collection = collection.withStore(new MappedStore(PointStore.open(config(List.of()), manifest, Runnable::run)));
        second--;

        reopen(index);

        overwriteAndCompact(2);
        assertThat(from()).isEqualTo(START + 1);
        assertRangeIsExact();
    }

    @Test
    void damagedOrMissingMarksEndTheHistory() throws IOException {
        open(1L << 30);
        overwriteAndCompact(3);
        checkpoint();
        overwrite();
        Path marks = Directories.list(directory.resolve("history"), name -> name.endsWith(".marks"))
                .getFirst();
        byte[] bytes = Files.readAllBytes(marks);
        bytes[bytes.length / 2] ^= 1;
        Files.write(marks, bytes);

        assertThat(from()).isEqualTo(second);
        assertRangeIsExact();

        reopen(checkpoint() + 1);
        assertThat(from()).isEqualTo(second + 1);
    }

    @Test
    void clockThatStepsFarBackEndsTheHistory() {
        open(1L << 30);
        overwrite();
        history.timeline().onTime((second - 30) * 1000);
        assertThat(history.until()).isEqualTo(second);

        history.timeline().onTime((second + 86_400) * 1000);
        history.timeline().beforeWrite(collection);
        overwrite();
        overwrite();

        assertThat(from()).isEqualTo(second);
        assertRangeIsExact();
    }

    @Test
    void scopedKeySeesNoTimeAtWhichTheCollectionHadAnotherOwner() {
        open(1L << 30);
        overwrite();
        overwrite();
        CollectionDefinition renamed = collection.definition().name("ours");
        history.timeline().beforeDefinition(collection, renamed);
        collection = new Collection(renamed, collection.store());
        overwrite();
        Principal scoped = new Principal("key", Role.READ, List.of("ours"));

        assertThat(history.describe(collection, SHARDS, scoped).from()).isEqualTo(second);
        assertThat(history.openAt(collection, SHARDS, scoped, second - 1)).isNull();
        assertThat(from()).isEqualTo(START + 1);
    }

    /** Shows that the comparisons can fail. */
    @Test
    void writeWithoutAMarkIsNoticed() {
        open(1L << 30);
        overwrite();
        history.timeline().onTime(++second * 1000);
        collection.store().delete(0, 1);
        collection.store().publish();

        assertThatThrownBy(this::assertRangeIsExact).hasMessageContaining("size");
    }
}
