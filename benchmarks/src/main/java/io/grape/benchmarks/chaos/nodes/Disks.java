package io.grape.benchmarks.chaos.nodes;

import io.grape.benchmarks.cluster.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** How node storage is provided. This determines which files are affected by full disks and power cuts. */
public enum Disks {
    /** Each node has its own small file system. Requires root on Linux. */
    OWN("one ext4 file system per node; full disks and power cuts affect all files"),
    /** Nodes use directories on the host file system. */
    SHARED("shared file system; full disks and power cuts affect only the journal");

    private final String meaning;

    Disks(String meaning) {
        this.meaning = meaning;
    }

    /**
     * Returns {@link #OWN} if a file system can be mounted and shut down under {@code directory}, otherwise
     * {@link #SHARED}.
     *
     * @param whyNot receives the reason for falling back to the shared file system
     * @throws IOException if the directory cannot be written
     */
    public static Disks bestIn(Path directory, Consumer<String> whyNot) throws IOException {
        Path trial = Files.createTempDirectory(Files.createDirectories(directory), "trial");
        try (Disk disk = new SmallFileSystem(trial.toAbsolutePath().resolve("data"))) {
            disk.cutPower();
            return OWN;
        } catch (IOException refused) {
            whyNot.accept("Dedicated file systems are unavailable: " + refused.getMessage());
            return SHARED;
        } finally {
            Directories.remove(trial);
        }
    }

    /** Returns a description for the run summary. */
    public String meaning() {
        return meaning;
    }

    Disk at(Path directory, NodeFaults faults) throws IOException {
        return this == OWN ? new SmallFileSystem(directory) : new SharedDisk(directory, faults);
    }
}
