package io.grape.platform.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
    @TempDir
    Path directory;

    @Test
    void replacesContentAndLeavesNoTemporaryFile() throws IOException {
        Path nested = directory.resolve("a/b");
        DurableFile.createDirectories(nested);
        DurableFile.replace(nested, "file", ByteBuffer.wrap(new byte[] {1, 2}));
        DurableFile.replace(nested, "file", ByteBuffer.wrap(new byte[] {3}));
        assertThat(nested.resolve("file")).hasBinaryContent(new byte[] {3});
        assertThat(nested.toFile().list()).containsExactly("file");
    }
}
