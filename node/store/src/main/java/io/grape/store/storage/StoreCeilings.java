package io.grape.store.storage;

import io.grape.platform.HotPath;
import io.grape.vectors.PointStore;
import io.grape.vectors.segment.MappedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The limits on storage other than space. A committed write that exceeded one would stop the node, so the leader
 * rejects writes beforehand. Immutable.
 *
 * @param maxRecords maximum number of rows, and of payload revisions, in one store
 * @param maxMappedFiles maximum number of store and graph files in the process
 */
record StoreCeilings(long maxRecords, long maxMappedFiles) {
    /** Rows have 31-bit numbers. A quarter of the mappings is left for the JVM, checkpoints and payload indexes. */
    static final StoreCeilings PLATFORM = new StoreCeilings(2_000_000_000, maxMapCount() / 4 * 3);

    private static long maxMapCount() {
        try {
            return Long.parseLong(
                    Files.readAllLines(Path.of("/proc/sys/vm/max_map_count")).getFirst());
        } catch (IOException notLinux) {
            return Long.MAX_VALUE;
        }
    }

    @HotPath
    boolean allow(PointStore store, long points) {
        return store.recordCount() + points <= maxRecords && MappedFile.openCount() < maxMappedFiles;
    }

    /** Completes an error message whose subject is a write that is not {@linkplain #allow allowed}. */
    String describeExcess(PointStore store, long points) {
        return store.recordCount() + points > maxRecords
                ? "could need " + (store.recordCount() + points) + " rows in one group, but the maximum is "
                        + maxRecords + "; compact the collection or partition the cluster over more nodes"
                : "could need another file, but the node maps " + MappedFile.openCount() + " and the maximum is "
                        + maxMappedFiles + "; raise the sysctl vm.max_map_count and restart the node";
    }
}
