package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class WritebackTest {
    @Test
    void startsOnlyWhileTheFileExists(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("rows"), new byte[8192]);
        assertThat(Writeback.start(file, 4096, 4096)).isTrue();

        Files.delete(file);
        assertThat(Writeback.start(file, 4096, 4096)).isFalse();
    }
}
