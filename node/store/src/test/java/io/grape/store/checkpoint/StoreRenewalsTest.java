package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.Metric;
import io.grape.store.request.Requests;
import io.grape.store.state.MappedStore;
import io.grape.store.state.NoStore;
import io.grape.store.state.Shapes;
import io.grape.store.state.StateMachine;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the scheduler on a simulated clock. Background tasks run only when the test executes them. */
class StoreRenewalsTest {
    private static final int POINTS = 100;
    private static final int WRITES = 20_000;
    private static final long BUDGET_BYTES = 64L << 20;
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** One second is several times as long as a compaction takes here. */
    private static final int TURNS = 100;

    @TempDir
    Path home;

    private final Queue<Runnable> closer = new ArrayDeque<>();
    private final LeavingStores leaving = new LeavingStores(closer::add);
    private final UnsafeBuffer vector = new UnsafeBuffer(new byte[2 * Float.BYTES]);
    private Executor idMapMaker = Runnable::run;
    private StateMachine machine;
    private StoreRenewals renewals;
    private MappedStore first;
    /** Starts at {@code System.nanoTime()}, which stores use to timestamp scrolls. */
    private long nowNs;

    private int storesClosed;

    @BeforeEach
    void fillAStoreWithDeadRows() {
        Path collections = home.resolve("collections");
        machine = new StateMachine(
                (id, dimension, metric) -> new MappedStore(PointStore.open(PointStoreConfig.of(
                        collections.resolve(Integer.toString(id)),
                        new VectorShape(dimension, Shapes.metric(metric)),
                        BUDGET_BYTES))),
                new Replica.NoReplies(),
                10,
                10);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        first = store();
        for (int version = 1; version <= WRITES; version++) {
            first.upsert(0, version % POINTS, version, vector, 0, vector, 0, 0);
        }
        nowNs = System.nanoTime();
        renewals = new StoreRenewals(
                machine,
                (path, section) -> new MappedStore(PointStore.open(
                        PointStoreConfig.of(path, section.shape(), BUDGET_BYTES), section.manifest(), idMapMaker)),
                new CheckpointDirectory(
                        home.resolve("checkpoints"),
                        collections,
                        new PlatformCheckpointFiles(),
                        CheckpointStep.Listener.NONE),
                () -> nowNs,
                leaving,
                new CopyTurn(Math.floorMod(nowNs + 50 * TURN_NS, CopyTurn.PERIOD_NS)));
        machine.disposeBy(leaving);
    }

    @AfterEach
    void close() {
        renewals.giveUp();
        leaving.awaitAll();
        machine.close();
    }

    @Test
    void aReplacedStoreRefusesSearchesBeforeItIsClosed() {
        try (Searcher old = first.points().newSearcher()) {
            turn(TURNS);
            assertThat(store().points().rowCount()).isEqualTo(POINTS);
            assertThat(closer).hasSize(1);
            assertThatThrownBy(() -> old.search(vector, 0, 1))
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            ex -> assertThat(ex.reason()).isEqualTo(Reason.STORE_CLOSED));
        }
    }

    @Test
    void theFilesOfAReplacedStoreStayUntilAnotherThreadHasClosedIt() {
        turn(TURNS);
        assertThat(renewals.directories()).containsExactlyInAnyOrder("1", "1~" + WRITES);
        assertThat(storesClosed).isZero();
        assertThatThrownBy(this::openFirstAgain).hasMessageContaining("in use");

        closer.remove().run();
        turn(TURNS);
        assertThat(renewals.directories()).containsExactly("1~" + WRITES);
        assertThat(storesClosed).isOne();
        openFirstAgain();
    }

    @Test
    void aDroppedStoreIsLeftToAnotherThreadToo() {
        Requests drop = new Requests().drop(1, 2, 1);
        machine.apply(2, EntryType.COMMAND.value(), drop.buffer(), 0, drop.length());

        assertFirstIsClosedByAnotherThread();
    }

    @Test
    void soIsOneThatASnapshotReplaces() {
        machine.load(9, machine.save(), _ -> NoStore.INSTANCE);

        assertFirstIsClosedByAnotherThread();
    }

    private void assertFirstIsClosedByAnotherThread() {
        turn(1);
        assertThat(renewals.directories()).containsExactly("1");
        assertThatThrownBy(this::openFirstAgain).hasMessageContaining("in use");

        closer.remove().run();
        turn(1);
        assertThat(renewals.directories()).isEmpty();
        openFirstAgain();
    }

    @Test
    void whoGivesUpClosesAReplacedStoreThatNobodyHasComeTo() {
        turn(TURNS);
        renewals.giveUp();
        leaving.awaitAll();
        assertThat(renewals.directories()).containsExactly("1~" + WRITES);
        openFirstAgain();
        closer.remove().run();
        assertThat(store().size()).isEqualTo(POINTS);
    }

    @Test
    void theCopyWaitsTenSecondsForItsIdMapAndThenMakesItItself() {
        idMapMaker = _ -> {};
        turn(9 * TURNS);
        assertThat(store()).isSameAs(first);
        turn(2 * TURNS);
        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void aSmallStoreIsCopiedAgainOnlyAfterTenSeconds() {
        MappedStore second = renewedAndOverwritten(0);
        turn(8 * TURNS);
        assertThat(store()).isSameAs(second);
        turn(3 * TURNS);
        assertThat(store().points().rowCount()).isEqualTo(POINTS);
    }

    @Test
    void aStoreThatFillsAQuarterOfItsBudgetDoesNotWaitForThat() {
        MappedStore second = renewedAndOverwritten(1_024);
        turn(2 * TURNS);
        assertThat(store()).isNotSameAs(second);
    }

    /** Windows open at 0.5 s and then every 2 s. The compaction becomes due at 1 s. */
    @Test
    void aCopyThatIsDueWaitsForTheMomentOfItsReplica() {
        renewedAndOverwritten(1_024);

        turn(149);
        assertThat(renewals.directories()).hasSize(1);

        turn(1);
        assertThat(renewals.directories()).hasSize(2);
    }

    private MappedStore renewedAndOverwritten(int payloadBytes) {
        turn(TURNS);
        closer.remove().run();
        MappedStore second = store();
        UnsafeBuffer payload = new UnsafeBuffer(new byte[payloadBytes]);
        for (int version = WRITES + 1; version <= 2 * WRITES; version++) {
            second.upsert(0, version % POINTS, version, vector, 0, payload, 0, payloadBytes);
        }
        return second;
    }

    private void turn(int times) {
        for (int i = 0; i < times; i++) {
            nowNs += TURN_NS;
            storesClosed += leaving.poll();
            renewals.doWork();
        }
    }

    private MappedStore store() {
        return (MappedStore) machine.catalog().byName("points").store();
    }

    /** Fails while the original store is open, because it holds the directory lock. */
    private void openFirstAgain() {
        PointStore points = first.points();
        PointStore.open(PointStoreConfig.of(points.directory(), points.shape(), BUDGET_BYTES))
                .close();
    }
}
