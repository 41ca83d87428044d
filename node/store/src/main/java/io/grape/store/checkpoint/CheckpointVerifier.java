package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.Arena;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares every block of the checkpoint that a start found with its checksum: beside the running node and with pauses, or at
 * once when the next checkpoint is to take its place. For that one is summed up from the same files: it would give damage a
 * good checksum.
 *
 * <p>A difference is noted, so that the next start knows of it, and thrown: the owner stops the node. Any thread.
 */
final class CheckpointVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointVerifier.class);

    /** A MiB takes about 0.3 ms, so this leaves most of a core to others. */
    private static final long PAUSE_NS = 2_000_000;

    private final @Nullable CheckpointManifest manifest;
    private final CheckpointDirectory directory;
    private volatile boolean done;

    /**
     * @param manifest what the start found, or null
     */
    CheckpointVerifier(@Nullable CheckpointManifest manifest, CheckpointDirectory directory) {
        this.manifest = manifest;
        this.directory = directory;
        this.done = manifest == null;
    }

    /**
     * With pauses.
     *
     * @param stopped ends it early
     * @throws FaultException DATA_CORRUPT, naming file, offset, expected and actual
     */
    void verifySlowly(BooleanSupplier stopped) {
        verify(stopped, () -> LockSupport.parkNanos(PAUSE_NS));
    }

    /** At once, unless it is done already; throws as {@link #verifySlowly}. */
    void requireVerified() {
        isVerified(() -> false);
    }

    /**
     * As {@link #requireVerified}, if there is time for it.
     *
     * @return whether all was read and is right
     */
    boolean isVerified(BooleanSupplier stopped) {
        verify(stopped, () -> {});
        return done;
    }

    /** What the apply thread stumbled over, as damage with its place; noted. */
    FaultException blame(VectorsException found) {
        try {
            requireVerified();
        } catch (FaultException damage) {
            return damage;
        }
        return noted(found);
    }

    /** A snapshot has taken the place of the state: what it came from is of no use any more. */
    void supersede() {
        done = true;
    }

    private FaultException noted(VectorsException found) {
        FaultException damage = new FaultException(
                FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, String.valueOf(found.getMessage()), found);
        directory.noteDamage(damage);
        return damage;
    }

    private void verify(BooleanSupplier stopped, Runnable pause) {
        CheckpointManifest recovered = manifest;
        if (done || recovered == null) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            BlockChecksums checksums = new BlockChecksums(arena);
            for (StoreSection section : recovered.stores()) {
                if (!checksums.verify(section, directory.collections(), () -> goesOn(stopped, pause))) {
                    return;
                }
            }
        } catch (FaultException damage) {
            if (done) {
                return;
            }
            directory.noteDamage(damage);
            throw damage;
        } catch (VectorsException ex) {
            if (done) {
                // Its files may be removed from then on.
                return;
            }
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            throw noted(ex);
        }
        done = true;
        LOG.info("checkpoint verified group={} index={}", recovered.groupId(), recovered.index());
    }

    private boolean goesOn(BooleanSupplier stopped, Runnable pause) {
        pause.run();
        return !done && !stopped.getAsBoolean();
    }
}
