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
 * Makes a captured state durable: forces the stores' files, sums them up, writes the manifest; then removes what it replaces.
 *
 * <p>The stores go on meanwhile. Thread: the checkpointer's, or any one when nothing else runs.
 */
final class CheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    /** Pause for each byte that was read and summed up, 1 ms after a MiB: a processor is left to those who have clients waiting. */
    private static final long READ_PAUSE_NS = 1;

    private final CheckpointDirectory directory;
    private final CheckpointVerifier before;
    private final CheckpointStep.Listener steps;
    private final LongSupplier journalPosition;

    /**
     * @param before of the checkpoint that the first one takes the place of
     * @param journalPosition bytes that the journal has taken; asked by the thread that writes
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
     * Writes a checkpoint, in no more hurry than the journal asks for ({@link CheckpointPace}).
     *
     * @param newest    durable one, or null
     * @param hasNoTime ends the check of the one before
     * @param pause     takes nanoseconds of a pause, which it leaves out when the node stops
     * @return the checkpoint, or null if a newer one was installed meanwhile, or there was no time
     * @throws FaultException RETRY if there is no room: the one before stays; FAIL_NODE if a force failed, or the one before
     *     turns out to be damaged
     */
    @Nullable
    Checkpoint write(StateCapture capture, @Nullable Checkpoint newest, BooleanSupplier hasNoTime, LongConsumer pause) {
        steps.reached(CheckpointStep.CAPTURED);
        if (!before.isVerified(hasNoTime)) {
            LOG.info(
                    "checkpoint not taken index={}: the one before it is not checked yet, and the node stops",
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
     * Removes what a checkpoint replaces. Only once everybody finds it: whoever takes up the one before it until then names that as in use.
     *
     * @param alsoInUse directories of stores that are open, or that a stream to a follower still reads
     */
    void removeReplaced(Checkpoint written, Supplier<Set<String>> alsoInUse) {
        directory.removeOthers(written.manifest(), alsoInUse);
    }

    /** What is on disk of a store already. */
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

    /** A snapshot is the newest checkpoint. Any thread. */
    void installed() {
        before.supersede();
    }

    /** A store's directory may be new since the last checkpoint. */
    private void forceNames() {
        try {
            directory.files().forceDirectory(directory.collections());
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot force " + directory.collections(), ex);
        }
    }
}
