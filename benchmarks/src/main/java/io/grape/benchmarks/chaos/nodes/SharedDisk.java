package io.grape.benchmarks.chaos.nodes;

import io.grape.benchmarks.cluster.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A directory on the host file system. Full disks and power cuts affect only the journal, through
 * {@link FaultyFiles}.
 */
record SharedDisk(Path directory, NodeFaults faults) implements Disk {
    @Override
    public void fill() {
        faults.diskFull(true);
    }

    @Override
    public void cutPower() {
        // Unsynced data survives in the host's page cache.
    }

    @Override
    public void takeOut() throws IOException {
        Files.move(directory, aside());
    }

    @Override
    public boolean isOut() {
        return Files.exists(aside());
    }

    private Path aside() {
        return directory.resolveSibling("data-aside");
    }

    @Override
    public void heal() throws IOException {
        faults.diskFull(false);
        if (isOut()) {
            Directories.remove(directory);
            Files.move(aside(), directory);
        }
    }

    @Override
    public void close() {
        // No resources to release.
    }
}
