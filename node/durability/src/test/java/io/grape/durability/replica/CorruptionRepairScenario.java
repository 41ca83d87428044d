package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.platform.Counters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts manifests and store files. A cluster member repairs itself from its peers; a single node replays its log
 * or fails to start.
 */
class CorruptionRepairScenario {
    @TempDir
    Path directory;

    /** The kinds of corruption to inject. */
    private enum Corruption {
        MANIFEST_BIT {
            @Override
            void inject(Path node) throws IOException {
                Path manifest = manifestWithoutCopy(node);
                flipBit(manifest, Files.size(manifest) / 2);
            }
        },
        MANIFEST_TRUNCATED {
            @Override
            void inject(Path node) throws IOException {
                Path manifest = manifestWithoutCopy(node);
                Files.write(manifest, new byte[7]);
            }
        },
        MANIFEST_UNREADABLE {
            @Override
            void inject(Path node) throws IOException {
                Path manifest = manifestWithoutCopy(node);
                Files.delete(manifest);
                // Address 0 is never mapped, so reading it fails with EIO like a bad disk block.
                Files.createSymbolicLink(manifest, Path.of("/proc/self/mem"));
            }
        },
        MANIFEST_MISSING {
            @Override
            void inject(Path node) throws IOException {
                Files.delete(manifestWithoutCopy(node));
            }
        },
        SEGMENT_HEADER {
            @Override
            void inject(Path node) throws IOException {
                flipBit(newest(node.resolve("collections"), "segment-0-0"), 3);
            }
        },
        SEGMENT_TRUNCATED {
            @Override
            void inject(Path node) throws IOException {
                Files.write(newest(node.resolve("collections"), "segment-0-0"), new byte[100]);
            }
        },
        SEGMENT_MISSING {
            @Override
            void inject(Path node) throws IOException {
                Files.delete(newest(node.resolve("collections"), "segment-0-0"));
            }
        },
        PAYLOAD_HEADER {
            @Override
            void inject(Path node) throws IOException {
                flipBit(newest(node.resolve("collections"), "payload-0"), 30);
            }
        },
        PAYLOAD_MISSING {
            @Override
            void inject(Path node) throws IOException {
                Files.delete(newest(node.resolve("collections"), "payload-0"));
            }
        };

        abstract void inject(Path node) throws IOException;
    }

    private static Path manifestWithoutCopy(Path node) throws IOException {
        Path manifest = newest(node.resolve("checkpoints"), ".checkpoint");
        Files.deleteIfExists(Path.of(manifest + ".copy"));
        return manifest;
    }

