package io.grape.vectors.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that read errors are reported as corruption with an offset, and that other I/O failures are not. */
class DiskReadsTest {
    /** Address 0 is never mapped, so reading this file at offset 0 fails with EIO, like a bad block. */
    private static final Path BAD_BLOCK = Path.of("/proc/self/mem");

    @TempDir
    Path directory;

    private static void assertFails(Reason reason, String text, ThrowingCallable read) {
        assertThatThrownBy(read)
                .isInstanceOfSatisfying(
                        VectorsException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason))
                .hasMessageContaining(text);
    }

    @Test
    void readsFilesOfAnyLength() throws IOException {
        for (int length : new int[] {0, 1, 4096, 100_000}) {
            byte[] bytes = new byte[length];
            new Random(length).nextBytes(bytes);
            Path file = Files.write(directory.resolve("file"), bytes);
            assertThat(DiskReads.readAllBytes(file)).isEqualTo(bytes);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void badBlockIsReportedAsCorruptionWithOffset() throws IOException {
        String expectedMessage = BAD_BLOCK + " cannot be read at offset 0";
        assertFails(Reason.CORRUPT_FILE, expectedMessage, () -> DiskReads.readAllBytes(BAD_BLOCK));
        try (FileChannel channel = FileChannel.open(BAD_BLOCK, StandardOpenOption.READ)) {
            ByteBuffer target = ByteBuffer.allocateDirect(4096);
            assertFails(Reason.CORRUPT_FILE, expectedMessage, () -> DiskReads.readFully(channel, BAD_BLOCK, 0, target));
            assertFails(
                    Reason.CORRUPT_FILE,
                    expectedMessage,
                    () -> DiskReads.requireReadable(channel, BAD_BLOCK, 0, 1 << 20, target.clear()));
        }
    }

    @Test
    void truncationIsReportedAsCorruptionWithOffset() throws IOException {
        Path file = Files.write(directory.resolve("file"), new byte[10_000]);
        try (MappedFile mapped = MappedFile.open(file, 10_000);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            mapped.requireReadable(0, 10_000);
            channel.truncate(5_000);
            assertFails(Reason.CORRUPT_FILE, "ends at offset 5000", () -> mapped.requireReadable(0, 10_000));
            mapped.requireReadable(0, 5_000);
        }
    }

    @Test
    void openFailureAndClosedChannelAreNotCorruption() throws IOException {
        assertFails(Reason.IO_FAILED, "missing", () -> DiskReads.readAllBytes(directory.resolve("missing")));
        Path file = Files.write(directory.resolve("file"), new byte[10]);
        FileChannel closed = FileChannel.open(file, StandardOpenOption.READ);
        closed.close();
        assertFails(
                Reason.IO_FAILED, "channel closed", () -> DiskReads.readFully(closed, file, 0, ByteBuffer.allocate(1)));
    }
}
