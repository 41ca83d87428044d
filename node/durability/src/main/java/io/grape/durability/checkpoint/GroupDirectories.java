package io.grape.durability.checkpoint;

import java.nio.file.Path;

/**
 * The locations of a group's files.
 *
 * @param manifests directory of the checkpoint manifests
 * @param collections parent of the store directories
 */
public record GroupDirectories(Path manifests, Path collections) {
    /** Returns the directory that keeps a damaged replica until it has been repaired. */
    public Path discarded() {
        return manifests.resolve("discarded");
    }

    /** Returns the directory of the replica's history. */
    public Path history() {
        return manifests.resolve("history");
    }
}
