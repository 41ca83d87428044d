package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.snapshot.LogRetention;
import io.grape.store.capacity.DiskSpaceMonitor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower misses some writes to a group that otherwise keeps five entries before its checkpoint. */
class LogRetentionTest {
    private static final int POINTS = 3000;
    private static final int TRAILING = 5;
    private static final int MISSED = 40;
    private static final int PERMITS = 10_000;
    private static final long RESERVED_BYTES = 1 << 20;

    private long freeBytes = Long.MAX_VALUE;
    private final DiskSpaceMonitor disk =
            new DiskSpaceMonitor(() -> freeBytes, () -> Long.MAX_VALUE, RESERVED_BYTES, () -> 0);
    private final Semaphore permits = new Semaphore(PERMITS);
    private CheckpointCluster cluster;
    private int leader;
    private int follower;
    private int absent;

    @BeforeEach
    void missWrites(@TempDir Path directory) throws Exception {
        cluster = new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(1L << 40, TRAILING), 4096);
        cluster.retention(new LogRetention.Budget(permits, disk));
        cluster.startAll();
        cluster.createCollection("a");
        cluster.write(1, 0, POINTS);
        cluster.awaitConvergence();
        leader = cluster.leader().nodeId();
        follower = leader % 3 + 1;
        absent = follower % 3 + 1;
        writeAndCheckpoint(1);
        assertNothingExtraIsKept();
        cluster.kill(absent);
        writeAndCheckpoint(MISSED);
        assertThat(List.of(kept(leader), kept(follower))).containsOnly((long) MISSED);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shortAbsenceNeedsNoSnapshotAndTheLogShrinksAfterIt() throws Exception {
        assertThat(snapshotsToRejoin()).isZero();
        assertNothingExtraIsKept();
    }

    @Test
    void newLeaderHasTheEntriesToo() throws Exception {
        assertThat(cluster.leader().group().transferLeadership(follower, cluster.nowNs()))
                .isTrue();
        cluster.runUntil("the transfer", () -> cluster.replica(leader).group().leaderNodeId() == follower);
        writeAndCheckpoint(10);
        assertThat(snapshotsToRejoin()).isZero();
    }

    @Test
    void entriesSurviveARestartOfTheOtherReplicas() throws Exception {
        List.of(leader, follower).forEach(cluster::kill);
        List.of(leader, follower).forEach(cluster::start);
        writeAndCheckpoint(10);
        assertThat(snapshotsToRejoin()).isZero();
    }

    @Test
    void nothingIsKeptOnceTheEntriesExceedFivePercentOfTheStores() throws Exception {
        writeAndCheckpoint(POINTS / 15);
        assertNothingExtraIsKept();
        writeAndCheckpoint(MISSED);
        assertNothingExtraIsKept();
        assertThat(snapshotsToRejoin()).isOne();
    }

    @Test
    void entriesAreDiscardedWhileTheDiskStillAcceptsWrites() throws Exception {
        freeBytes = 2 * RESERVED_BYTES;
        disk.refresh();
        assertThat(disk.fits(RESERVED_BYTES)).isTrue();
        assertNothingExtraIsKept();
    }

    @Test
    void numberOfEntriesIsBounded() throws Exception {
        int takenByOtherGroups = permits.drainPermits();
        writeAndCheckpoint(MISSED);
        permits.release(takenByOtherGroups);
        assertNothingExtraIsKept();
    }

    private void writeAndCheckpoint(int points) throws Exception {
        cluster.write(1, 0, points);
        cluster.awaitConvergence();
        for (int nodeId : List.of(leader, follower)) {
            CheckpointReplica replica = cluster.replica(nodeId);
            replica.checkpoints().request();
            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().snapshots().index() == replica.appliedIndex());
        }
    }

    private long kept(int nodeId) {
        CheckpointReplica replica = cluster.replica(nodeId);
        return replica.checkpoints().snapshots().index() + 1 - replica.log().firstIndex();
    }

    private void assertNothingExtraIsKept() throws Exception {
        // The follower learns the progress of the others from the next append.
        cluster.write(1, 0, 1);
        cluster.runUntil("compaction", () -> kept(leader) == TRAILING && kept(follower) == TRAILING);
        assertThat(permits.availablePermits()).isEqualTo(PERMITS);
    }

    private long snapshotsToRejoin() throws Exception {
        CheckpointReplica returned = cluster.start(absent);
        cluster.awaitConvergence();
        return returned.checkpoints().counters().get(CheckpointCounter.INSTALLED);
    }
}
