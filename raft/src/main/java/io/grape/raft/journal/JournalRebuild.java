package io.grape.raft.journal;

import io.grape.platform.file.DurableFile;
import io.grape.raft.core.RaftGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.agrona.IoUtil;

/**
 * Replaces a damaged journal by a new one, if no group loses an entry that only this journal has.
 *
 * <p>The new segments are written to {@code rebuilt.tmp}. Renaming it to {@code rebuilt} commits the change, and
 * {@link #finish} then puts them in place. The journal must be closed.
 */
public final class JournalRebuild {
    /** The subdirectory of a journal that an interrupted rebuild leaves behind. */
    public static final String UNFINISHED = "rebuilt.tmp";

    private static final String COMMITTED = "rebuilt";

    private JournalRebuild() {}

    /**
     * What can replace the lost entries of a group.
     *
     * @param checkpointIndex index of its latest valid checkpoint, or 0
     * @param checkpointTerm term of that entry
     * @param hasPeers whether it has other replicas, from which it is then repaired
     */
    public record Cover(long checkpointIndex, long checkpointTerm, boolean hasPeers) {}

    /**
     * Rebuilds a journal, or changes nothing.
     *
     * @param groupIds the groups that are known to use the journal
     * @param covers returns the cover of any group
     * @return a description of the loss that prevents the rebuild, if any
     * @throws io.grape.common.FaultException DISK_SPACE, STORAGE_FULL or IO_FAILURE if the new journal cannot be written
     */
    public static Optional<String> tryRebuild(JournalConfig config, List<Integer> groupIds, IntFunction<Cover> covers)
            throws IOException {
        Path unfinished = config.directory().resolve(UNFINISHED);
        try (JournalSalvage damaged = JournalSalvage.read(config.directory())) {
            Set<Integer> all = new TreeSet<>(groupIds);
            all.addAll(damaged.groupIds());
            Optional<String> loss = all.stream()
                    .flatMap(id -> findLoss(damaged, id, covers).stream())
                    .findFirst();
            if (loss.isPresent()) {
                return loss;
            }
            IoUtil.delete(unfinished.toFile(), false);
            try (Journal rebuilt = Journal.open(JournalSet.relocate(config, unfinished))) {
                all.forEach(id -> copy(damaged.log(id), covers.apply(id), rebuilt, rebuilt.group(id)));
            }
        }
        Files.move(unfinished, config.directory().resolve(COMMITTED), StandardCopyOption.ATOMIC_MOVE);
        finish(config.directory());
        return Optional.empty();
    }

    private static Optional<String> findLoss(JournalSalvage damaged, int groupId, IntFunction<Cover> covers) {
        Cover cover = covers.apply(groupId);
        if (cover.hasPeers()) {
            return damaged.groupIds().contains(groupId)
                    ? Optional.empty()
                    : Optional.of("all records of group " + groupId + " are lost");
        }
        SalvagedLog log = damaged.log(groupId);
        long intactThrough = log.contiguousThrough(cover.checkpointIndex());
        if (intactThrough < log.lastIndex()) {
            return Optional.of("entry " + (intactThrough + 1) + " of group " + groupId
                    + " is lost, and its checkpoint ends at entry " + cover.checkpointIndex());
        }
        return damaged.isEndKnown(groupId, id -> covers.apply(id).checkpointIndex())
                ? Optional.empty()
                : Optional.of("entries of group " + groupId + " after " + intactThrough + " may be lost");
    }

    private static void copy(SalvagedLog source, Cover cover, Journal journal, GroupLog target) {
        GroupState state = source.state();
        long last = source.contiguousThrough(cover.checkpointIndex());
        if (cover.hasPeers() || state.underRepair) {
            target.beginRepair(Math.max(state.repairThrough, Math.max(last, source.lastIndex())));
            last = Math.clamp(source.commitIndexBeforeDamage(), cover.checkpointIndex(), last);
        }
        long term = Math.max(state.term, Math.max(state.lastTerm, cover.checkpointTerm()));
        int votedFor = term == state.term ? state.votedFor : RaftGroup.NO_NODE;
        target.hardState(term, votedFor, 0);
        // Covered entries are kept if they are complete, because the change feed reads them.
        if (!cover.hasPeers() && state.markIndex <= last && source.contiguousThrough(state.markIndex) == last) {
            target.compactTo(state.markIndex, state.markTerm);
        } else {
            target.compactTo(cover.checkpointIndex(), cover.checkpointTerm());
        }
        JournalSet.copyIncarnations(source.incarnations(), target);
        for (long index = target.firstIndex(); index <= last; index++) {
            SalvagedLog.Entry entry = Objects.requireNonNull(source.entry(index));
            JournalSet.append(journal, target, entry.term(), entry.type(), entry.payload());
        }
        target.hardState(term, votedFor, Math.min(state.commitIndex, last));
        JournalSet.flush(journal);
    }

    /** Completes a committed rebuild, if there is one. Call before opening the journal. Repeatable after a crash. */
    public static void finish(Path directory) throws IOException {
        Path committed = directory.resolve(COMMITTED);
        Path unfinished = directory.resolve(UNFINISHED);
        if (Files.exists(committed)) {
            DurableFile.syncDirectory(directory);
            Files.deleteIfExists(directory.resolve(SyncMark.FILE));
            // The directory is never without segments, which would make the journal look lost.
            Path link = committed.resolve("link");
            for (Path segment : JournalSet.segments(committed)) {
                Files.deleteIfExists(link);
                Files.move(
                        Files.createLink(link, segment),
                        directory.resolve(segment.getFileName()),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            for (Path segment : JournalSet.segments(directory)) {
                if (!Files.exists(committed.resolve(segment.getFileName()))) {
                    Files.delete(segment);
                }
            }
            DurableFile.syncDirectory(directory);
            Files.move(committed, unfinished, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncDirectory(directory);
        }
        IoUtil.delete(unfinished.toFile(), false);
    }

    /** Returns where a journal's segments are if {@link #finish} has not been called. */
    static Path currentDirectory(Path directory) {
        return Files.exists(directory.resolve(COMMITTED)) ? directory.resolve(COMMITTED) : directory;
    }
}
