package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.Checkpoint;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that no checkpoint or restart exposes a part of an entry that takes several duty cycles. */
class SlicedEntryTest {
    private static final int POINTS = 3_000;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"checkpoint", "stop", "kill"})
    void interruptedEntryIsAppliedOnce(String interruption) throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(1L << 40, 0), 1024)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            CollectionStore store =
                    replica.machine().catalog().byIdIncludingDropped(1).store();
            replica.propose(new Requests()
                    .update(
                            7,
                            1,
                            1,
                            Update.upsert(LongStream.range(0, POINTS)
                                    .mapToObj(Point::of)
                                    .toList())));
            long index = replica.appliedIndex() + 3;
            cluster.runUntil("the upsert", () -> replica.appliedIndex() == index - 2);
            assertThat(checkpoint(cluster, replica)).isEqualTo(index - 2);
            long sequence = store.writerView().sequence();
            // An entry since the last checkpoint makes a new one due at once.
            replica.propose(new Requests().update(7, 2, 1, Update.delete(Selector.ids(POINTS))));
            replica.propose(new Requests().update(7, 3, 1, Update.increment(Selector.where(Filter.all()), "n", 1)));
            cluster.runUntil("the first increments", () -> store.writerView().sequence() > sequence);
            assertThat(replica.machine().isApplying()).isTrue();

            switch (interruption) {
                case "stop" -> cluster.stop(1);
                case "kill" -> cluster.kill(1);
                default -> {
                    assertThat(checkpoint(cluster, replica)).isEqualTo(index);
                    cluster.kill(1);
                }
            }

            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isEqualTo(interruption.equals("kill") ? index - 2 : index);
            cluster.runUntil("the replay", () -> restarted.appliedIndex() >= index);
            StoreView view = restarted
                    .machine()
                    .catalog()
                    .byIdIncludingDropped(1)
                    .store()
                    .writerView();
            for (int id = 0; id < POINTS; id++) {
                assertThat(view.read(view.find(0, id), new Row()).payload())
                        .asString()
                        .isEqualTo("{\"n\":1}");
            }
        }
    }

    private static long checkpoint(CheckpointCluster cluster, CheckpointReplica replica) throws Exception {
        Checkpoint previous = replica.checkpoints().newest();
        replica.checkpoints().request();
        cluster.runUntil("a checkpoint", () -> replica.checkpoints().newest() != previous);
        return replica.checkpoints().newest().index();
    }
}
