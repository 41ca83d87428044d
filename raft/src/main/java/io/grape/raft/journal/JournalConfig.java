package io.grape.raft.journal;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Configuration of one journal.
 *
 * @param directory segment directory; must contain nothing else
 * @param nodeId owning node, checked against the segment headers
 * @param pipelineId owning pipeline, checked against the segment headers
 * @param segmentBytes segment file size; a power of two, fixed when the journal is created
 * @param maxBatchBytes maximum size of a batch frame; must fit in a segment
 * @param maxEntryBytes maximum size of an entry payload; must fit in a batch
 * @param backEnd how batches are written
 * @param syncPolicy when writes may be acknowledged
 * @param asyncSyncIntervalNs interval between syncs under {@link SyncPolicy#ASYNC}
 * @param minFreeBytes free space that must remain on the volume when a segment is created
 * @param salt random number that differs on every open; salts the checksums of a new journal and identifies the
 *     batches written since this open
 * @param maxAmplification ratio of segment bytes to live bytes above which entries are copied forward
 */
public record JournalConfig(
        Path directory,
        int nodeId,
        int pipelineId,
        int segmentBytes,
        int maxBatchBytes,
        int maxEntryBytes,
        JournalBackEnd backEnd,
        SyncPolicy syncPolicy,
        long asyncSyncIntervalNs,
        long minFreeBytes,
        int salt,
        int maxAmplification) {

    /** Minimum segment size. */
    public static final int MIN_SEGMENT_BYTES = 1 << 12;

    /** Maximum segment size. */
    public static final int MAX_SEGMENT_BYTES = 1 << 30;

    public JournalConfig {
        require(
                Integer.bitCount(segmentBytes) == 1
                        && segmentBytes >= MIN_SEGMENT_BYTES
                        && segmentBytes <= MAX_SEGMENT_BYTES,
                "journal.segmentBytes must be a power of two from 4 KiB to 1 GiB, not " + segmentBytes);
        require(
                maxBatchBytes <= segmentBytes - SegmentDescriptor.HEADER_LENGTH - RecordDescriptor.FRAME_OVERHEAD,
                "journal.maxBatchBytes " + maxBatchBytes + " does not fit into a segment of " + segmentBytes);
        require(
                maxEntryBytes >= 0 && maxEntryBytes <= maxBatchBytes - entryOverhead(),
                "journal.maxEntryBytes " + maxEntryBytes + " does not fit into a batch of " + maxBatchBytes);
        require(asyncSyncIntervalNs > 0, "journal.asyncSyncIntervalNs must be positive, not " + asyncSyncIntervalNs);
        require(maxAmplification >= 2, "journal.maxAmplification must be at least 2, not " + maxAmplification);
        require(minFreeBytes >= 0, "journal.minFreeBytes must not be negative: " + minFreeBytes);
    }

    /**
     * Returns the defaults: 64 MiB segments, batches up to 16 MiB, entries up to 4 MiB, positional writes and
     * {@link SyncPolicy#FORCE}.
     */
    public static JournalConfig defaults(Path directory, int nodeId, int pipelineId) {
        return new JournalConfig(
                directory,
                nodeId,
                pipelineId,
                64 << 20,
                16 << 20,
                4 << 20,
                JournalBackEnd.WRITE,
                SyncPolicy.FORCE,
                10_000_000L,
                256L << 20,
                0,
                4);
    }

    /** Returns a copy with the given sizes. */
    public JournalConfig withSizes(int newSegmentBytes, int newMaxBatchBytes, int newMaxEntryBytes) {
        return with(copy -> {
            copy.segmentBytes = newSegmentBytes;
            copy.maxBatchBytes = newMaxBatchBytes;
            copy.maxEntryBytes = newMaxEntryBytes;
        });
    }

    /** Returns a copy with the given back end. */
    public JournalConfig withBackEnd(JournalBackEnd newBackEnd) {
        return with(copy -> copy.backEnd = newBackEnd);
    }

    /** Returns a copy with the given sync policy. */
    public JournalConfig withSyncPolicy(SyncPolicy newSyncPolicy, long newAsyncSyncIntervalNs) {
        return with(copy -> {
            copy.syncPolicy = newSyncPolicy;
            copy.asyncSyncIntervalNs = newAsyncSyncIntervalNs;
        });
    }

    /** Returns a copy with the given minimum free space and salt. */
    public JournalConfig withMinFreeAndSalt(long newMinFreeBytes, int newSalt) {
        return with(copy -> {
            copy.minFreeBytes = newMinFreeBytes;
            copy.salt = newSalt;
        });
    }

    /** Returns the overhead of a single-entry batch: frame, record header, padding and one hard state. */
    private static int entryOverhead() {
        return RecordDescriptor.FRAME_OVERHEAD
                + RecordDescriptor.HEADER_LENGTH
                + RecordDescriptor.ALIGNMENT
                + RecordDescriptor.HARD_STATE_LENGTH;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, message);
        }
    }

    private JournalConfig with(Consumer<Draft> change) {
        Draft copy = new Draft();
        change.accept(copy);
        return new JournalConfig(
                directory,
                nodeId,
                pipelineId,
                copy.segmentBytes,
                copy.maxBatchBytes,
                copy.maxEntryBytes,
                copy.backEnd,
                copy.syncPolicy,
                copy.asyncSyncIntervalNs,
                copy.minFreeBytes,
                copy.salt,
                maxAmplification);
    }

    /** A mutable copy of the components that can be replaced. */
    private final class Draft {
        int segmentBytes = segmentBytes();
        int maxBatchBytes = maxBatchBytes();
        int maxEntryBytes = maxEntryBytes();
        JournalBackEnd backEnd = backEnd();
        SyncPolicy syncPolicy = syncPolicy();
        long asyncSyncIntervalNs = asyncSyncIntervalNs();
        long minFreeBytes = minFreeBytes();
        int salt = salt();
    }
}
