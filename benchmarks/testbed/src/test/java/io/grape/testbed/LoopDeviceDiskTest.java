package io.grape.testbed;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that disk faults take effect; otherwise chaos runs would pass trivially. Skipped without permission to
 * mount.
 */
@Tag("extended")
class LoopDeviceDiskTest {
    private Path data;
    private Path file;
    private Disk disk;

    @BeforeEach
    void mount(@TempDir Path directory) throws IOException {
        DiskMode.detect(directory, Assumptions::abort);
        data = directory.resolve("data");
        disk = new LoopDeviceDisk(data);
        file = Files.writeString(data.resolve("file"), "synced", CREATE_NEW, SYNC);
    }

    @AfterEach
    void unmount() {
        CloseHelper.close(disk);
    }

    @Test
    void powerCutKeepsOnlySyncedData() throws IOException {
        Files.writeString(file, "cached", StandardOpenOption.WRITE);

        disk.cutPower();

        assertThat(file).hasContent("synced");
    }

    @Test
    void fullDiskRejectsWritesUntilHealed() throws IOException {
        byte[] bytes = new byte[1 << 16];
        disk.fill();
        assertThatIOException().isThrownBy(() -> Files.write(data.resolve("more"), bytes));

        disk.heal();

        assertThat(Files.write(data.resolve("more"), bytes)).hasBinaryContent(bytes);
    }

    @Test
    void healingRestoresEjectedDisk() throws IOException {
        disk.eject();
        assertThat(data).isEmptyDirectory();
        Files.writeString(file, "replacement disk");

        disk.heal();

        assertThat(file).hasContent("synced");
    }
}
