package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a backup or restore is either complete or rejected after a crash, power loss, full disk or corruption.
 */
class CopyCrashScenario {
    @TempDir
    Path directory;

    private Path data;

    /** Creates a data directory with two groups that have identical contents. */
    @BeforeEach
    void makeData() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.createCollection("b");
            cluster.write(1, 0, 150);
            cluster.write(2, 0, 70);
            cluster.stop(1);
        }
        data = directory.resolve("data");
        for (String part : List.of("checkpoints", "collections")) {
            Path from = directory.resolve("n1").resolve(part);
            ForgetfulDisk.copy(from, data.resolve(part).resolve("0"));
            ForgetfulDisk.copy(from, data.resolve(part).resolve("1"));
        }
        Path manifest = onlyFile(data.resolve("checkpoints").resolve("1"));
        CheckpointManifest first = CheckpointManifest.decode(Files.readAllBytes(manifest), manifest);
        CheckpointManifest second = new CheckpointManifest(
                1, first.index(), first.term(), first.membership(), first.state(), first.stores());
        Files.write(manifest, second.encode());
    }

    private static Path onlyFile(Path in) throws IOException {
        try (Stream<Path> all = Files.list(in)) {
            return all.findFirst().orElseThrow();
        }
    }

    private static CheckpointStep.Listener dieAt(CheckpointStep step, int time) {
        AtomicInteger seen = new AtomicInteger();
        return now -> {
            if (now == step && seen.incrementAndGet() == time) {
                throw new Died(step);
            }
        };
    }

    @ParameterizedTest(name = "crash at {0}")
    @EnumSource(
            names = {
                "COPY_STARTED",
                "COPIED_BLOCK",
                "COPIED_STORE",
                "MANIFEST_WRITTEN",
                "MANIFEST_SYNCED",
                "MANIFEST_RENAMED",
                "MANIFEST_DURABLE",
                "COPIED"
            })
    void aCopyThatDiesIsNoneOrWhole(CheckpointStep step) throws Exception {
        List<CheckpointCopy.Summary> whole = CheckpointCopy.verify(data);
        boolean died = true;
        for (int time = 1; died; time++) {
            Path to = directory.resolve("copy-" + time);
            ForgetfulDisk disk = new ForgetfulDisk(to);
            died = false;
            try {
                CheckpointCopy.copy(data, to, null, Replica.NO_SHARD_TABLE, disk, dieAt(step, time));
            } catch (Died expected) {
                died = true;
            }
            for (int seed = 0; seed < 2; seed++) {
                Path left = directory.resolve("left-" + time + "-" + seed);
                disk.powerCut(new Random(seed), left, "");
                assertNoneOrWhole(left, whole, step == CheckpointStep.COPIED || !died);
            }
            assertNoneOrWhole(to, whole, step == CheckpointStep.COPIED || !died);
        }
    }

    private static void assertNoneOrWhole(Path copy, List<CheckpointCopy.Summary> whole, boolean ended) {
        try {
            assertThat(CheckpointCopy.verify(copy)).isEqualTo(whole);
        } catch (GrapeException ex) {
            assertThat(ended).as(ex.getMessage()).isFalse();
            assertThat(ex.code()).isIn(ErrorCode.DATA_CORRUPT, ErrorCode.INVALID_CONFIGURATION);
            assertThat(ex).hasMessageContaining(copy.toString());
        }
    }

    @Test
    void aCopyWithoutRoomAtAnyWriteIsRefusedAndWorksWhenThereIsRoom() throws IOException {
        List<CheckpointCopy.Summary> whole = CheckpointCopy.verify(data);
        boolean failed = true;
        for (int room = 0; failed; room++) {
            Path to = directory.resolve("copy-" + room);
            FullDisk disk = new FullDisk(room);
            try {
                CheckpointCopy.copy(data, to, null, Replica.NO_SHARD_TABLE, disk, CheckpointStep.Listener.NONE);
                failed = false;
            } catch (FaultException ex) {
                assertThat(ex.code()).isEqualTo(ErrorCode.STORAGE_FULL);
                assertThat(ex).hasMessageContaining(to.toString());
                assertThatThrownBy(() -> CheckpointCopy.verify(to)).isInstanceOf(GrapeException.class);
                disk.room(Long.MAX_VALUE);
                disk.delete(to);
                CheckpointCopy.copy(data, to, null, Replica.NO_SHARD_TABLE, disk, CheckpointStep.Listener.NONE);
            }
            assertThat(CheckpointCopy.verify(to)).isEqualTo(whole);
            disk.delete(to);
        }
    }

    @Test
    void aFlippedBitAnywhereInABackupIsFoundOrWasOfNoUse() throws IOException {
        Path backup = directory.resolve("backup");
        List<CheckpointCopy.Summary> whole = CheckpointCopy.copy(data, backup, null, Replica.NO_SHARD_TABLE);
        List<Path> files;
        try (Stream<Path> all = Files.walk(backup)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        assertThat(files).hasSizeGreaterThan(8);
        Random random = new Random(5);
        for (Path file : files) {
            long length = Files.size(file);
            for (int flip = 0; flip < 6; flip++) {
                long at = flip == 0 ? 0 : random.nextLong(length);
                flip(file, at);
                try {
                    // Bytes after the last row or payload are not part of the backup.
                    assertThat(CheckpointCopy.verify(backup)).isEqualTo(whole);
                    assertThat(file.getFileName().toString()).as("byte %d", at).matches("(segment|payload)-.*");
                } catch (GrapeException ex) {
                    assertThat(ex.code()).isIn(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED);
                    assertThat(ex).hasMessageContaining(file.getFileName().toString());
                }
                flip(file, at);
            }
        }
        assertThat(CheckpointCopy.verify(backup)).isEqualTo(whole);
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
