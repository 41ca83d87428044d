package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.raft.journal.JournalCounter;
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
    void restartLoadsCheckpointAndReplaysOnlyLaterEntries() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(100, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 150);
            cluster.write(2, 0, 20);
            cluster.runUntil("a checkpoint", () -> checkpointIndex(cluster) >= 100);
            cluster.write(1, 100, 130);
            CheckpointReplica before = cluster.replica(1);
            long hash = before.hash();
            byte[] saved = before.machine().save();
            long applied = before.appliedIndex();
            long checkpoint = checkpointIndex(cluster);
            cluster.kill(1);

            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isEqualTo(checkpoint).isLessThan(applied);
            assertThat(restarted.log().firstIndex()).isGreaterThan(1);
            cluster.runUntil("the log tail to be replayed", () -> restarted.appliedIndex() >= applied);
            assertThat(restarted.hash()).isEqualTo(hash);
            assertThat(restarted.machine().save()).isEqualTo(saved);
        }
    }

    @Test
    void cleanShutdownLeavesNothingToReplay() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(1000, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 70);
            long applied = cluster.replica(1).appliedIndex();
            long hash = cluster.replica(1).hash();
            cluster.stop(1);
            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isEqualTo(applied);
            assertThat(restarted.hash()).isEqualTo(hash);
            cluster.write(1, 50, 90);
            assertThat(restarted.machine().stores().points()).isEqualTo(90);
        }
    }

    @Test
    void journalRecyclesSegmentsCoveredByCheckpoint() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(2000, 100), 1024)) {
            cluster.start(1);
            cluster.createCollection("a");
            long written = 0;
            for (int round = 0; round < 8; round++) {
                cluster.write(1, 0, 2500);
                written += 2500;
            }
            CheckpointReplica replica = cluster.replica(1);
            cluster.runUntil(
                    "a compaction",
                    () -> replica.log().firstIndex() > checkpointIndex(cluster) - 200
                            && checkpointIndex(cluster) > 15_000);
            for (int i = 0; i < 2000; i++) {
                cluster.step();
            }
            assertThat(replica.log().firstIndex()).isEqualTo(checkpointIndex(cluster) - 100 + 1);
            assertThat(replica.journal().counters().get(JournalCounter.RECYCLED_SEGMENTS))
                    .isPositive();
            assertThat(replica.journal().counters().get(JournalCounter.JOURNAL_BYTES))
                    .isLessThan(replica.journal().counters().get(JournalCounter.WRITTEN_BYTES));
            assertThat(written).isEqualTo(20_000);
        }
    }

    @Test
    void trailingLogIsBoundedByBytes() throws Exception {
        long bytes = 20_000;
        CheckpointPolicy policy =
                new CheckpointPolicy(2000, 1L << 40, 1L << 60, 0, new CheckpointPolicy.Trailing(1000, bytes));
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, policy, 4096)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 2500);
            CheckpointReplica replica = cluster.replica(1);
            cluster.runUntil(
                    "a compaction",
                    () -> checkpointIndex(cluster) > 0 && replica.log().firstIndex() > 1);
            long first = replica.log().firstIndex();
            assertThat(first)
                    .as("fewer than 1,000 entries before the checkpoint")
                    .isGreaterThan(checkpointIndex(cluster) - 1000 + 1)
                    .isLessThan(checkpointIndex(cluster));
            assertThat(replica.journal().firstWithin(replica.log(), bytes, checkpointIndex(cluster)))
                    .isEqualTo(first);
        }
    }

    @Test
    void journalGrowthTriggersCheckpoint() throws Exception {
        CheckpointPolicy.Trailing noTrailing = new CheckpointPolicy.Trailing(0, 0);
        CheckpointPolicy byBytes = new CheckpointPolicy(1L << 40, 30_000, 1L << 60, 0, noTrailing);
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, byBytes, 4096)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 20);
            for (int i = 0; i < 100; i++) {
                cluster.step();
            }
            assertThat(checkpointIndex(cluster)).isZero();
            cluster.write(1, 0, 1000);
            cluster.runUntil("a checkpoint by bytes", () -> checkpointIndex(cluster) > 20);
        }
    }

    @Test
    void timeAdvanceEntriesTriggerCheckpointOnlyAtLogLimit() throws Exception {
        CheckpointPolicy byTime = new CheckpointPolicy(
                20, 1L << 40, TimeUnit.MILLISECONDS.toNanos(10), 0, new CheckpointPolicy.Trailing(0, 0));
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, byTime, 4096)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            long created = replica.appliedIndex();
            cluster.runUntil("a checkpoint by time", () -> checkpointIndex(cluster) == created);

            advanceTime(cluster, 25);
            cluster.runUntil("a checkpoint by entries", () -> checkpointIndex(cluster) >= created + 20);
            long byEntries = checkpointIndex(cluster);
            advanceTime(cluster, 5);
            cluster.kill(1);
            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isEqualTo(byEntries);

            cluster.write(1, 0, 1);
            advanceTime(cluster, 1);
            cluster.runUntil(
                    "a checkpoint of the write", () -> checkpointIndex(cluster) >= restarted.appliedIndex() - 1);
        }
    }

    @Test
    void firstWriteAfterIdlePeriodDoesNotTriggerImmediateCheckpoint() throws Exception {
        long intervalNs = TimeUnit.SECONDS.toNanos(20);
        CheckpointPolicy byTime =
                new CheckpointPolicy(1L << 40, 1L << 40, intervalNs, 0, new CheckpointPolicy.Trailing(0, 0));
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, byTime, 4096)) {
            long startedNs = cluster.nowNs();
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().counters().get(CheckpointCounter.COMPLETED) > 0);
            long intervals = (cluster.nowNs() - startedNs) / intervalNs + 2;
            cluster.runUntil(
                    "an idle period", () -> cluster.nowNs() - startedNs > intervals * intervalNs + intervalNs / 10);

            cluster.write(1, 0, 1);
            cluster.write(1, 1, 2);

            cluster.runUntil("a checkpoint of both", () -> checkpointIndex(cluster) == replica.appliedIndex());
            cluster.stop(1);
            assertThat(replica.checkpoints().counters().get(CheckpointCounter.COMPLETED))
                    .isEqualTo(2);
        }
    }

    private static void advanceTime(CheckpointCluster cluster, int entries) throws Exception {
        for (int entry = 0; entry < entries; entry++) {
            cluster.leader().propose(new Requests().timeAdvance(1, 60_000));
            for (int ms = 0; ms < 2_000; ms++) {
                cluster.step();
            }
        }
    }

    @Test
    void droppedCollectionFilesAreDeletedAndIdIsNotReused() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(50, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 60);
            cluster.runUntil("a checkpoint", () -> checkpointIndex(cluster) > 50);
            cluster.drop(1);
            assertThat(stores(cluster)).contains("1", "2");
            cluster.write(2, 0, 60);
            cluster.runUntil("another checkpoint", () -> checkpointIndex(cluster) > 100);
            // The previous checkpoint may be retained for streaming, so deletion can take one more checkpoint.
            cluster.write(2, 60, 120);
            cluster.runUntil("the files to be deleted", () -> !stores(cluster).contains("1"));
            cluster.kill(1);
            cluster.start(1);
            cluster.createCollection("c");
            assertThat(stores(cluster)).containsExactlyInAnyOrder("2", "3");
        }
    }

    @Test
    void closingDroppedStoreDelaysCheckpointButNotApply() throws Exception {
        // Count here, because the node's counter is updated only after the checkpoint is published.
        AtomicInteger written = new AtomicInteger();
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(1, 0), CheckpointReplica.SEGMENT_ROWS)) {
            CheckpointReplica replica =
                    cluster.start(1, step -> written.addAndGet(step == CheckpointStep.MANIFEST_DURABLE ? 1 : 0));
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            cluster.runUntil(
                    "a checkpoint",
                    () -> replica.checkpoints().counters().get(CheckpointCounter.LAST_INDEX) == replica.appliedIndex());
            Runnable release = replica.blockWriters();
            int before = written.get();

            cluster.drop(1);
            cluster.createCollection("b");
            release.run();

            cluster.runUntil("the files to be deleted", () -> !stores(cluster).contains("1"));
            cluster.stop(1);
            assertThat(written).hasValue(before + 1);
        }
    }

    @Test
    void retiredStoreTriggersCheckpointThatDeletesItsFiles() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(1_000_000, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            assertThat(stores(cluster)).containsExactly("1");

            cluster.drop(1);

            cluster.runUntil("the files to be deleted", () -> stores(cluster).isEmpty());
        }
    }

    @Test
    void restartWithoutCheckpointReplaysFullLog() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(1_000_000, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 90);
            long hash = cluster.replica(1).hash();
            long applied = cluster.replica(1).appliedIndex();
            cluster.kill(1);
            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isZero();
            cluster.runUntil("the replay", () -> restarted.appliedIndex() >= applied);
            assertThat(restarted.hash()).isEqualTo(hash);
        }
    }

    private static long checkpointIndex(CheckpointCluster cluster) {
        Checkpoint newest = cluster.replica(1).checkpoints().newest();
        return newest == null ? 0 : newest.index();
    }

    private static List<String> stores(CheckpointCluster cluster) {
        try (Stream<Path> paths = Files.list(cluster.directory(1).resolve("collections"))) {
            return paths.map(path -> path.getFileName().toString()).toList();
        } catch (java.io.IOException ex) {
            throw new java.io.UncheckedIOException(ex);
        }
    }
}
