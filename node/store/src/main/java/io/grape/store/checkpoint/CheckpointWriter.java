package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a captured state durable by syncing and checksumming the store files and then writing the manifest. The
 * stores accept writes throughout.
 *
 * <p>{@link Checkpointer} serializes the writes.
 */
final class CheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    /** Pause per checksummed byte (about 1 ms per MiB), which leaves CPU time for client requests. */
    private static final long READ_PAUSE_NS = 1;

    private final CheckpointDirectory directory;
    private final CheckpointVerifier before;
    private final CheckpointStep.Listener steps;
    private final LongSupplier journalPosition;

    /**
     * @param before verifies the recovered checkpoint before it is replaced
     * @param journalPosition total bytes written to the journal; called on the writing thread
     */
    CheckpointWriter(
            CheckpointDirectory directory,
            CheckpointVerifier before,
            CheckpointStep.Listener steps,
            LongSupplier journalPosition) {
        this.directory = directory;
        this.before = before;
        this.steps = steps;
        this.journalPosition = journalPosition;
    }

    /**
     * Writes a checkpoint, throttled by {@link CheckpointPace}.
     *
     * @param newest the latest durable checkpoint, or null
     * @param hasNoTime returns true to cancel verification of the recovered checkpoint
     * @param pause sleeps for the given number of nanoseconds, except during shutdown
     * @return the checkpoint, or null if it was superseded or verification was cancelled
     * @throws FaultException with {@code RETRY} severity if the disk is full, which keeps the previous checkpoint; or
     *     {@code FAIL_NODE} if a sync fails or the previous checkpoint is corrupt
     */
    @Nullable
    Checkpoint write(StateCapture capture, @Nullable Checkpoint newest, BooleanSupplier hasNoTime, LongConsumer pause) {
        steps.reached(CheckpointStep.CAPTURED);
        if (!before.isVerified(hasNoTime)) {
            LOG.info(
                    "Checkpoint skipped at shutdown because the previous one is not verified yet: index={}",
                    capture.index());
            return null;
        }
        CheckpointPace pace = new CheckpointPace(journalPosition, pause);
        List<StoreImage> images = new ArrayList<>();
        for (StoreSection store : capture.stores()) {
            StoreImage image = store.image(directory.collections());
            StoreSection earlier = durable(newest, store);
            image.writeAhead(earlier == null ? null : earlier.manifest(), pace);
            directory.files().forceStore(image);
            images.add(image);
        }
        forceNames();
        steps.reached(CheckpointStep.STORES_FORCED);
        List<StoreSection> sections = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            BlockChecksums sums = new BlockChecksums(arena);
            for (int i = 0; i < images.size(); i++) {
                StoreSection store = capture.stores().get(i);
                sections.add(new StoreSection(
                        store.collectionId(),
                        store.installedAt(),
                        store.shape(),
                        store.manifest(),
                        sums.of(images.get(i), durable(newest, store), bytes -> pause.accept(READ_PAUSE_NS * bytes))));
            }
        }
        steps.reached(CheckpointStep.CHECKSUMMED);
        CheckpointManifest manifest = new CheckpointManifest(
                capture.groupId(), capture.index(), capture.term(), capture.membership(), capture.state(), sections);
        if (!directory.write(manifest)) {
            return null;
        }
        return Checkpoint.of(manifest);
    }

    /**
     * Deletes the files that a checkpoint makes obsolete. Call only after publishing it, so that any reader of the
     * previous checkpoint has registered its directories as in use.
     *
     * @param alsoInUse directories of stores that are open or being streamed to a follower
     */
    void removeReplaced(Checkpoint written, Supplier<Set<String>> alsoInUse) {
        directory.removeOthers(written.manifest(), alsoInUse);
    }

    /** Returns the store's section in the latest checkpoint, or null. */
    private static @Nullable StoreSection durable(@Nullable Checkpoint newest, StoreSection store) {
        if (newest != null) {
            for (StoreSection known : newest.manifest().stores()) {
                if (known.directoryName().equals(store.directoryName())) {
                    return known;
                }
            }
        }
        return null;
    }

    /** Records that an installed snapshot is now the latest checkpoint. Thread-safe. */
    void installed() {
        before.supersede();
    }

    /** Makes the store directories created since the last checkpoint durable. */
    private void forceNames() {
        try {
            directory.files().forceDirectory(directory.collections());
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot sync " + directory.collections(), ex);
        }
    }
}
