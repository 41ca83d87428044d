package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.request.Requests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests checkpointing, recovery and log compaction on a single replica. */
class GroupCheckpointsTest {
    @TempDir
    Path directory;

    @Test
    void aRestartBringsBackTheCheckpointAndReplaysOnlyWhatFollows() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(100, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 150);
            cluster.write(2, 0, 20);
            cluster.run("a checkpoint", () -> newest(cluster) >= 100);
            cluster.write(1, 100, 130);
            Replica before = cluster.at(1);
            long hash = before.hash();
            byte[] saved = before.machine().save();
            long applied = before.applied();
            long checkpoint = newest(cluster);
            cluster.kill(1);

            Replica after = cluster.start(1);
            assertThat(after.applied()).isEqualTo(checkpoint).isLessThan(applied);
            assertThat(after.log().firstIndex()).isGreaterThan(1);
            cluster.run("the log tail to be replayed", () -> after.applied() >= applied);
            assertThat(after.hash()).isEqualTo(hash);
            assertThat(after.machine().save()).isEqualTo(saved);
        }
    }

    @Test
    void aCleanStopLeavesNothingToReplay() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(1000, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 70);
            long applied = cluster.at(1).applied();
            long hash = cluster.at(1).hash();
            cluster.stop(1);
            Replica after = cluster.start(1);
            assertThat(after.applied()).isEqualTo(applied);
            assertThat(after.hash()).isEqualTo(hash);
            cluster.write(1, 50, 90);
            assertThat(after.machine().catalog().points()).isEqualTo(90);
        }
    }

    @Test
    void theJournalGivesBackWhatCheckpointsCover() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(2000, 100), 1024)) {
            cluster.start(1);
            cluster.createCollection("a");
            long written = 0;
            for (int round = 0; round < 8; round++) {
                cluster.write(1, 0, 2500);
                written += 2500;
            }
            Replica replica = cluster.at(1);
            cluster.run(
                    "a compaction",
                    () -> replica.log().firstIndex() > newest(cluster) - 200 && newest(cluster) > 15_000);
            for (int i = 0; i < 2000; i++) {
                cluster.turn();
            }
            assertThat(replica.log().firstIndex()).isEqualTo(newest(cluster) - 100 + 1);
            assertThat(replica.journal().counters().recycledSegments()).isPositive();
            assertThat(replica.journal().counters().journalBytes())
                    .isLessThan(replica.journal().counters().writtenBytes());
            assertThat(written).isEqualTo(20_000);
        }
    }

    @Test
    void whatStaysOfTheLogIsBoundedByBytesToo() throws Exception {
        long bytes = 20_000;
        CheckpointPolicy policy =
                new CheckpointPolicy(2000, 1L << 40, 1L << 60, 0, new CheckpointPolicy.Trailing(1000, bytes));
        try (Cluster cluster = new Cluster(directory, 1, policy, 4096)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 2500);
            Replica replica = cluster.at(1);
            cluster.run(
                    "a compaction", () -> newest(cluster) > 0 && replica.log().firstIndex() > 1);
            long first = replica.log().firstIndex();
            assertThat(first)
                    .as("fewer than 1,000 entries before the checkpoint")
                    .isGreaterThan(newest(cluster) - 1000 + 1)
                    .isLessThan(newest(cluster));
            assertThat(replica.journal().firstWithin(replica.log(), bytes, newest(cluster)))
                    .isEqualTo(first);
        }
    }

    @Test
    void bytesOfTheJournalMakeACheckpointDueAsEntriesAndTimeDo() throws Exception {
        CheckpointPolicy.Trailing nothing = new CheckpointPolicy.Trailing(0, 0);
        CheckpointPolicy byBytes = new CheckpointPolicy(1L << 40, 30_000, 1L << 60, 0, nothing);
        try (Cluster cluster = new Cluster(directory, 1, byBytes, 4096)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 20);
            for (int i = 0; i < 100; i++) {
                cluster.turn();
            }
            assertThat(newest(cluster)).isZero();
            cluster.write(1, 0, 1000);
            cluster.run("a checkpoint by bytes", () -> newest(cluster) > 20);
        }
    }

    @Test
    void thePassingOfTimeAloneIsWorthACheckpointOnlyWhenItFillsTheLog() throws Exception {
        CheckpointPolicy byTime = new CheckpointPolicy(
                20, 1L << 40, TimeUnit.MILLISECONDS.toNanos(10), 0, new CheckpointPolicy.Trailing(0, 0));
        try (Cluster cluster = new Cluster(directory, 1, byTime, 4096)) {
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            long created = replica.applied();
            cluster.run("a checkpoint by time", () -> newest(cluster) == created);

            letTimePass(cluster, 25);
            cluster.run("a checkpoint by entries", () -> newest(cluster) >= created + 20);
            long byEntries = newest(cluster);
            letTimePass(cluster, 5);
            cluster.kill(1);
            Replica again = cluster.start(1);
            assertThat(again.applied()).isEqualTo(byEntries);

            cluster.write(1, 0, 1);
            letTimePass(cluster, 1);
            cluster.run("a checkpoint of the write", () -> newest(cluster) >= again.applied() - 1);
        }
    }

    @Test
    void theFirstWriteAfterAPauseWaitsForTheTurnOfItsGroup() throws Exception {
        long intervalNs = TimeUnit.SECONDS.toNanos(20);
        CheckpointPolicy byTime =
                new CheckpointPolicy(1L << 40, 1L << 40, intervalNs, 0, new CheckpointPolicy.Trailing(0, 0));
        try (Cluster cluster = new Cluster(directory, 1, byTime, 4096)) {
            long startedNs = cluster.nowNs();
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.run("a checkpoint", () -> replica.checkpoints().counters().taken() > 0);
            long turns = (cluster.nowNs() - startedNs) / intervalNs + 2;
            cluster.run("an idle period", () -> cluster.nowNs() - startedNs > turns * intervalNs + intervalNs / 10);

            cluster.write(1, 0, 1);
            cluster.write(1, 1, 2);

            cluster.run("a checkpoint of both", () -> newest(cluster) == replica.applied());
            cluster.stop(1);
            assertThat(replica.checkpoints().counters().taken()).isEqualTo(2);
        }
    }

    private static void letTimePass(Cluster cluster, int entries) throws Exception {
        for (int entry = 0; entry < entries; entry++) {
            cluster.leader().propose(new Requests().timeAdvance(1, 60_000));
            for (int ms = 0; ms < 2_000; ms++) {
                cluster.turn();
            }
        }
    }

    @Test
    void filesOfDroppedCollectionsGoWhenNoCheckpointNamesThemAndIdsAreNotUsedAgain() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(50, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 60);
            cluster.run("a checkpoint", () -> newest(cluster) > 50);
            cluster.drop(1);
            assertThat(stores(cluster)).contains("1", "2");
            cluster.write(2, 0, 60);
            cluster.run("another checkpoint", () -> newest(cluster) > 100);
            // The previous checkpoint may be retained for streaming, so deletion can take one more checkpoint.
            cluster.write(2, 60, 120);
            cluster.run("the files to be deleted", () -> !stores(cluster).contains("1"));
            cluster.kill(1);
            cluster.start(1);
            cluster.createCollection("c");
            assertThat(stores(cluster)).containsExactlyInAnyOrder("2", "3");
        }
    }

    @Test
    void entriesGoOnWhileADroppedStoreIsClosedAndTheCheckpointThatTakesItsFilesWaits() throws Exception {
        // Count here, because the node's counter is updated only after the checkpoint is published.
        AtomicInteger written = new AtomicInteger();
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(1, 0), Replica.SEGMENT_ROWS)) {
            Replica replica =
                    cluster.start(1, step -> written.addAndGet(step == CheckpointStep.MANIFEST_DURABLE ? 1 : 0));
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            cluster.run("a checkpoint", () -> replica.checkpoints().counters().lastIndex() == replica.applied());
            Runnable release = replica.holdUpWriters();
            int before = written.get();

            cluster.drop(1);
            cluster.createCollection("b");
            release.run();

            cluster.run("the files to be deleted", () -> !stores(cluster).contains("1"));
            cluster.stop(1);
            assertThat(written).hasValue(before + 1);
        }
    }

    @Test
    void aStoreThatHasLeftAsksForTheCheckpointThatTakesItsFiles() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(1_000_000, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            assertThat(stores(cluster)).containsExactly("1");

            cluster.drop(1);

            cluster.run("the files to be deleted", () -> stores(cluster).isEmpty());
        }
    }

    @Test
    void withoutACheckpointEverythingIsReplayed() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(1_000_000, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 90);
            long hash = cluster.at(1).hash();
            long applied = cluster.at(1).applied();
            cluster.kill(1);
            Replica after = cluster.start(1);
            assertThat(after.applied()).isZero();
            cluster.run("the replay", () -> after.applied() >= applied);
            assertThat(after.hash()).isEqualTo(hash);
        }
    }

    private static long newest(Cluster cluster) {
        Checkpoint newest = cluster.at(1).checkpoints().newest();
        return newest == null ? 0 : newest.index();
    }

    private static List<String> stores(Cluster cluster) {
        try (Stream<Path> all = Files.list(cluster.directory(1).resolve("collections"))) {
            return all.map(path -> path.getFileName().toString()).toList();
        } catch (java.io.IOException ex) {
            throw new java.io.UncheckedIOException(ex);
        }
    }
}
