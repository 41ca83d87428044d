package io.grape.durability.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.EntryType;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.request.Requests;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.TestMachines;
import io.grape.store.testing.TestPoints;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the scheduler on a simulated clock. Background tasks run only when the test executes them. */
class CompactionSchedulerTest {
    private static final int POINTS = 100;
    private static final int WRITES = 20_000;
    private static final long BUDGET_BYTES = 64L << 20;
    private static final long CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** One second is several times as long as a compaction takes here. */
    private static final int CYCLES_PER_SECOND = 100;

    @TempDir
    Path home;

    private final Queue<Runnable> closer = new ArrayDeque<>();
    private final RetiredStores retiredStores = new RetiredStores(closer::add);
    private final UnsafeBuffer vector = new UnsafeBuffer(new byte[2 * Float.BYTES]);
    private Executor idMapExecutor = Runnable::run;
    private DataStateMachine machine;
    private CompactionScheduler compactions;
    private MappedStore original;
    private long nowNs;

    private int storesClosed;

    @BeforeEach
    void fillStoreWithDeletedRows() {
        Path collections = home.resolve("collections");
        machine = TestMachines.data(
                (id, columns) -> new MappedStore(PointStore.create(
                        PointStoreConfig.of(collections.resolve(Integer.toString(id)), columns, BUDGET_BYTES))),
                new CheckpointReplica.NoOpReplies(),
                10,
                10);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        original = store();
        for (int version = 1; version <= WRITES; version++) {
            TestPoints.upsert(original.points(), version % POINTS, version, newVector());
        }
        nowNs = System.nanoTime();
        compactions = new CompactionScheduler(
                machine,
                new ClientPressure(),
                (path, section) -> new MappedStore(PointStore.open(
                        PointStoreConfig.of(path, List.of(), BUDGET_BYTES), section.manifest(), idMapExecutor)),
                new CheckpointDirectory(
                        home.resolve("checkpoints"),
                        collections,
                        new PlatformCheckpointFiles(),
                        CheckpointStep.Listener.NONE),
                () -> nowNs,
                retiredStores,
                new CompactionWindow(Math.floorMod(nowNs + 50 * CYCLE_NS, CompactionWindow.PERIOD_NS)),
                () -> {});
        machine.stores().setDisposal(retiredStores);
    }

    @AfterEach
    void close() {
        compactions.abort();
        retiredStores.awaitAll();
        machine.close();
    }

