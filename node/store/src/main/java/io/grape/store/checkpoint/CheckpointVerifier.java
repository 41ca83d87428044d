package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.StoreImage;
import java.lang.foreign.Arena;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies every block of the checkpoint loaded at startup. Verification is normally throttled in the background, but
 * must finish before the next checkpoint, which would otherwise give corrupt data valid checksums.
 *
 * <p>Unless the {@link DamageTracker} tolerates it, a mismatch is recorded on disk for the next startup and thrown, which
 * quarantines the replica. Thread-safe.
 */
public final class CheckpointVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointVerifier.class);

    /** Pause per block. Verifying a block takes about 0.3 ms, so this uses a small share of one core. */
    private static final long PAUSE_NS = 2_000_000;
    /** Bounds the delay that {@link #findDamagedPoints} adds to the startup of an intact replica. */
    private static final long MAX_STARTUP_BYTES = 64L << 20;

    private final @Nullable CheckpointManifest manifest;
    private final CheckpointDirectory directory;
    private volatile boolean done;

    /** @param manifest the recovered manifest, or null if there is nothing to verify */
    public CheckpointVerifier(@Nullable CheckpointManifest manifest, CheckpointDirectory directory) {
        this.manifest = manifest;
        this.directory = directory;
        this.done = manifest == null;
    }

    /**
     * Verifies the checkpoint, pausing after each block.
     *
     * @param cancelled returns true to stop early
     * @throws FaultException with {@code DATA_CORRUPT} on a mismatch
     */
    public void verifyThrottled(BooleanSupplier cancelled) {
        verify(cancelled, () -> LockSupport.parkNanos(PAUSE_NS));
    }

    /**
     * Tells the stores of a sole replica about damaged points before any write is admitted. Reads the blocks that the
     * checkpoint records as damaged, and a limited amount of the others. Leaves all other corruption to verification.
     */
    public void findDamagedPoints() {
        if (manifest == null || !directory.damage().toleratesDamage()) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            BlockChecksums checksums = new BlockChecksums(arena);
            long remainingBytes = MAX_STARTUP_BYTES;
            for (StoreSection section : manifest.stores()) {
                remainingBytes -= findDamagedPoints(section, checksums, remainingBytes);
            }
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
        }
    }

    /** Returns the number of bytes read. */
    private long findDamagedPoints(StoreSection section, BlockChecksums checksums, long maxBytes) {
        StoreImage image = section.image(directory.collections());
        long bytes = 0;
        for (int file = 0; file < section.checksums().length; file++) {
            int[] expected = section.checksums()[file];
            for (int block = 0; block < expected.length; block++) {
                if (bytes >= maxBytes && expected[block] != StoreSection.DAMAGED_BLOCK) {
                    continue;
                }
                try (ImageReader reader = image.open(file)) {
                    if (checksums.read(reader, image.fileBytes(file), block) != expected[block]) {
                        directory.damage().toleratesBlock(section, directory.collections(), file, block);
                    }
                }
                bytes += checksums.bytes().remaining();
            }
        }
        return bytes;
    }

    /** Verifies at full speed, unless already verified. Fails like {@link #verifyThrottled}. */
    void requireVerified() {
        tryVerify(() -> false);
    }

    /**
     * Like {@link #requireVerified}, but can be cancelled.
     *
     * @return whether verification completed
     */
    boolean tryVerify(BooleanSupplier cancelled) {
        verify(cancelled, () -> {});
        return done;
    }

    /** Locates and records corruption that the apply thread encountered, and returns its description. */
    public FaultException diagnose(VectorsException cause) {
        try {
            requireVerified();
        } catch (FaultException corruption) {
            return corruption;
        }
        return recordCorruption(cause);
    }

    /** Cancels verification because a snapshot has replaced the recovered state. */
    void supersede() {
        done = true;
    }

    private FaultException recordCorruption(VectorsException cause) {
        FaultException corruption = new FaultException(
                FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, String.valueOf(cause.getMessage()), cause);
        directory.markCorrupt(corruption);
        return corruption;
    }

    private void verify(BooleanSupplier cancelled, Runnable pause) {
        CheckpointManifest recovered = manifest;
        if (done || recovered == null) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            BlockChecksums checksums = new BlockChecksums(arena);
            for (StoreSection section : recovered.stores()) {
                if (!checksums.verify(
                        section,
                        directory.collections(),
                        directory.damage(),
                        () -> pauseAndContinue(cancelled, pause))) {
                    return;
                }
            }
        } catch (FaultException corruption) {
            if (done) {
                return;
            }
            directory.markCorrupt(corruption);
            throw corruption;
        } catch (VectorsException ex) {
            if (done) {
                // The checkpoint is already verified or superseded, so its files may have been deleted.
                return;
            }
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            throw recordCorruption(ex);
        }
        done = true;
        LOG.info("Checkpoint verified: group={} index={}", recovered.groupId(), recovered.index());
    }

    private boolean pauseAndContinue(BooleanSupplier cancelled, Runnable pause) {
        pause.run();
        return !done && !cancelled.getAsBoolean();
    }
}
