package io.grape.testbed;

import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** How node storage is provided. This determines which files are affected by full disks and power cuts. */
public enum DiskMode {
    /** Each node has its own small file system. Requires root on Linux. */
    DEDICATED("one ext4 file system per node; full disks and power cuts affect all files"),
    /** Nodes use directories on the host file system. */
    SHARED("shared file system; full disks and power cuts affect only the journal");

    private final String description;

    DiskMode(String description) {
        this.description = description;
    }

    /**
     * Returns {@link #DEDICATED} if a file system can be mounted and shut down under {@code directory}, otherwise
     * {@link #SHARED}.
     *
     * @param onFallback receives the reason for falling back to the shared file system
     * @throws IOException if the directory cannot be written
     */
    public static DiskMode detect(Path directory, Consumer<String> onFallback) throws IOException {
        Path probeDirectory = Files.createTempDirectory(Files.createDirectories(directory), "trial");
        try (Disk disk = new LoopDeviceDisk(probeDirectory.toAbsolutePath().resolve("data"))) {
            disk.cutPower();
            return DEDICATED;
        } catch (IOException e) {
            onFallback.accept("Dedicated file systems are unavailable: " + e.getMessage());
            return SHARED;
        } finally {
            Directories.deleteRecursively(probeDirectory);
        }
    }

    /** Returns a description for the run summary. */
    public String description() {
        return description;
    }

    Disk createDisk(Path directory, NodeFaults faults) throws IOException {
        return this == DEDICATED ? new LoopDeviceDisk(directory) : new SharedDisk(directory, faults);
    }
}
