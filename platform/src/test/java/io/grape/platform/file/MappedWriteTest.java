package io.grape.platform.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedWriteTest {
    private static final int FILE_BYTES = 1 << 17;

    private volatile int completedWrites;

    /** The fault must happen in code compiled by C2, from which the JVM reports it late. */
    @Test
    void writeThatFaultsNeverCompletes(@TempDir Path directory) throws IOException {
        int goodWrites = 200_000;
        Path path = directory.resolve("file");
        try (JournalFile file = new PlatformFiles().create(path);
                var truncator = new RandomAccessFile(path.toFile(), "rw")) {
            ByteBuffer mapping = file.map(true, FILE_BYTES);
            truncator.setLength(FILE_BYTES / 2);
            ByteBuffer source = ByteBuffer.allocateDirect(67).put(66, (byte) 1).putLong(40, -2);
            var writer = new FutureTask<Void>(() -> {
                for (int i = 0; i <= goodWrites; i++) {
                    file.writeMapped(mapping, source.clear(), i / goodWrites * (FILE_BYTES / 2 - 16));
                    completedWrites = i + 1;
                }
                return null;
            });
            Thread thread = Thread.ofPlatform().start(writer);
            Wait.until("the writer to stop", () -> !thread.isAlive());

            assertThat(completedWrites).isEqualTo(goodWrites);
            assertThat(mapping.get(66)).isOne();
        }
    }
}