    @Test
    void replacedStoreRejectsSearchesBeforeClosing() {
        try (StoreView view = original.points().newView()) {
            runCycles(CYCLES_PER_SECOND);
            assertThat(store().points().rowCount()).isEqualTo(POINTS);
            assertThat(closer).hasSize(1);
            assertThatThrownBy(view::begin)
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            ex -> assertThat(ex.reason()).isEqualTo(Reason.STORE_CLOSED));
        }
    }

    @Test
    void replacedStoreFilesAreRetainedUntilClosed() {
        runCycles(CYCLES_PER_SECOND);
        assertThat(compactions.directories()).containsExactlyInAnyOrder("1", "1~" + WRITES);
        assertThat(storesClosed).isZero();
        assertThatThrownBy(this::reopenOriginal).hasMessageContaining("in use");

        closer.remove().run();
        runCycles(CYCLES_PER_SECOND);
        assertThat(compactions.directories()).containsExactly("1~" + WRITES);
        assertThat(storesClosed).isOne();
        reopenOriginal();
    }

    @Test
    void keptCollectionIsCompactedOnlyOnRequest() {
        var editor = new CatalogEditor(machine.catalog(), 2, 1, FeatureVersion.BASELINE);
        editor.drop(1, new CollectionDefinition.Drop(Instant.EPOCH, Instant.EPOCH));
        machine.setCatalog(editor.finish());
        runCycles(CYCLES_PER_SECOND);
        assertThat(store()).isSameAs(original);

        machine.stores().compactionRequests().submit(1, 1, CompactionRequests.Mode.PURGE, 0);
        runCycles(CYCLES_PER_SECOND);
        assertThat(store().liveBytes()).isPositive();
        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void droppedStoreClosesInBackground() {
        Requests drop = new Requests().drop(1, 2, 1);
        machine.apply(2, EntryType.COMMAND.value(), drop.buffer(), 0, drop.length());

        assertOriginalClosesInBackground();
    }

    @Test
    void storeReplacedBySnapshotClosesInBackground() {
        machine.load(
                9,
                machine.save(),
                _ -> new MappedStore(
                        PointStore.create(PointStoreConfig.of(home.resolve("snapshot"), List.of(), BUDGET_BYTES))));

        assertOriginalClosesInBackground("snapshot");
    }

    private void assertOriginalClosesInBackground(String... otherStores) {
        runCycles(1);
        assertThat(compactions.directories()).contains("1").hasSize(1 + otherStores.length);
        assertThatThrownBy(this::reopenOriginal).hasMessageContaining("in use");

        closer.remove().run();
        runCycles(1);
        assertThat(compactions.directories()).containsExactly(otherStores);
        reopenOriginal();
    }

    @Test
    void awaitAllRunsPendingCloseOnCallingThread() {
        runCycles(CYCLES_PER_SECOND);
        compactions.abort();
        retiredStores.awaitAll();
        assertThat(compactions.directories()).containsExactly("1~" + WRITES);
        reopenOriginal();
        closer.remove().run();
        assertThat(store().size()).isEqualTo(POINTS);
    }

    @Test
    void compactionBuildsIdMapAfterTimeout() {
        idMapExecutor = _ -> {};
        runCycles(9 * CYCLES_PER_SECOND);
        assertThat(store()).isSameAs(original);
        runCycles(2 * CYCLES_PER_SECOND);
        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void smallStoreIsRecompactedOnlyAfterCooldown() {
        MappedStore compacted = compactAndOverwrite(0);
        runCycles(8 * CYCLES_PER_SECOND);
        assertThat(store()).isSameAs(compacted);
        runCycles(3 * CYCLES_PER_SECOND);
        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void storeUsingQuarterOfBudgetSkipsCooldown() {
        MappedStore compacted = compactAndOverwrite(1_024);
        runCycles(2 * CYCLES_PER_SECOND);
        assertThat(store()).isNotSameAs(compacted);
    }

    /** Windows open at 0.5 s and then every 2 s. The compaction becomes due at 1 s. */
    @Test
    void dueCompactionWaitsForWindow() {
        compactAndOverwrite(1_024);

        runCycles(149);
        assertThat(compactions.directories()).hasSize(1);

        runCycles(1);
        assertThat(compactions.directories()).hasSize(2);
    }

    @Test
    void littleGarbageIsCompactedOnlyOnceWritesSubside() {
        runCycles(CYCLES_PER_SECOND);
        closer.remove().run();
        MappedStore busy = store();
        for (int cycle = 1; cycle <= 30 * CYCLES_PER_SECOND; cycle++) {
            TestPoints.upsert(busy.points(), cycle % POINTS, WRITES + cycle, newVector());
            runCycles(1);
        }
        assertThat(store()).isSameAs(busy);

        runCycles(13 * CYCLES_PER_SECOND);

        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void trickleOfWritesDefersCompactionUntilHalfIsGarbage() {
        int live = 2_000;
        for (int id = POINTS; id < live; id++) {
            TestPoints.upsert(original.points(), id, 1, vector);
        }
        runCycles(CYCLES_PER_SECOND);
        closer.remove().run();
        MappedStore trickled = store();
        int writes = 0;
        while (store() == trickled && writes < 2 * live) {
            TestPoints.upsert(trickled.points(), writes % live, WRITES + ++writes, newVector());
            runCycles(CYCLES_PER_SECOND / 10);
        }

        assertThat(writes).isBetween(live * 3 / 4, live * 5 / 4);
    }

    private UnsafeBuffer newVector() {
        vector.putFloat(0, vector.getFloat(0) + 1);
        return vector;
    }

    private MappedStore compactAndOverwrite(int payloadBytes) {
        runCycles(CYCLES_PER_SECOND);
        closer.remove().run();
        MappedStore compacted = store();
        UnsafeBuffer payload = new UnsafeBuffer(new byte[payloadBytes]);
        for (int version = WRITES + 1; version <= 2 * WRITES; version++) {
            compacted.put(new Row()
                    .reset(0, version % POINTS, version)
                    .putDense(compacted.points().columns().getFirst(), newVector(), 0)
                    .putPayload(payload, 0, payloadBytes));
            compacted.points().publishInBulk();
        }
        return compacted;
    }

    private void runCycles(int count) {
        for (int i = 0; i < count; i++) {
            nowNs += CYCLE_NS;
            storesClosed += retiredStores.poll();
            compactions.doWork();
        }
    }

    private MappedStore store() {
        return (MappedStore) machine.catalog().byIdIncludingDropped(1).store();
    }

    /** Fails while the original store is open, because it holds the directory lock. */
    private void reopenOriginal() {
        PointStore points = original.points();
        PointStore.create(PointStoreConfig.of(points.directory(), points.columns(), BUDGET_BYTES))
                .close();
    }
}
