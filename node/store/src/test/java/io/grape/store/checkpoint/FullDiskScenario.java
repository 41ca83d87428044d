package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.request.Requests;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disk at each write of a checkpoint or snapshot installation. Existing state must survive, and work must
 * resume once space is available.
 */
class FullDiskScenario {
    @TempDir
    Path directory;

    @Test
    void aCheckpointThatFailedIsTriedAgainAlthoughOnlyTimePasses() throws Exception {
        FullDisk files = new FullDisk(Long.MAX_VALUE);
        CheckpointPolicy byTime = new CheckpointPolicy(
                1L << 40, 1L << 40, TimeUnit.SECONDS.toNanos(10), 0, new CheckpointPolicy.Trailing(0, 0));
        try (Cluster cluster = new Cluster(directory, 1, byTime, Replica.SEGMENT_ROWS)) {
            cluster.files(files);
            Replica replica = cluster.start(1);
            files.room(0);
            cluster.createCollection("a");
            cluster.run("a failure", () -> replica.checkpoints().counters().failed() > 0);
            files.room(Long.MAX_VALUE);

            replica.propose(new Requests().timeAdvance(1, 60_000));

            cluster.run("a checkpoint", () -> replica.checkpoints().counters().taken() > 0);
        }
    }

    @Test
    void aDiskWithoutRoomForAManifestCostsThatCheckpointOnly() throws Exception {
        FullDisk files = new FullDisk(Long.MAX_VALUE);
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            cluster.files(files);
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 100);
            cluster.run("a checkpoint", () -> replica.checkpoints().counters().taken() > 0);
            files.room(0);
            long before = replica.checkpoints().counters().lastIndex();
            cluster.write(1, 0, 100);
            cluster.run("a failure", () -> replica.checkpoints().counters().failed() > 0);
            assertThat(replica.checkpoints().counters().lastIndex()).isEqualTo(before);
            files.room(Long.MAX_VALUE);
            cluster.write(1, 100, 200);
            cluster.run("the next checkpoint", () -> replica.checkpoints().counters().lastIndex() > before);
            long hash = replica.hash();
            long applied = replica.applied();
            cluster.kill(1);
            Replica after = cluster.start(1);
            cluster.run("the replay", () -> after.applied() >= applied);
            assertThat(after.hash()).isEqualTo(hash);
        }
    }

    @Test
    void aFollowerWithoutRoomAtAnyWriteOfAnInstallGetsTheSnapshotWhenThereIsRoom() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(200, 20), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            int follower = cluster.leader().nodeId() % 3 + 1;
            boolean everyWriteHadItsTurn = false;
            for (long room = 0; !everyWriteHadItsTurn && room < 40; room++) {
                cluster.kill(follower);
                cluster.files(new PlatformCheckpointFiles());
                Replica leader = cluster.leader();
                long before = leader.log().lastIndex();
                cluster.write(1, 600 * room, 600 * room + 600);
                cluster.run("a compaction", () -> leader.log().firstIndex() > before + 1);
                FullDisk disk = new FullDisk(room);
                cluster.files(disk);
                Replica late = cluster.start(follower);
                CheckpointCounters counters = late.checkpoints().counters();
                cluster.run("the installation to fail or complete", () -> counters.failed() > 0 || counters.installed() > 0);
                everyWriteHadItsTurn = counters.failed() == 0;
                if (!everyWriteHadItsTurn) {
                    assertThat(disk.refused()).isPositive();
                    assertThat(late.failure()).isNull();
                }
                disk.room(Long.MAX_VALUE);
                cluster.awaitSameState();
                assertThat(counters.installed()).as("disk full after %d writes", room).isEqualTo(1);
            }
            assertThat(everyWriteHadItsTurn).isTrue();
        }
    }
}
