package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.snapshot.SnapshotWorker;
import io.grape.platform.HotPath;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the manifests, stores and log that startup discards until the replica has been repaired. Startup cannot ask the
 * peers, so these files may be the last copy of committed entries.
 *
 * <p>Manifests and stores are hard links. The log is copied, because its journal is shared and recycled. Confined to
 * the thread that opens the group, and then to its pipeline thread.
 */
final class DiscardedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(DiscardedReplicas.class);

    private final CheckpointFiles files = new PlatformCheckpointFiles();
    private final GroupDirectories directories;
    private final GroupLog log;
    private final Path root;
    private boolean hasCopies;

    DiscardedReplicas(GroupDirectories directories, GroupLog log) {
        this.directories = directories;
        this.log = log;
        this.root = directories.discarded();
        this.hasCopies = Files.exists(root);
    }

    /** Durably adds a copy of the replica. Earlier copies stay, because the log may have been reset since. */
    void save(JournalConfig journal) {
        Path unfinished = root.resolve("tmp");
        try {
            if (Files.exists(unfinished)) {
                files.delete(unfinished);
            }
            link(directories.manifests(), unfinished.resolve("checkpoints"));
            link(directories.collections(), unfinished.resolve("collections"));
            JournalSet.export(log, journal, unfinished.resolve("journal"));
            files.syncDirectory(unfinished);
            files.rename(unfinished, unusedPath());
            files.syncDirectory(root);
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot keep a copy of the corrupt replica in " + root, ex);
        }
        hasCopies = true;
        LOG.warn("Keeping the discarded replica until it is repaired: group={} directory={}", log.groupId(), root);
    }

    private Path unusedPath() {
        int number = 1;
        while (Files.exists(root.resolve(Integer.toString(number)))) {
            number++;
        }
        return root.resolve(Integer.toString(number));
    }

    private void link(Path from, Path to) throws IOException {
        files.createDirectories(to);
        for (Path file : files.list(from, "")) {
            if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.createLink(to.resolve(file.getFileName()), file);
            } else if (!file.equals(root)) {
                link(file, to.resolve(file.getFileName()));
            }
        }
        files.syncDirectory(to);
    }

    /** Deletes the copies once the replica again holds every committed entry that it may have acknowledged. */
    @HotPath
    void deleteIfRepaired(SnapshotWorker worker) {
        if (hasCopies && !log.isUnderRepair()) {
            hasCopies = false;
            deleteOn(worker);
        }
    }

    private void deleteOn(SnapshotWorker worker) {
        worker.execute(() -> {
            try {
                files.delete(root);
            } catch (IOException ex) {
                LOG.warn("Cannot delete a discarded replica; the next start retries: directory={}", root, ex);
            }
        });
    }
}
