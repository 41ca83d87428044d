package io.grape.cluster.recovery;

import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.platform.file.Directories;
import io.grape.raft.journal.JournalSalvage;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.SalvagedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Finds the checkpoints and logs in a data directory, including those that a node set aside. Read-only; not thread-safe. */
final class RecoverySource implements AutoCloseable {
    private final Path root;
    private final boolean hasRun;
    private final Map<Path, JournalSalvage> journals = new HashMap<>();

    /** @param hasIdentity whether a node has run in the directory, which must then have a journal */
    RecoverySource(Path root, boolean hasIdentity) {
        this.root = root;
        this.hasRun = hasIdentity || Files.exists(root.resolve("journal"));
    }

    /** Returns the ids of the groups that have directories. */
    Set<Integer> groupIds() {
        return Stream.of("checkpoints", "collections")
                .flatMap(parent -> children(root.resolve(parent), "\\d{1,5}").stream())
                .map(directory -> Integer.valueOf(directory.getFileName().toString()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns a group's latest valid manifest with all its logs. */
    GroupHistory history(int groupId) throws IOException {
        GroupDirectories current = StoredCheckpoints.directories(root, groupId);
        List<GroupDirectories> replicas = new ArrayList<>(List.of(current));
        List<Path> journalRoots = new ArrayList<>(List.of(root.resolve("journal")));
        for (Path discarded : children(current.discarded(), "\\d+")) {
            replicas.add(new GroupDirectories(discarded.resolve("checkpoints"), discarded.resolve("collections")));
            journalRoots.add(discarded.resolve("journal"));
        }
        // Without that directory, the replica has moved to another node and its old log is stale.
        if (Files.exists(current.manifests())) {
            children(root, "damaged(-\\d+|\\.tmp)").forEach(damaged -> journalRoots.add(damaged.resolve("journal")));
        }
        List<JournalSalvage> found = new ArrayList<>();
        for (Path journalRoot : journalRoots) {
            found.add(journal(JournalSet.directoryOf(journalRoot, groupId)));
        }
        // The most up-to-date log comes first (Raft, section 5.4.1).
        found.sort(Comparator.comparing(
                journal -> journal.log(groupId),
                Comparator.comparingLong(SalvagedLog::lastTerm)
                        .thenComparingLong(SalvagedLog::lastIndex)
                        .reversed()));
        replicas.sort(Comparator.comparingLong(RecoverySource::checkpointIndex).reversed());
        return new GroupHistory(
                groupId,
                StoredCheckpoints.readManifest(replicas.getFirst()).orElse(null),
                replicas.stream().map(GroupDirectories::collections).toList(),
                found.stream().map(journal -> journal.log(groupId)).toList(),
                !hasRun
                        || found.getFirst()
                                .isEndKnown(groupId, id -> checkpointIndex(StoredCheckpoints.directories(root, id))));
    }

    private static long checkpointIndex(GroupDirectories replica) {
        return StoredCheckpoints.readManifest(replica)
                .map(CheckpointManifest::index)
                .orElse(0L);
    }

    private JournalSalvage journal(Path directory) throws IOException {
        JournalSalvage journal = journals.get(directory);
        if (journal == null) {
            journal = JournalSalvage.read(directory);
            journals.put(directory, journal);
        }
        return journal;
    }

    /** Returns the entries of a directory whose names match a regular expression. The directory need not exist. */
    static List<Path> children(Path directory, String pattern) {
        try {
            return Directories.list(directory, name -> name.matches(pattern));
        } catch (NoSuchFileException missing) {
            return List.of();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(journals.values());
    }
}
