package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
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
    private static CheckpointStep.Listener dieAt(CheckpointStep step, int time) {
        AtomicInteger seen = new AtomicInteger();
        return reached -> {
            if (reached == step && seen.incrementAndGet() >= time) {
                throw new Died(step);
            }
        };
    }

    @ParameterizedTest(name = "crash at {0}")
    @MethodSource("io.grape.store.checkpoint.StepTrials#ofACheckpoint")
    void nothingIsLostByADeathWhileACheckpointIsTaken(CheckpointStep step) throws Exception {
        for (int time = 1; time <= 2; time++) {
            try (Cluster cluster = new Cluster(
                    directory.resolve(Integer.toString(time)), 1, Cluster.every(60, 10), Replica.SEGMENT_ROWS)) {
                Replica dying = cluster.start(1, dieAt(step, time));
                StepTrials.untilItDies(step, () -> {
                    cluster.createCollection("a");
                    for (long written = 0; written < 40_000; written += 20) {
                        cluster.write(1, written % 300, written % 300 + 20);
                    }
                });
                long applied = dying.applied();
                long mark = cluster.newestMark(dying, 1);
                cluster.kill(1);
                Replica after = cluster.start(1);
                assertThat(after.applied()).isLessThanOrEqualTo(applied);
                StepTrials.assertHoldsAll(cluster, after, applied, mark, step + ", occurrence " + time);
            }
        }
    }

    @ParameterizedTest(name = "crash at {0}")
    @MethodSource("io.grape.store.checkpoint.StepTrials#ofAnInstall")
    void nothingIsLostByADeathWhileASnapshotIsInstalled(CheckpointStep step) throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 20), 4096)) {
            int follower = StepTrials.stoppedFollowerBehindTheLog(cluster);
            cluster.start(follower, dieAt(step, 1));
            StepTrials.untilItDies(step, cluster::awaitSameState);
            cluster.kill(follower);
            cluster.start(follower);
            cluster.awaitSameState();
        }
    }

    @Test
    void aFlippedBitInTheOnlyManifestIsRefusedWithItsPlaceOrChangesNothing() throws Exception {
        Path manifest = cleanNode();
        byte[] intact = Files.readAllBytes(manifest);
        Random random = new Random(7);
        for (int round = 0; round < 40; round++) {
            byte[] damaged = intact.clone();
            int at = round < 8 ? 8 * round : random.nextInt(damaged.length);
            damaged[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(manifest, damaged);
            try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
                assertThatThrownBy(() -> cluster.start(1))
                        .as("bit flip in byte %d", at)
                        .isInstanceOfSatisfying(FaultException.class, fault -> {
                            assertThat(fault.code()).isIn(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED);
                            assertThat(fault).hasMessageContaining(".checkpoint");
                        });
            }
        }
        for (int length : new int[] {0, 7, 48, intact.length - 1}) {
            Files.write(manifest, java.util.Arrays.copyOf(intact, length));
            try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
                assertThatThrownBy(() -> cluster.start(1))
                        .hasMessageContaining("expected")
                        .hasMessageContaining("found");
            }
        }
        Files.write(manifest, intact);
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            assertThat(cluster.start(1).machine().catalog().points()).isEqualTo(200);
        }
    }

    @Test
    void aFlippedBitInAStoreIsFoundByTheVerifierWithItsPlace() throws Exception {
        Path manifest = cleanNode();
        CheckpointManifest read = CheckpointManifest.decode(Files.readAllBytes(manifest), manifest);
        Path collections = directory.resolve("n1").resolve("collections");
        StoreSection section = read.stores().get(0);
        new BlockChecksums().verify(section, collections, () -> true);
        for (String name : List.of("segment-0", "payload-0")) {
            Path file = collections.resolve("1").resolve(name);
            // The id of the second row, or the second payload.
            flip(file, 64 + 16 + 8);
            assertThatThrownBy(() -> new BlockChecksums().verify(section, collections, () -> true))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining(name)
                    .hasMessageContaining("offset 0")
                    .hasMessageContaining("expected CRC32C")
                    .hasMessageContaining("found 0x");
            flip(file, 64 + 16 + 8);
        }
        CheckpointDirectory place = new CheckpointDirectory(
                manifest.getParent(), collections, new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
        new CheckpointVerifier(read, place).verifySlowly(() -> false);
    }

    @Test
    void aMissingOrTruncatedStoreIsRefusedWithItsName() throws Exception {
        cleanNode();
        Path segment =
                directory.resolve("n1").resolve("collections").resolve("1").resolve("segment-1");
        byte[] intact = Files.readAllBytes(segment);
        Files.write(segment, java.util.Arrays.copyOf(intact, 100));
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContaining("segment-1")
                    .hasMessageContaining("100 bytes instead of " + intact.length);
            Files.delete(segment);
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContaining("segment-1")
                    .hasMessageContaining("missing");
            Files.write(segment, intact);
            assertThat(cluster.start(1).machine().catalog().points()).isEqualTo(200);
        }
    }

    /** Creates a stopped node with 200 points and a compacted log, and returns the path of its manifest. */
    private Path cleanNode() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            Replica replica = cluster.at(1);
            cluster.run("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.turn();
            cluster.turn();
            cluster.stop(1);
        }
        try (Stream<Path> all = Files.list(directory.resolve("n1").resolve("checkpoints"))) {
            return all.findFirst().orElseThrow();
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 4)).flip();
            channel.write(one, at);
        }
    }
}
