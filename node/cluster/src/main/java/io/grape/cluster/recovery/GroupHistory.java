package io.grape.cluster.recovery;

import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.raft.journal.SalvagedLog;
import io.grape.vectors.segment.StoreImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What remains of one replica.
 *
 * @param groupId group id
 * @param checkpoint its latest valid manifest, or null
 * @param storeParents the directories that hold its stores; the checkpoint refers to the first
 * @param logs its current log and those that were set aside, the most up-to-date first
 * @param isEndKnown whether the first log certainly lost no entries at its end
 */
record GroupHistory(
        int groupId,
        @Nullable CheckpointManifest checkpoint,
        List<Path> storeParents,
        List<SalvagedLog> logs,
        boolean isEndKnown) {
    long checkpointIndex() {
        return checkpoint == null ? 0 : checkpoint.index();
    }

    long lastTerm() {
        return Math.max(
                checkpoint == null ? 1 : checkpoint.term(), logs.getFirst().lastTerm());
    }

    /** Returns the last index that may have been acknowledged. The stored commit index lags, so it is no limit. */
    long lastIndex() {
        long lastRepaired =
                logs.stream().mapToLong(SalvagedLog::repairThrough).max().orElse(0);
        long lastLogged = isCurrent(logs.getFirst()) ? logs.getFirst().lastIndex() : 0;
        return Math.max(checkpointIndex(), Math.max(lastLogged, lastRepaired));
    }

    /** Returns an entry, or null if it is lost. */
    SalvagedLog.@Nullable Entry entry(long index) {
        for (SalvagedLog log : logs) {
            SalvagedLog.Entry entry = log.entry(index);
            if (entry != null && (index <= log.commitIndex() || isCurrent(log))) {
                return entry;
            }
        }
        return null;
    }

    /** Returns whether neither another log nor an installed snapshot has replaced the uncommitted entries of a log. */
    private boolean isCurrent(SalvagedLog log) {
        SalvagedLog.Entry atCheckpoint = log.entry(checkpointIndex());
        return log.lastTerm() == lastTerm()
                && (checkpoint == null || atCheckpoint == null || atCheckpoint.term() == checkpoint.term());
    }

    /** Returns the indexes of the remaining entries after an index, in ascending order. */
    long[] indexesAfter(long after) {
        return logs.stream()
                .flatMapToLong(SalvagedLog::indexes)
                .filter(index -> index > after && entry(index) != null)
                .sorted()
                .distinct()
                .toArray();
    }

    /** Returns whether every entry after an index is available. */
    boolean isCompleteAfter(long index) {
        return isEndKnown && lastIndex() > 0 && indexesAfter(index).length == lastIndex() - index;
    }

    /** Describes why the checkpoint and the log do not determine the state. */
    String describeLoss() {
        if (lastIndex() == 0) {
            return "the node has neither a checkpoint nor a log of group " + groupId;
        }
        long expected = lastIndex() - checkpointIndex();
        long missing = expected - indexesAfter(checkpointIndex()).length;
        return "group " + groupId
                + (checkpoint == null ? " has no valid checkpoint" : " has a checkpoint at entry " + checkpointIndex())
                + (missing == 0 ? "" : ", and its log lacks " + missing + " of the entries up to " + lastIndex())
                + (isEndKnown ? "" : ", and any entries after " + lastIndex() + " are lost");
    }

    /** Returns the stores as of the checkpoint, by id. */
    Map<Integer, StoreImage> checkpointedStores() {
        return checkpoint == null
                ? Map.of()
                : checkpoint.stores().stream()
                        .collect(Collectors.toMap(
                                StoreSection::collectionId, store -> store.image(storeParents.getFirst())));
    }

    /** Returns the directories that hold a version of the store with a matching id. */
    List<Path> storeDirectories(String idPattern) {
        return storeParents.stream()
                .flatMap(parent -> RecoverySource.children(parent, idPattern + "([@~]\\d+)?").stream())
                .toList();
    }
}
