package io.grape.durability.checkpoint;

import io.grape.common.FaultException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.StoreImage;
import java.lang.foreign.Arena;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies every block of the checkpoint loaded at startup, in the background. Later checkpoints keep the checksums of unchanged
 * blocks, so they need to verify only the blocks that they give a new checksum.
 *
 * <p>Unless the {@link DamageTracker} tolerates it, a mismatch is recorded on disk for the next startup and thrown, which
 * quarantines the replica. Thread-safe.
 */
public final class CheckpointVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointVerifier.class);

    /** Bounds the delay that {@link #findDamagedPoints} adds to startup, and {@link #diagnose} to the apply thread. */
    private static final long MAX_UNTHROTTLED_BYTES = 64L << 20;

    private final @Nullable CheckpointManifest manifest;
    private final CheckpointDirectory directory;

    /** By directory name, the stores that are neither verified nor replaced. */
    private final Map<String, StoreSection> unverified = new ConcurrentHashMap<>();

    /** @param manifest the recovered manifest, or null if there is nothing to verify */
    public CheckpointVerifier(@Nullable CheckpointManifest manifest, CheckpointDirectory directory) {
        this.manifest = manifest;
        this.directory = directory;
        if (manifest != null) {
            manifest.stores().forEach(store -> unverified.put(store.directoryName(), store));
        }
    }

    /**
     * Verifies the checkpoint.
     *
     * @param shouldContinue receives the size of each block that was read; may sleep, and returns false to stop
     * @throws FaultException with {@code DATA_CORRUPT} on a mismatch
     */
    public void verifyAll(IntPredicate shouldContinue) {
        if (manifest != null
                && manifest.stores().stream().allMatch(store -> verify(store.directoryName(), null, shouldContinue))) {
            LOG.info("Checkpoint verified: group={} index={}", manifest.groupId(), manifest.index());
        }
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
            long remainingBytes = MAX_UNTHROTTLED_BYTES;
            for (StoreSection section : manifest.stores()) {
                try {
                    remainingBytes -= findDamagedPoints(section, checksums, remainingBytes);
                } catch (VectorsException ex) {
                    if (ex.reason() != Reason.CORRUPT_FILE) {
                        throw ex;
                    }
                }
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

    /** Stops verifying all stores but the given ones. Call before the files of the others are deleted. */
    void retain(Set<String> directoryNames) {
        unverified.keySet().retainAll(directoryNames);
    }

    /** Records corruption that the apply thread encountered, and describes it by its block if that is found soon. */
    public FaultException diagnose(VectorsException cause) {
        MutableLong readBytes = new MutableLong();
        try {
            verifyAll(bytes -> readBytes.addAndGet(bytes) < MAX_UNTHROTTLED_BYTES);
        } catch (FaultException corruption) {
            return corruption;
        }
        return recordCorruption(cause);
    }

    private FaultException recordCorruption(VectorsException cause) {
        FaultException corruption = FaultException.corrupt(String.valueOf(cause.getMessage()), cause);
        directory.markCorrupt(corruption);
        return corruption;
    }

    /**
     * Verifies one store, unless that is no longer needed. Fails like {@link #verifyAll}.
     *
     * @param later if not null, only the blocks that differ in this later image of the store are verified
     * @return false if {@code shouldContinue} stopped it
     */
    boolean verify(String directoryName, @Nullable StoreImage later, IntPredicate shouldContinue) {
        StoreSection section = unverified.get(directoryName);
        if (section == null) {
            return true;
        }
        try (Arena arena = Arena.ofConfined()) {
            IntPredicate isWanted = bytes -> shouldContinue.test(bytes) && unverified.containsKey(directoryName);
            if (!new BlockChecksums(arena)
                    .verify(section, directory.collections(), directory.damage(), later, isWanted)) {
                return !unverified.containsKey(directoryName);
            }
        } catch (FaultException corruption) {
            if (isNeeded(section, corruption)) {
                directory.markCorrupt(corruption);
                throw corruption;
            }
        } catch (VectorsException ex) {
            if (isNeeded(section, ex)) {
                throw ex.reason() == Reason.CORRUPT_FILE ? recordCorruption(ex) : ex;
            }
        }
        if (later == null) {
            unverified.remove(directoryName);
        }
        return true;
    }

    /** Returns whether the failure of a store matters. The files of one that has been replaced may have been deleted. */
    private boolean isNeeded(StoreSection section, RuntimeException failure) {
        return unverified.containsKey(section.directoryName())
                && !directory.damage().drops().tolerate(section.collectionId(), failure);
    }
}
