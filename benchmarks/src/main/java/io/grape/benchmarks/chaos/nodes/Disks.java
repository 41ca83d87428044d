package io.grape.benchmarks.chaos.nodes;

import io.grape.benchmarks.cluster.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Where nodes keep their data, which decides what a full disk and a power cut reach. */
public enum Disks {
    /** Each on a small file system of its own, which root may mount on Linux. */
    OWN("an ext4 for each node; full disks and power cuts hit all files"),
    /** In directories of the machine. */
    SHARED("directories; full disks and power cuts hit only the journal");

    private final String meaning;

    Disks(String meaning) {
        this.meaning = meaning;
    }

    /**
     * Tries whether a file system can be mounted below a directory, and its power cut.
     *
     * @param whyNot hears what the system said, if not
     * @throws IOException if the directory cannot be written
     */
    public static Disks bestIn(Path directory, Consumer<String> whyNot) throws IOException {
        Path trial = Files.createTempDirectory(Files.createDirectories(directory), "trial");
        try (Disk disk = new SmallFileSystem(trial.toAbsolutePath().resolve("data"))) {
            disk.cutPower();
            return OWN;
        } catch (IOException refused) {
            whyNot.accept("nodes get no file systems of their own: " + refused.getMessage());
            return SHARED;
        } finally {
            Directories.remove(trial);
        }
    }

    /** Returns what it is, for people. */
    public String meaning() {
        return meaning;
    }

    Disk at(Path directory, NodeFaults faults) throws IOException {
        return this == OWN ? new SmallFileSystem(directory) : new SharedDisk(directory, faults);
    }
}
