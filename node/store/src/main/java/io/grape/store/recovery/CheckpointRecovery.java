package io.grape.store.recovery;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.RaftLog;
import io.grape.store.checkpoint.BlockChecksums;
import io.grape.store.checkpoint.Checkpoint;
import io.grape.store.checkpoint.CheckpointDirectory;
import io.grape.store.checkpoint.CheckpointManifest;
import io.grape.store.checkpoint.StoreOpener;
import io.grape.store.checkpoint.StoreSection;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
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
            return load(machine, log, scan);
        } catch (FaultException corruption) {
            if (corruption.code() != ErrorCode.DATA_CORRUPT) {
                throw corruption;
            }
            discardCorrupt(scan.highestIndex(), log, startRepair, corruption);
            return null;
        }
    }

    private void discardCorrupt(
            long index, RaftLog log, @Nullable LongConsumer startRepair, FaultException corruption) {
        if (log.firstIndex() == 1 && log.lastIndex() >= index) {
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

    private @Nullable Checkpoint load(StateMachine machine, RaftLog log, CheckpointDirectory.ScanResult scan) {
        CheckpointManifest manifest = scan.manifest();
        if (manifest == null && scan.corruption() != null) {
            throw scan.corruption();
        }
        long index = manifest == null ? 0 : manifest.index();
        if (log.firstIndex() > index + 1) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.DATA_CORRUPT,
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
        Map<Integer, CollectionStore> stores = openStores(manifest);
        Set<String> referenced = new HashSet<>();
        manifest.stores().forEach(store -> referenced.add(store.directoryName()));
        directory.removeUnreferenced(referenced, index);
        directory.rewriteIfCorrupt(manifest);
        machine.load(manifest.index(), manifest.state(), stores);
        LOG.info(
                "Checkpoint loaded: group={} index={} term={} collections={} points={}",
                manifest.groupId(),
                manifest.index(),
                manifest.term(),
                stores.size(),
                machine.stores().points());
        return Checkpoint.of(manifest);
    }

    /** Opens all stores in a manifest. On failure, closes those already opened. */
    public Map<Integer, CollectionStore> openStores(CheckpointManifest manifest) {
        Map<Integer, CollectionStore> stores = new TreeMap<>();
        try {
            for (StoreSection section : manifest.stores()) {
                stores.put(
                        section.collectionId(),
                        opener.open(directory.collections().resolve(section.directoryName()), section));
            }
            // The JVM reports a fault on a mapped page at the next safepoint, so trigger one here.
            LockSupport.parkNanos(1);
            return stores;
        } catch (InternalError ex) {
            stores.values().forEach(CollectionStore::close);
            throw diagnoseMappingFault(manifest, ex);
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
    private FaultException diagnoseMappingFault(CheckpointManifest manifest, InternalError cause) {
        try {
            for (StoreSection section : manifest.stores()) {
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
