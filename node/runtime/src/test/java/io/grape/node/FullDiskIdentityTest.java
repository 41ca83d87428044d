package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a data directory on a full file system. Skipped without permission to mount a tmpfs. */
@Tag("extended")
class FullDiskIdentityTest {
    @TempDir
    private Path directory;

    private SmallDisk disk;

    @BeforeEach
    void mount() {
        disk = SmallDisk.mount(directory, 1);
    }

    @AfterEach
    void unmount() {
        CloseHelper.close(disk);
    }

    @Test
    void failedIdentityUpdatePreservesFileAndIncarnation() throws IOException {
        Path data = disk.data();
        long storageId;
        try (DataDirectory first = DataDirectory.open(data, 1, TestSettings.SINGLE_NODE)) {
            storageId = first.storageId();
        }
        byte[] identity = Files.readAllBytes(data.resolve("node.identity"));
        disk.fill();
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> DataDirectory.open(data, 1, TestSettings.SINGLE_NODE))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining(data.toString())
                    .hasMessageContaining("No space left");
            assertThat(data.resolve("node.identity")).hasBinaryContent(identity);
        }
        disk.freeSpace();
        try (DataDirectory reopened = DataDirectory.open(data, 1, TestSettings.SINGLE_NODE)) {
            assertThat(reopened.storageId()).isEqualTo(storageId);
            assertThat(reopened.incarnation()).isEqualTo(2);
        }
    }

    @Test
    void directoryCreationFailsOnFullDiskAndSucceedsLater() throws IOException {
        Path data = disk.data();
        disk.fill();
        assertThatThrownBy(() -> DataDirectory.open(data, 1, TestSettings.SINGLE_NODE))
                .isInstanceOf(FaultException.class);
        disk.freeSpace();
        try (DataDirectory created = DataDirectory.open(data, 1, TestSettings.SINGLE_NODE)) {
            assertThat(created.incarnation()).isEqualTo(1);
        }
    }
}
