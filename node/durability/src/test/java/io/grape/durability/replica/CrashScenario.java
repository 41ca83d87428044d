package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.CheckpointVerifier;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.checkpoint.StoreSection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects a crash at every step and corrupts files. Either all applied writes survive, or startup fails with an error
 * that locates the corruption.
 */
class CrashScenario {
    @TempDir
    Path directory;

    /** Returns a listener that crashes at the given occurrence of a step. */
    private static CheckpointStep.Listener crashAt(CheckpointStep step, int occurrence) {
        AtomicInteger occurrences = new AtomicInteger();
        return reached -> {
            if (reached == step && occurrences.incrementAndGet() >= occurrence) {
                throw new SimulatedCrashException(step);
            }
        };
    }

    @ParameterizedTest(name = "crash at {0}")
    @MethodSource("io.grape.durability.replica.CrashTestSupport#checkpointSteps")
    @Tag("extended")
    void crashDuringCheckpointLosesNoWrites(CheckpointStep step) throws Exception {
        for (int occurrence = 1; occurrence <= 2; occurrence++) {
            try (CheckpointCluster cluster = new CheckpointCluster(
                    directory.resolve(Integer.toString(occurrence)),
                    1,
                    CheckpointCluster.checkpointEvery(60, 10),
                    CheckpointReplica.SEGMENT_ROWS)) {
                CheckpointReplica crashing = cluster.start(1, crashAt(step, occurrence));
                CrashTestSupport.runUntilCrash(step, () -> {
                    cluster.createCollection("a");
                    for (long written = 0; written < 40_000; written += 20) {
                        cluster.write(1, written % 300, written % 300 + 20);
                    }
                });
                long applied = crashing.appliedIndex();
                long stamp = cluster.latestStamp(crashing, 1);
                cluster.kill(1);
                CheckpointReplica restarted = cluster.start(1);
                assertThat(restarted.appliedIndex()).isLessThanOrEqualTo(applied);
                CrashTestSupport.assertRecovered(
                        cluster, restarted, applied, stamp, step + ", occurrence " + occurrence);
            }
        }
    }

    @ParameterizedTest(name = "crash at {0}")
    @MethodSource("io.grape.durability.replica.CrashTestSupport#installSteps")
    @Tag("extended")
    void crashDuringSnapshotInstallLosesNoWrites(CheckpointStep step) throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 20), 4096)) {
            int follower = CrashTestSupport.createLaggingFollower(cluster);
            cluster.start(follower, crashAt(step, 1));
            CrashTestSupport.runUntilCrash(step, cluster::awaitConvergence);
            cluster.kill(follower);
            cluster.start(follower);
            cluster.awaitConvergence();
        }
    }

    @Test
    void corruptOnlyManifestFailsStartup() throws Exception {
        Path manifest = createStoppedNode();
        byte[] intact = Files.readAllBytes(manifest);
        Random random = new Random(7);
        for (int round = 0; round < 40; round++) {
            byte[] corrupt = intact.clone();
            int position = round < 8 ? 8 * round : random.nextInt(corrupt.length);
            corrupt[position] ^= (byte) (1 << random.nextInt(8));
            Files.write(manifest, corrupt);
            try (CheckpointCluster cluster = new CheckpointCluster(
                    directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
                assertThatThrownBy(() -> cluster.start(1))
                        .as("bit flip in byte %d", position)
                        .isInstanceOfSatisfying(FaultException.class, fault -> {
                            assertThat(fault.code()).isIn(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED);
                            assertThat(fault).hasMessageContaining(".checkpoint");
                        });
            }
        }
        for (int length : new int[] {0, 7, 48, intact.length - 1}) {
            Files.write(manifest, java.util.Arrays.copyOf(intact, length));
            try (CheckpointCluster cluster = new CheckpointCluster(
                    directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
                assertThatThrownBy(() -> cluster.start(1))
                        .hasMessageContaining("expected")
                        .hasMessageContaining("found");
            }
        }
        Files.write(manifest, intact);
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            assertThat(cluster.start(1).machine().stores().points()).isEqualTo(200);
        }
    }

    @Test
    void verifierLocatesBitFlipInStore() throws Exception {
        Path manifest = createStoppedNode();
        CheckpointManifest decoded = CheckpointManifest.decode(Files.readAllBytes(manifest), manifest);
        Path collections = directory.resolve("n1").resolve("collections");
        StoreSection section = decoded.stores().get(0);
        new BlockChecksums().verify(section, collections, () -> true);
        for (String name : List.of("segment-0-0", "rows-0", "payload-0")) {
            Path file = collections.resolve("1").resolve(name);
            // A byte that is in use in each kind of file.
            flipBit(file, 64 + 16 + 8);
            assertThatThrownBy(() -> new BlockChecksums().verify(section, collections, () -> true))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining(name)
                    .hasMessageContaining("offset 0")
                    .hasMessageContaining("expected CRC32C")
                    .hasMessageContaining("found 0x");
            flipBit(file, 64 + 16 + 8);
        }
        CheckpointDirectory checkpointDirectory = new CheckpointDirectory(
                manifest.getParent(), collections, new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
        new CheckpointVerifier(decoded, checkpointDirectory).verifyAll(_ -> true);
    }

    @Test
    void missingOrTruncatedSegmentFailsStartupWithFileName() throws Exception {
        createStoppedNode();
        Path segment =
                directory.resolve("n1").resolve("collections").resolve("1").resolve("segment-0-1");
        byte[] intact = Files.readAllBytes(segment);
        Files.write(segment, java.util.Arrays.copyOf(intact, 100));
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContaining("segment-0-1")
                    .hasMessageContaining("100 bytes instead of " + intact.length);
            Files.delete(segment);
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContaining("segment-0-1")
                    .hasMessageContaining("missing");
            Files.write(segment, intact);
            assertThat(cluster.start(1).machine().stores().points()).isEqualTo(200);
        }
    }

    /** Creates a stopped node with 200 points and a compacted log, and returns the path of its manifest. */
    private Path createStoppedNode() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            CheckpointReplica replica = cluster.replica(1);
            cluster.runUntil("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.step();
            cluster.step();
            cluster.stop(1);
        }
        try (Stream<Path> paths = Files.list(directory.resolve("n1").resolve("checkpoints"))) {
            Path manifest = paths.sorted().findFirst().orElseThrow();
            Files.delete(Path.of(manifest + ".copy"));
            return manifest;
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
}
