package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.RaftLog;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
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
 * Brings a group's state back to its newest checkpoint, before anything runs: what follows is replayed from the log.
 *
 * <p>The manifest's checksum is always checked here; the stores' blocks are checked afterwards by
 * {@link CheckpointVerifier}, so that the time of a start does not grow with the data.
 */
final class CheckpointRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointRecovery.class);

    private final CheckpointDirectory directory;
    private final StoreOpener opener;

    CheckpointRecovery(CheckpointDirectory directory, StoreOpener opener) {
        this.directory = directory;
        this.opener = opener;
    }

    /**
     * Loads the newest checkpoint into an empty state machine and removes what it does not name.
     *
     * <p>One that is damaged is done without where that loses nothing: if the log holds everything it is replayed from its
     * first entry; if there are peers the group begins anew and takes its state from them.
     *
     * @param log   of the group; must reach the checkpoint
     * @param anew  lets the log begin anew under repair, given the index of what was lost; null without peers
     * @return the checkpoint, or null if there is none and the log holds everything, or will get it
     * @throws FaultException DATA_CORRUPT, naming file, offset, expected and actual; nothing was removed then
     */
    @Nullable
    Checkpoint recover(StateMachine machine, RaftLog log, @Nullable LongConsumer anew) {
        CheckpointDirectory.Found found = directory.find();
        try {
            return load(machine, log, found);
        } catch (FaultException damage) {
            if (damage.code() != ErrorCode.DATA_CORRUPT) {
                throw damage;
            }
            doWithout(found.highestIndex(), log, anew, damage);
            return null;
        }
    }

    private void doWithout(long index, RaftLog log, @Nullable LongConsumer anew, FaultException damage) {
        if (log.firstIndex() == 1 && log.lastIndex() >= index) {
            LOG.error(
                    "checkpoint given up file={}: the log holds everything and is replayed; check this disk. text=\"{}\"",
                    directory.path(index),
                    damage.getMessage());
            directory.discardAll(index);
            directory.removeAllBut(Set.of(), 0);
            return;
        }
        if (anew == null) {
            throw new FaultException(
                    damage.severity(),
                    damage.code(),
                    damage.getMessage()
                            + ". This node has no peers to take its state from, and its log begins with entry "
                            + log.firstIndex() + ": restore a backup to an empty directory with './grape restore', and "
                            + "check this disk. Nothing was changed",
                    damage);
        }
        LOG.error(
                "checkpoint given up file={}: this replica takes the state from the other members, and neither votes nor"
                        + " leads until then; check this disk. text=\"{}\"",
                directory.path(index),
                damage.getMessage());
        // The log first: a death after it finds the damage once more, one before it too.
        anew.accept(index);
        directory.discardAll(index);
    }

    private @Nullable Checkpoint load(StateMachine machine, RaftLog log, CheckpointDirectory.Found found) {
        CheckpointManifest manifest = found.manifest();
        if (manifest == null && found.damage() != null) {
            throw found.damage();
        }
        long index = manifest == null ? 0 : manifest.index();
        if (log.firstIndex() > index + 1) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.DATA_CORRUPT,
                    (found.damage() == null ? "" : found.damage().getMessage() + "; ") + "the log begins with entry "
                            + log.firstIndex() + ", the newest readable checkpoint " + directory.path(index)
                            + " ends with entry " + index + ": entries " + (index + 1) + " to "
                            + (log.firstIndex() - 1) + " are in neither",
                    found.damage());
        }
        if (manifest == null) {
            directory.removeAllBut(Set.of(), 0);
            return null;
        }
        Map<Integer, CollectionStore> stores = open(manifest);
        Set<String> named = new HashSet<>();
        manifest.stores().forEach(store -> named.add(store.directoryName()));
        directory.removeAllBut(named, index);
        machine.load(manifest.index(), manifest.state(), id -> stores.getOrDefault(id, NoStore.INSTANCE));
        LOG.info(
                "checkpoint loaded group={} index={} term={} collections={} points={}",
                manifest.groupId(),
                manifest.index(),
                manifest.term(),
                stores.size(),
                machine.catalog().points());
        return Checkpoint.of(manifest);
    }

    /** Opens every store of a manifest, or none. */
    Map<Integer, CollectionStore> open(CheckpointManifest manifest) {
        Map<Integer, CollectionStore> stores = new TreeMap<>();
        try {
            for (StoreSection section : manifest.stores()) {
                stores.put(
                        section.collectionId(),
                        opener.open(directory.collections().resolve(section.directoryName()), section));
            }
            // The JVM tells of a page that was not there at the next safepoint: this is one.
            LockSupport.parkNanos(1);
            return stores;
        } catch (InternalError ex) {
            stores.values().forEach(CollectionStore::close);
            throw unreadable(manifest, ex);
        } catch (VectorsException ex) {
            stores.values().forEach(CollectionStore::close);
            throw notOpened(manifest, ex);
        } catch (RuntimeException ex) {
            stores.values().forEach(CollectionStore::close);
            throw ex;
        }
    }

    /** A load from a mapping met a page that the disk does not give. Only where reads find it, too, is it damage of that file. */
    private FaultException unreadable(CheckpointManifest manifest, InternalError cause) {
        try {
            for (StoreSection section : manifest.stores()) {
                new BlockChecksums().verify(section, directory.collections(), () -> true);
            }
        } catch (FaultException damage) {
            damage.addSuppressed(cause);
            return damage;
        } catch (VectorsException found) {
            found.addSuppressed(cause);
            return notOpened(manifest, found);
        }
        throw cause;
    }

    private FaultException notOpened(CheckpointManifest manifest, VectorsException cause) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                codeOf(cause.reason()),
                "checkpoint " + directory.path(manifest.index()) + " cannot be opened: " + cause.getMessage(),
                cause);
    }

    private static ErrorCode codeOf(Reason reason) {
        return switch (reason) {
            case CORRUPT_FILE, SHAPE_MISMATCH -> ErrorCode.DATA_CORRUPT;
            case UNSUPPORTED_VERSION -> ErrorCode.DATA_FORMAT_UNSUPPORTED;
            case DISK_FULL, BUDGET_EXCEEDED -> ErrorCode.STORAGE_FULL;
            default -> ErrorCode.IO_FAILURE;
        };
    }
}
