package io.grape.durability.recovery;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StoreOpener;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.raft.core.RaftLog;
import io.grape.store.state.StateCodec;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a group's latest checkpoint during startup. Later entries are then replayed from the log.
 *
 * <p>Only the manifest's checksum is verified here. {@code CheckpointVerifier} checks the store blocks later, so that
 * startup does not have to read the vectors.
 */
public final class CheckpointRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointRecovery.class);

    /** Gives the substitute for a store a directory that no compaction uses, and that any cleanup deletes. */
    private static final long SUBSTITUTE_ORIGIN = -999_999_999_999_999_999L;

    private final CheckpointDirectory directory;
    private final StoreOpener opener;

    /** Creates the recovery of one group, without reading its directory. */
    public CheckpointRecovery(CheckpointDirectory directory, StoreOpener opener) {
        this.directory = directory;
        this.opener = opener;
    }

    /**
     * Loads the latest checkpoint into an empty state machine and deletes unreferenced files.
     *
     * <p>A corrupt checkpoint is discarded if the full log can be replayed, or if there are peers to supply the state.
     * Otherwise an empty store stands in for a dropped collection that cannot be opened, until that is removed.
     *
     * @param log the group's log, which must continue from the checkpoint
     * @param startRepair given the lost index, saves a copy of the replica, resets the log and marks it as under repair;
     *     null if there are no peers
     * @return the checkpoint, or null if the state must come from the log or from peers
     * @throws FaultException with {@code DATA_CORRUPT} if recovery is impossible; no files are deleted in that case
     */
    public @Nullable Checkpoint recover(StateMachine machine, RaftLog log, @Nullable LongConsumer startRepair) {
        CheckpointDirectory.ScanResult scan = directory.scan();
        try {
            return load(machine, log, scan, startRepair == null && !canReplay(log, scan.highestIndex()));
        } catch (FaultException corruption) {
            if (corruption.code() != ErrorCode.DATA_CORRUPT) {
                throw corruption;
            }
            discardCorrupt(scan.highestIndex(), log, startRepair, corruption);
            return null;
        }
    }

    private static boolean canReplay(RaftLog log, long index) {
        return log.firstIndex() == 1 && log.lastIndex() >= index;
    }

    private void discardCorrupt(
            long index, RaftLog log, @Nullable LongConsumer startRepair, FaultException corruption) {
        if (canReplay(log, index)) {
            LOG.error(
                    "Checkpoint discarded: file={} error=\"{}\". Replaying the full log; check the disk",
                    directory.path(index),
                    corruption.getMessage());
            directory.discardAll(index);
            directory.removeUnreferenced(Set.of(), 0);
            return;
        }
        if (startRepair == null) {
            throw new FaultException(
                    corruption.severity(),
                    corruption.code(),
                    corruption.getMessage() + ". This node has no peers to recover from, and its log starts at entry "
                            + log.firstIndex()
                            + ". Check the disk, and salvage the data or restore a backup. No files were changed",
                    corruption);
        }
        LOG.error(
                "Checkpoint discarded: file={} error=\"{}\". This replica will not vote or lead "
                        + "until it has recovered from its peers; check the disk",
                directory.path(index),
                corruption.getMessage());
        // Reset the log first, so that a restart after a crash here detects the corruption again.
        startRepair.accept(index);
        directory.discardAll(index);
    }

    private @Nullable Checkpoint load(
            StateMachine machine, RaftLog log, CheckpointDirectory.ScanResult scan, boolean isOnlyCopy) {
        CheckpointManifest manifest = scan.manifest();
        if (manifest == null && scan.corruption() != null) {
            throw scan.corruption();
        }
        long index = manifest == null ? 0 : manifest.index();
        if (log.firstIndex() > index + 1) {
            throw FaultException.corrupt(
                    (scan.corruption() == null ? "" : scan.corruption().getMessage() + "; ")
                            + "the log starts at entry " + log.firstIndex() + ", but the latest valid checkpoint "
                            + directory.path(index) + " ends at entry " + index + ": entries " + (index + 1) + " to "
                            + (log.firstIndex() - 1) + " are missing",
                    scan.corruption());
        }
        if (manifest == null) {
            directory.removeUnreferenced(Set.of(), 0);
            return null;
        }
        Set<Integer> droppedIds = isOnlyCopy ? StateCodec.droppedIds(manifest.state()) : Set.of();
        Map<Boolean, List<StoreSection>> byIsDropped = manifest.stores().stream()
                .collect(Collectors.partitioningBy(store -> droppedIds.contains(store.collectionId())));
        Map<Integer, CollectionStore> stores = openStores(manifest, byIsDropped.getOrDefault(false, List.of()));
        Map<StoreSection, FaultException> substitutes =
                openDropped(manifest, byIsDropped.getOrDefault(true, List.of()), stores);
        Set<String> referenced = Stream.concat(manifest.stores().stream(), substitutes.keySet().stream())
                .map(StoreSection::directoryName)
                .collect(Collectors.toSet());
        directory.removeUnreferenced(referenced, index);
        directory.rewriteIfCorrupt(manifest);
        machine.load(manifest.index(), manifest.state(), stores);
        substitutes.forEach((store, error) -> machine.stores().damagedDrops().add(store.collectionId(), error));
        LOG.info(
                "Checkpoint loaded: group={} index={} term={} collections={} points={}",
                manifest.groupId(),
                manifest.index(),
                manifest.term(),
                stores.size(),
                machine.stores().points());
        return Checkpoint.of(manifest);
    }

    /** Adds dropped collections to the open stores, and returns the substitutes for the corrupt ones with their errors. */
    private Map<StoreSection, FaultException> openDropped(
            CheckpointManifest manifest, List<StoreSection> dropped, Map<Integer, CollectionStore> stores) {
        Map<StoreSection, FaultException> substitutes = new HashMap<>();
        try {
            for (StoreSection section : dropped) {
                try {
                    stores.putAll(openStores(manifest, List.of(section)));
                } catch (FaultException failure) {
                    if (failure.code() != ErrorCode.DATA_CORRUPT) {
                        throw failure;
                    }
                    StoreSection substitute = prepareSubstitute(section);
                    stores.putAll(openStores(manifest, List.of(substitute)));
                    substitutes.put(substitute, failure);
                }
            }
            return substitutes;
        } catch (RuntimeException ex) {
            stores.values().forEach(CollectionStore::close);
            throw ex;
        }
    }

    private StoreSection prepareSubstitute(StoreSection corrupt) {
        List<Column> columns = corrupt.manifest().columns().stream()
                .map(StoreManifest.ColumnState::column)
                .toList();
        StoreManifest empty = StoreManifest.empty(corrupt.manifest().sizes(), columns, 0);
        var substitute = new StoreSection(corrupt.collectionId(), SUBSTITUTE_ORIGIN, empty, new int[0][]);
        directory.prepareStorePath(substitute.directoryName());
        return substitute;
    }

    /** Opens all stores in a manifest. On failure, closes those already opened. */
    public Map<Integer, CollectionStore> openStores(CheckpointManifest manifest) {
        return openStores(manifest, manifest.stores());
    }

    private Map<Integer, CollectionStore> openStores(CheckpointManifest manifest, List<StoreSection> sections) {
        Map<Integer, CollectionStore> stores = new TreeMap<>();
        try {
            for (StoreSection section : sections) {
                stores.put(
                        section.collectionId(),
                        opener.open(directory.collections().resolve(section.directoryName()), section));
            }
            // The JVM reports a fault on a mapped page at the next safepoint, so trigger one here.
            LockSupport.parkNanos(1);
            return stores;
        } catch (InternalError ex) {
            stores.values().forEach(CollectionStore::close);
            throw diagnoseMappingFault(manifest, sections, ex);
        } catch (VectorsException ex) {
            stores.values().forEach(CollectionStore::close);
            throw openFailure(manifest, ex);
        } catch (RuntimeException ex) {
            stores.values().forEach(CollectionStore::close);
            throw ex;
        }
    }

    /**
     * Rereads the files after a fault on a mapped page. Reports corruption only if the reads confirm it, and
     * otherwise rethrows.
     */
    private FaultException diagnoseMappingFault(
            CheckpointManifest manifest, List<StoreSection> sections, InternalError cause) {
        try {
            for (StoreSection section : sections) {
                new BlockChecksums().verify(section, directory.collections(), () -> true);
            }
        } catch (FaultException corruption) {
            corruption.addSuppressed(cause);
            return corruption;
        } catch (VectorsException readFailure) {
            readFailure.addSuppressed(cause);
            return openFailure(manifest, readFailure);
        }
        throw cause;
    }

    private FaultException openFailure(CheckpointManifest manifest, VectorsException cause) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                codeOf(cause.reason()),
                "checkpoint " + directory.path(manifest.index()) + " cannot be opened: " + cause.getMessage(),
                cause);
    }

    /** Returns the error code for a failure of a store. */
    public static ErrorCode codeOf(Reason reason) {
        return switch (reason) {
            case CORRUPT_FILE, SHAPE_MISMATCH -> ErrorCode.DATA_CORRUPT;
            case UNSUPPORTED_VERSION -> ErrorCode.DATA_FORMAT_UNSUPPORTED;
            case DISK_FULL, BUDGET_EXCEEDED -> ErrorCode.STORAGE_FULL;
            default -> ErrorCode.IO_FAILURE;
        };
    }
}
