package io.grape.platform.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformFilesTest {
    private final FileOps files = new PlatformFiles();

    @TempDir
    Path directory;

    @Test
    void channelAndMappingShareContent() throws IOException {
        Path path = directory.resolve("file");
        try (JournalFile file = files.create(path)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2}), 0);
            file.sync();
            ByteBuffer mapping = file.map(true, 2);
            assertThat(mapping.get(1)).isEqualTo((byte) 2);
            mapping.put(0, (byte) 9);
            file.syncMapped(mapping, 0, 2);
            file.unmap(mapping);
        }
        assertThat(path).hasBinaryContent(new byte[] {9, 2});
        assertThatThrownBy(() -> files.create(path)).isInstanceOf(FileAlreadyExistsException.class);
    }

    @Test
    void readCheckFailsBeyondEndOfFile() throws IOException {
        try (JournalFile file = files.open(Files.write(directory.resolve("file"), new byte[8]), true)) {
            assertThat(file.length()).isEqualTo(8);
            file.checkReadable(0, 8);
            assertThatThrownBy(() -> file.checkReadable(0, 9)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void listsMatchingFilesInNameOrder() throws IOException {
        Path nested = directory.resolve("a/b");
        files.createDirectories(nested);
        for (String name : List.of("3.log", "1.log", "2.log", "4.tmp")) {
            files.create(nested.resolve(name)).close();
        }
        files.delete(nested.resolve("2.log"));
        assertThat(files.list(nested, ".log")).containsExactly(nested.resolve("1.log"), nested.resolve("3.log"));
    }
}
