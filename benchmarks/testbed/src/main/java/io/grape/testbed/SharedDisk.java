package io.grape.testbed;

import io.grape.testbed.process.Directories;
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
    public void eject() throws IOException {
        Files.move(directory, ejectedDirectory());
    }

    @Override
    public boolean isEjected() {
        return Files.exists(ejectedDirectory());
    }

    private Path ejectedDirectory() {
        return directory.resolveSibling("data-aside");
    }

    @Override
    public void heal() throws IOException {
        faults.diskFull(false);
        if (isEjected()) {
            Directories.deleteRecursively(directory);
            Files.move(ejectedDirectory(), directory);
        }
    }

    @Override
    public void close() {
        // No resources to release.
    }
}