    private static Path newest(Path root, String suffix) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(path -> path.toString().endsWith(suffix))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static void flipBit(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocate(1);
            channel.read(buffer, position);
            buffer.put(0, (byte) (buffer.get(0) ^ 4)).flip();
            channel.write(buffer, position);
        }
    }

    /** Starts three members, waits for log compaction and returns a follower's id. */
    private static int compactedFollower(CheckpointCluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        cluster.write(1, 0, 1200);
        for (int id = 1; id <= 3; id++) {
            CheckpointReplica replica = cluster.replica(id);
            cluster.runUntil("a compaction", () -> replica.log().firstIndex() > 300);
        }
        cluster.awaitConvergence();
        return cluster.leader().nodeId() % 3 + 1;
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Corruption.class)
    @Tag("extended")
    void memberRepairsCorruptionFromPeersAtStartup(Corruption corruption) throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int corruptNode = compactedFollower(cluster);
            long lastIndex = cluster.replica(corruptNode).log().lastIndex();
            cluster.kill(corruptNode);
            corruption.inject(cluster.directory(corruptNode));
            CheckpointReplica restarted = cluster.start(corruptNode);
            assertThat(restarted.appliedIndex()).isZero();
            assertThat(restarted.log().isUnderRepair()).isTrue();
            assertThat(restarted.log().repairThrough()).isGreaterThanOrEqualTo(lastIndex);
            cluster.awaitConvergence();
            assertThat(restarted.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
            cluster.write(1, 0, 20);
            cluster.awaitConvergence();
            assertThat(restarted.log().isUnderRepair()).isFalse();

            // With the third node down, commits require the repaired replica.
            int third = 6 - corruptNode - cluster.leader().nodeId();
            cluster.kill(third);
            cluster.write(1, 20, 40);
            cluster.awaitConvergence();
            cluster.kill(corruptNode);
            assertThat(cluster.start(corruptNode).appliedIndex()).isPositive();
            cluster.awaitConvergence();
        }
    }

    @Test
    void repairConvergesAfterCrashAtAnyFileOperation() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int corruptNode = compactedFollower(cluster);
            cluster.kill(corruptNode);
            Corruption.PAYLOAD_HEADER.inject(cluster.directory(corruptNode));
            Path saved = directory.resolve("saved");
            PowerLossDisk.copy(cluster.directory(corruptNode), saved);
            boolean crashed = true;
            int crashes = 0;
            for (int operations = 0; crashed; operations++) {
                cluster.kill(corruptNode);
                new PlatformCheckpointFiles().delete(cluster.directory(corruptNode));
                PowerLossDisk.copy(saved, cluster.directory(corruptNode));
                cluster.files(new CrashingFiles(operations));
                crashed = false;
                try {
                    cluster.start(corruptNode);
                    cluster.awaitConvergence();
                } catch (SimulatedCrashException expected) {
                    crashed = true;
                    crashes++;
                    cluster.kill(corruptNode);
                    cluster.files(new PlatformCheckpointFiles());
                    cluster.start(corruptNode);
                    cluster.awaitConvergence();
                }
            }
            assertThat(crashes).isGreaterThan(4);
        }
    }

    @Test
    void memberUnderRepairDoesNotVote() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int corruptNode = compactedFollower(cluster);
            int leader = cluster.leader().nodeId();
            int laggingNode = 6 - corruptNode - leader;
            cluster.kill(laggingNode);
            // Only the leader and the node about to be corrupted hold these entries.
            cluster.write(1, 0, 30);
            cluster.awaitConvergence();
            cluster.kill(leader);
            cluster.kill(corruptNode);
            Corruption.MANIFEST_TRUNCATED.inject(cluster.directory(corruptNode));
            cluster.start(laggingNode);
            CheckpointReplica restarted = cluster.start(corruptNode);
            for (int step = 0; step < 5_000; step++) {
                cluster.step();
            }
            assertThat(cluster.hasLeader()).isFalse();
            assertThat(restarted.log().isUnderRepair()).isTrue();
            cluster.start(leader);
            cluster.awaitConvergence();
            assertThat(restarted.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
        }
    }

    @ParameterizedTest(name = "(background verification: {0})")
    @ValueSource(booleans = {true, false})
    void corruptBlockQuarantinesReplicaAndRepairReusesIntactBlocks(boolean verifyInBackground) throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 16_384)) {
            int corruptNode = compactedFollower(cluster);
            cluster.kill(corruptNode);
            // Corrupt a row id, from which the id map is rebuilt.
            flipBit(newest(cluster.directory(corruptNode).resolve("collections"), "rows-0"), 64 + 48);
            CheckpointReplica failing = cluster.start(corruptNode);
            assertThat(failing.appliedIndex())
                    .as("the corruption is not detected yet")
                    .isPositive();
            assertFailure(cluster, "rows-0", () -> {
                if (verifyInBackground) {
                    failing.checkpoints().verifyInBackground();
                } else {
                    cluster.write(1, 0, 10);
                }
            });
            cluster.kill(corruptNode);
            CheckpointReplica restarted = cluster.start(corruptNode);
            assertThat(restarted.log().isUnderRepair()).isTrue();
            cluster.awaitConvergence();
            Counters<CheckpointCounter> counters = restarted.checkpoints().counters();
            assertThat(counters.get(CheckpointCounter.INSTALLED)).isEqualTo(1);
            assertThat(counters.get(CheckpointCounter.SKIPPED_BYTES)).isPositive();
        }
    }

    @Test
    void nextCheckpointDoesNotMaskCorruption() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int corruptNode = compactedFollower(cluster);
            cluster.kill(corruptNode);
            // Corrupt a payload, which normal operation does not read.
            flipBit(newest(cluster.directory(corruptNode).resolve("collections"), "payload-0"), 64 + 2);
            CheckpointReplica failing = cluster.start(corruptNode);
            // If the replayed log is long enough, the policy starts the checkpoint before it is requested.
            assertFailure(cluster, "payload-0", () -> {
                cluster.write(1, 0, 10);
                cluster.runUntil("the entries", () -> failing.appliedIndex() > failing.recoveredIndex());
                failing.checkpoints().request();
            });

            assertThat(failing.checkpoints().counters().get(CheckpointCounter.COMPLETED))
                    .isZero();
            cluster.kill(corruptNode);
            cluster.start(corruptNode);
            cluster.awaitConvergence();
        }
    }

    @Test
    void leaderThatDetectsCorruptionWhileStreamingIsQuarantinedAndRepaired() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int laggingNode = compactedFollower(cluster);
            cluster.kill(laggingNode);
            CheckpointReplica leader = cluster.leader();
            long before = leader.log().lastIndex();
            cluster.write(1, 1200, 2000);
            // Checkpoint everything first. A later checkpoint would recompute the modified block's checksum and mask
            // the corruption.
            leader.checkpoints().request();
            cluster.runUntil(
                    "a checkpoint and a compaction",
                    () -> leader.checkpoints().counters().get(CheckpointCounter.LAST_INDEX) == leader.appliedIndex()
                            && leader.log().firstIndex() > before + 1);
            flipBit(newest(cluster.directory(leader.nodeId()).resolve("collections"), "rows-0"), 64 + 48);
            cluster.start(laggingNode);
            assertFailure(cluster, "rows-0", () -> {});
            cluster.kill(leader.nodeId());
            cluster.runUntil("another leader", cluster::hasLeader);
            cluster.start(leader.nodeId());
            cluster.awaitConvergence();
        }
    }

    /** Asserts that a replica is quarantined with an error that locates the corruption, whichever thread detects it. */
    private static void assertFailure(CheckpointCluster cluster, String file, ThrowingCallable trigger) {
        assertThatThrownBy(() -> {
                    trigger.call();
                    cluster.runUntil("corruption to be detected", () -> false);
                })
                .isInstanceOfSatisfying(
                        FaultException.class,
                        fault -> assertThat(fault)
                                .extracting(FaultException::code, FaultException::severity)
                                .containsExactly(ErrorCode.DATA_CORRUPT, FaultException.Severity.FAIL_GROUP))
                .hasMessageContainingAll(file, "offset", "expected", "found");
    }

    /** Creates a stopped single node with a compacted log. */
    private void createSingleNode() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.runUntil("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.step();
            cluster.step();
            cluster.stop(1);
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Corruption.class)
    void singleNodeFailsWithActionableErrorAndLeavesFilesUnchanged(Corruption corruption) throws Exception {
        createSingleNode();
        Path node = directory.resolve("n1");
        corruption.inject(node);
        Map<Path, Integer> before = contents(node);
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            assertThatThrownBy(() -> cluster.start(1))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                    .hasMessageContaining(node.toString())
                    .hasMessageContaining("no peers")
                    .hasMessageContaining("restore a backup");
        }
        assertThat(contents(node)).containsExactlyEntriesOf(before);
    }

    @Test
    void singleNodeDoesNotRestartAfterDetectingCorruption() throws Exception {
        createSingleNode();
        flipBit(newest(directory.resolve("n1").resolve("collections"), "rows-0"), 64 + 48);
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            CheckpointReplica failing = cluster.start(1);
            failing.checkpoints().verifyInBackground();
            assertFailure(cluster, "rows-0", () -> {});
            cluster.kill(1);
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContainingAll(
                            "rows-0", "offset 0", "expected CRC32C", "recorded in", "restore a backup");
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Corruption.class)
    void singleNodeRecoversFromFullLog(Corruption corruption) throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 1_000_000), CheckpointReplica.SEGMENT_ROWS)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().counters().get(CheckpointCounter.COMPLETED) > 0);
            long applied = replica.appliedIndex();
            long hash = replica.hash();
            cluster.kill(1);
            corruption.inject(cluster.directory(1));
            CheckpointReplica restarted = cluster.start(1);
            assertThat(restarted.appliedIndex()).isZero();
            cluster.runUntil("the replay", () -> restarted.appliedIndex() >= applied);
            assertThat(restarted.hash()).isEqualTo(hash);
        }
    }

    @Test
    void bitFlipInAnyStoreFileIsHarmlessOrRepaired() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            int corruptNode = compactedFollower(cluster);
            Random random = new Random(3);
            for (int round = 0; round < 12; round++) {
                cluster.kill(corruptNode);
                List<Path> files =
                        List.copyOf(contents(cluster.directory(corruptNode).resolve("collections"))
                                .keySet());
                Path file = files.get(random.nextInt(files.size()));
                if (Files.size(file) > 0) {
                    flipBit(file, random.nextLong(Files.size(file)));
                }
                CheckpointReplica restarted = cluster.start(corruptNode);
                try {
                    cluster.write(1, 2000 + 10 * round, 2010 + 10 * round);
                    cluster.awaitConvergence();
                    // Taking a checkpoint first verifies the recovered one.
                    restarted.checkpoints().request();
                    cluster.runUntil(
                            "a checkpoint",
                            () -> restarted.checkpoints().counters().get(CheckpointCounter.COMPLETED) > 0);
                } catch (FaultException ex) {
                    assertThat(ex.code()).isEqualTo(ErrorCode.DATA_CORRUPT);
                    cluster.kill(corruptNode);
                    cluster.start(corruptNode);
                    cluster.awaitConvergence();
                }
            }
        }
    }

    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .filter(file -> !file.toString().contains("journal"))
                    .toList()) {
                contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
