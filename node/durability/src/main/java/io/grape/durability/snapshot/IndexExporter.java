package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes stable copies of a group's indexes for the duration of a snapshot transfer, because the originals keep
 * changing. Methods run on the group's {@link SnapshotWorker} unless noted.
 */
public final class IndexExporter {
    private static final Logger LOG = LoggerFactory.getLogger(IndexExporter.class);

    private final StateMachine machine;
    private final CheckpointDirectory directory;

    /** Creates an exporter that keeps its copies in the group's directory. */
    public IndexExporter(StateMachine machine, CheckpointDirectory directory) {
        this.machine = machine;
        this.directory = directory;
    }

    /** Returns whether there is anything to export for a checkpoint. Thread-safe. */
    boolean hasIndexes(CheckpointManifest manifest) {
        return manifest.stores().stream().anyMatch(section -> indexedStore(section) != null);
    }

    /** Returns null if the store has no index, or has been dropped or compacted since the checkpoint. */
    private @Nullable MappedStore indexedStore(StoreSection section) {
        MappedStore store = section.findStore(machine.stores().collections());
        return store != null
                        && (store.points().hasGraphs() || store.payloadIndex().exists())
                ? store
                : null;
    }

    /** Copies and checksums the indexes. A store whose indexes cannot be copied is left out. */
    IndexFiles export(CheckpointManifest manifest) {
        List<IndexFiles.Entry> entries = new ArrayList<>();
        for (int i = 0; i < manifest.stores().size(); i++) {
            StoreSection section = manifest.stores().get(i);
            MappedStore store = indexedStore(section);
            if (store == null) {
                continue;
            }
            Path copy = directory.exportedIndexes().resolve(section.directoryName());
            try {
                store.points().copyGraphsTo(Files.createDirectories(copy), section.manifest());
                store.payloadIndex().linkInto(copy);
                entries.addAll(describe(i, copy));
            } catch (IOException | VectorsException | IllegalStateException ex) {
                LOG.warn(
                        "Snapshot omits indexes, which the receiver will rebuild: directory={} error=\"{}\"",
                        store.points().directory(),
                        ex.toString());
                IoUtil.delete(copy.toFile(), true);
            }
        }
        return new IndexFiles(entries);
    }

    private static List<IndexFiles.Entry> describe(int section, Path copy) throws IOException {
        List<IndexFiles.Entry> entries = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(copy);
                Arena arena = Arena.ofConfined()) {
            BlockChecksums reader = new BlockChecksums(arena);
            for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
                long bytes = Files.size(file);
                int[] checksums = new int[StoreSection.blockCount(bytes)];
                for (int block = 0; block < checksums.length; block++) {
                    checksums[block] = reader.read(file, bytes, block);
                }
                entries.add(new IndexFiles.Entry(section, copy.relativize(file).toString(), bytes, checksums));
            }
        }
        return entries;
    }

    /** Deletes the copies. Also called at startup, for those that a crash left behind. */
    public void deleteCopies() {
        IoUtil.delete(directory.exportedIndexes().toFile(), true);
    }
}
