package io.grape.durability.checkpoint;

import io.grape.common.FaultException;
import io.grape.store.capacity.ClientPressure;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a captured state durable by syncing and checksumming the store files and then writing the manifest. The
 * stores accept writes throughout.
 *
 * <p>{@link Checkpointer} serializes the writes.
 */
public final class CheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    /** Pause per checksummed byte (about 1 ms per MiB), which leaves CPU time for client requests. */
    private static final long READ_PAUSE_PER_BYTE_NS = 1;

    /** A store up to this size is synced in one step. */
    private static final long MAX_SINGLE_SYNC_BYTES = 512 << 10;

    private final CheckpointDirectory directory;
    private final CheckpointVerifier verifier;
    private final LongSupplier journalPosition;
    private final ClientPressure pressure;

    /**
     * @param verifier verifies recovered blocks before they get a new checksum
     * @param journalPosition total bytes written to the journal; called on the writing thread
     */
    public CheckpointWriter(
            CheckpointDirectory directory,
            CheckpointVerifier verifier,
            LongSupplier journalPosition,
            ClientPressure pressure) {
        this.directory = directory;
        this.verifier = verifier;
        this.journalPosition = journalPosition;
        this.pressure = pressure;
    }

    /**
     * Writes a checkpoint, throttled by {@link CheckpointThrottle}.
     *
     * @param newest the latest durable checkpoint, or null
     * @param cancelled returns true to cancel verification of the recovered checkpoint
     * @param pause sleeps for the given number of nanoseconds, except during shutdown
     * @return the checkpoint, or null if it was superseded, verification was cancelled or a dropped collection is damaged
     * @throws FaultException with {@code RETRY} severity if the disk is full, which keeps the previous checkpoint; or
     *     {@code FAIL_NODE} if a sync fails or the previous checkpoint is corrupt
     */
    public @Nullable Checkpoint write(
            StateCapture capture, @Nullable Checkpoint newest, BooleanSupplier cancelled, LongConsumer pause) {
        directory.reached(CheckpointStep.CAPTURED);
        DamageTracker damage = directory.damage();
        Map<String, StoreSection> previousSections = sectionsByDirectory(newest);
        if (!damage.drops().isEmpty() || !syncStores(capture, previousSections, pause)) {
            return null;
        }
        directory.reached(CheckpointStep.STORES_SYNCED);
        List<StoreSection> stale =
                capture.stores().stream().filter(damage::takeStaleChecksums).toList();
        Checkpoint written = null;
        try {
            List<StoreSection> sections = checksumStores(capture, previousSections, stale, cancelled, pause);
            written = sections == null ? null : writeManifest(capture, sections);
            return written;
        } finally {
            if (written == null) {
                stale.forEach(damage::restoreStaleChecksums);
            }
        }
    }

    /** Returns false if a dropped collection turns out to be damaged. */
    private boolean syncStores(StateCapture capture, Map<String, StoreSection> previousSections, LongConsumer pause) {
        CheckpointThrottle throttle = new CheckpointThrottle(journalPosition, pressure, pause);
        for (StoreSection store : capture.stores()) {
            try {
                sync(store, previousSections.get(store.directoryName()), throttle);
            } catch (VectorsException ex) {
                if (directory.damage().drops().tolerate(store.collectionId(), ex)) {
                    return false;
                }
                throw ex;
            }
        }
        syncStoreDirectories();
        return true;
    }

    /**
     * Returns the stores with their checksums, or null if the checkpoint must be skipped.
     *
     * @param stale the stores with new damage, in which every block gets a new checksum
     */
    private @Nullable List<StoreSection> checksumStores(
            StateCapture capture,
            Map<String, StoreSection> previousSections,
            List<StoreSection> stale,
            BooleanSupplier cancelled,
            LongConsumer pause) {
        List<StoreSection> sections = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            BlockChecksums checksums = new BlockChecksums(arena);
            for (StoreSection store : capture.stores()) {
                StoreImage image = store.image(directory.collections());
                boolean isStale = stale.contains(store);
                if (!verifier.verify(store.directoryName(), isStale ? null : image, _ -> !cancelled.getAsBoolean())) {
                    LOG.info(
                            "Checkpoint skipped at shutdown because the previous one is not verified yet: index={}",
                            capture.index());
                    return null;
                }
                try {
                    int[][] computed = checksums.compute(
                            image,
                            isStale ? null : previousSections.get(store.directoryName()),
                            directory.damage().handlerFor(store),
                            bytes -> pause.accept(READ_PAUSE_PER_BYTE_NS * bytes));
                    sections.add(
                            new StoreSection(store.collectionId(), store.installedAt(), store.manifest(), computed));
                } catch (VectorsException ex) {
                    if (directory.damage().drops().tolerate(store.collectionId(), ex)) {
                        return null;
                    }
                    throw ex;
                }
            }
        }
        directory.reached(CheckpointStep.CHECKSUMMED);
        return sections;
    }

    private @Nullable Checkpoint writeManifest(StateCapture capture, List<StoreSection> sections) {
        CheckpointManifest manifest = new CheckpointManifest(
                capture.groupId(), capture.index(), capture.term(), capture.membership(), capture.state(), sections);
        if (!directory.damage().drops().isEmpty() || !directory.write(manifest)) {
            return null;
        }
        Checkpoint written = Checkpoint.of(manifest);
        verifier.retain(sectionsByDirectory(written).keySet());
        return written;
    }

    private void sync(StoreSection store, @Nullable StoreSection previous, CheckpointThrottle throttle) {
        StoreImage image = store.image(directory.collections());
        StoreImage synced = previous == null ? null : previous.image(directory.collections());
        if (IntStream.range(0, image.fileCount()).mapToLong(image::fileBytes).sum() > MAX_SINGLE_SYNC_BYTES) {
            image.syncIncrementally(synced, throttle);
        }
        directory.files().syncStore(image.after(synced));
    }

    /**
     * Deletes the files that a checkpoint makes obsolete. Call only after publishing it, so that any reader of the
     * previous checkpoint has registered its directories as in use.
     *
     * @param alsoInUse directories of stores that are open or being streamed to a follower
     */
    void removeReplaced(Checkpoint written, Supplier<Set<String>> alsoInUse) {
        directory.removeObsolete(written.manifest(), alsoInUse);
    }

    private static Map<String, StoreSection> sectionsByDirectory(@Nullable Checkpoint checkpoint) {
        return checkpoint == null
                ? Map.of()
                : checkpoint.manifest().stores().stream()
                        .collect(Collectors.toMap(StoreSection::directoryName, section -> section));
    }

    /** Records that an installed snapshot is now the latest checkpoint. Thread-safe. */
    void onSnapshotInstalled() {
        verifier.retain(Set.of());
    }

    /** Makes the store directories created since the last checkpoint durable. */
    private void syncStoreDirectories() {
        try {
            directory.files().syncDirectory(directory.collections());
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot sync " + directory.collections(), ex);
        }
    }
}
