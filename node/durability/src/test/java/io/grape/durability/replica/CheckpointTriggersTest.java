package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.Counters;
import io.grape.store.request.Requests;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.graph.GraphConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that checkpoints follow the work that a restart would repeat, and that replicas take turns. */
@Tag("extended")
class CheckpointTriggersTest {
    private static final int LOAD = 10_500;
    private static final CheckpointPolicy NO_LIMITS = CheckpointCluster.checkpointEvery(1L << 40, 0);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void replicaKilledAfterIndexingALoadIndexesNothingAgain(boolean hasCheckpointOfAllEntries) throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, NO_LIMITS, 4096)) {
            cluster.index(new IndexConfig(true, 20, 1 << 30, size -> new GraphConfig(size, 1 << 12, 40, 16, 1)));
            CheckpointReplica replica = cluster.start(1);
            Counters<CheckpointCounter> counters = replica.checkpoints().counters();
            cluster.createCollection("a");
            cluster.write(1, 0, LOAD);
            vectors(replica).buildWork(LOAD - 100);
            run(cluster, 2_000);
            assertThat(counters.get(CheckpointCounter.COMPLETED)).isZero();
            if (hasCheckpointOfAllEntries) {
                replica.checkpoints().request();
                cluster.runUntil("the requested checkpoint", () -> counters.get(CheckpointCounter.COMPLETED) == 1);
            }

            vectors(replica).buildWork(LOAD);
            Path dirtyMarker = vectors(replica).points().directory().resolve("graph.changed");
            assertThat(dirtyMarker).exists();
            cluster.beforeStep(() -> vectors(replica).buildWork(1));
            cluster.runUntil(
                    "a checkpoint of the graph",
                    () -> counters.get(CheckpointCounter.COMPLETED) > 0 && !Files.exists(dirtyMarker));
            run(cluster, 10_000);
            cluster.kill(1);

            assertThat(counters.get(CheckpointCounter.COMPLETED)).isOne();
            VectorCollection restarted = vectors(cluster.start(1));
            assertThat(restarted.indexedRows()).isEqualTo(LOAD);
            assertThat(restarted.unindexedRows()).isZero();
        }
    }

    @Test
    void fewUpdatesByFilterTriggerACheckpoint() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, NO_LIMITS, 4096)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            assertThat(replica.machine().appliedWork()).isEqualTo(replica.appliedIndex() + 10);

            byte[] scans = UpdateBatches.encode(IntStream.range(0, 50)
                    .<Update>mapToObj(value ->
                            Update.delete(Selector.where(Filter.field("absent").eq(value))))
                    .toList());
            for (int sequence = 1; replica.machine().appliedWork() < 2_000_000; sequence++) {
                assertThat(sequence).isLessThan(1_000);
                assertThat(replica.checkpoints().counters().get(CheckpointCounter.COMPLETED))
                        .isZero();
                long applied = replica.appliedIndex();
                replica.propose(new Requests().update(2, sequence, 1, scans));
                cluster.runUntil("the update", () -> replica.appliedIndex() > applied);
            }
            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().counters().get(CheckpointCounter.COMPLETED) == 1);
        }
    }

    @Test
    void replicasTakeTurnsAlsoAfterRestartingTogether() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(2_000, 2_000), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            for (int turn = 512; turn <= 9 * 512; turn += 512) {
                long index = turn;
                cluster.write(1, index, 2 * index - cluster.leader().log().lastIndex());
                cluster.awaitConvergence();
                Counters<CheckpointCounter> owner =
                        cluster.replica(turn % 3 + 1).checkpoints().counters();
                cluster.runUntil("the checkpoint at " + index, () -> owner.get(CheckpointCounter.LAST_INDEX) == index);
                for (int other = 1; other <= 2; other++) {
                    assertThat(cluster.replica((turn + other) % 3 + 1)
                                    .checkpoints()
                                    .counters()
                                    .get(CheckpointCounter.LAST_INDEX))
                            .isLessThanOrEqualTo(index - 512);
                }
                if (turn == 4 * 512) {
                    List.of(1, 2, 3).forEach(cluster::stop);
                    cluster.startAll();
                }
            }
        }
    }

    private static void run(CheckpointCluster cluster, int durationMs) throws Exception {
        for (int ms = 0; ms < durationMs; ms++) {
            cluster.step();
        }
    }

    private static VectorCollection vectors(CheckpointReplica replica) {
        return MappedStore.of(replica.machine()
                        .stores()
                        .collections()
                        .allIncludingDropped()
                        .getFirst()
                        .store())
                .collection();
    }
}
