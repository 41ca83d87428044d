package io.grape.raft.journal;

import io.grape.common.FaultException;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.raft.journal.segment.SegmentDirectory;
import io.grape.raft.journal.segment.SegmentDirectory.LiveSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prepares an existing journal for writing: truncates the torn tail found by {@link JournalScan} and syncs the rest.
 *
 * <p>Confined to the thread that opens the journal.
 */
final class JournalRecovery {
    private static final int ZEROS_BYTES = 1 << 16;

    private final JournalConfig config;
    private final SegmentDirectory directory;
    private final List<LiveSegment> live;
    private final RecordReplay replay;
    private final boolean tolerateCorruption;

    /**
     * The point at which writing resumes.
     *
     * @param segment the last segment, or null if the journal is empty
     * @param offset offset of the next frame
     * @param nextOrdinal ordinal of the next batch
     * @param journalSalt the journal's checksum salt
     * @param frames number of batches read
     * @param tornBytes bytes from the truncation point to the end of the segment; 0 if the tail was intact
     * @param corruptions corruption found; if there is any, writing resumes in a new segment
     */
    record Tail(
            @Nullable Segment segment,
            int offset,
            long nextOrdinal,
            int journalSalt,
            long frames,
            long tornBytes,
            List<FaultException> corruptions) {}

    /**
     * @param config journal configuration
     * @param directory the loaded segments, including any with reconstructed headers
     * @param replay receives the records
     * @param tolerateCorruption whether corruption puts the groups under repair instead of failing recovery
     */
    JournalRecovery(JournalConfig config, SegmentDirectory directory, RecordReplay replay, boolean tolerateCorruption) {
        this.tolerateCorruption = tolerateCorruption;
        this.config = config;
        this.directory = directory;
        this.live = directory.live();
        this.replay = replay;
    }

    /**
     * Replays the journal, truncates a torn tail and makes the remainder durable.
     *
     * @param syncedPosition a position that the journal must reach
     */
    Tail recover(long syncedPosition) throws IOException {
        if (live.isEmpty()) {
            requireEnd(0, syncedPosition);
            return new Tail(null, 0, 0, config.salt(), 0, 0, List.of());
        }
        JournalScan scan = new JournalScan(live, replay, tolerateCorruption);
        JournalScan.End end = scan.scan();
        requireEnd(live.get(end.last()).header().basePosition() + end.offset(), syncedPosition);
        Segment last = live.get(end.last()).segment();
        if (end.tornBytes() > 0) {
            zeroTail(last, end.offset());
        }
        for (LiveSegment retained : live.subList(0, end.last() + 1)) {
            int length = retained.segment().length();
            rewriteUnsynced(retained, end.syncedPosition(), retained.segment() == last ? end.offset() : length);
            // A killed process leaves its last writes in the page cache. They must be durable before they are used.
            retained.segment().file().sync();
        }
        int journalSalt = SegmentDescriptor.journalSaltOf(live.getFirst().header());
        List<FaultException> corruptions = new ArrayList<>(directory.corruptions());
        corruptions.addAll(scan.corruptions());
        return new Tail(last, end.offset(), end.nextOrdinal(), journalSalt, end.frames(), end.tornBytes(), corruptions);
    }

    private void requireEnd(long end, long syncedPosition) {
        if (end < syncedPosition) {
            throw FaultException.corrupt(
                    "the journal in " + config.directory() + " ends at position " + end + ", but had reached at least "
                            + syncedPosition + ": its last segment is corrupt or missing",
                    null);
        }
    }

    /**
     * Rewrites the data that no batch header proves to be synced. After a failed fsync the kernel marks the pages
     * clean, so they remain readable from the page cache but no later fsync writes them. A power failure would then
     * lose writes acknowledged since (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
     */
    private void rewriteUnsynced(LiveSegment retained, long syncedPosition, int end) throws IOException {
        int from = (int) Math.max(0, syncedPosition - retained.header().basePosition());
        if (from < end) {
            // Positional under either back end, because copying a mapping onto itself would not make its pages dirty.
            Segment segment = retained.segment();
            segment.file().write(segment.mapping().slice(from, end - from), from);
        }
    }

    /** Zeroes a torn tail so that its remains cannot be mistaken for a later batch. */
    private void zeroTail(Segment segment, int end) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        for (int offset = end; offset < segment.length(); offset += zeros.capacity()) {
            zeros.clear().limit(Math.min(zeros.capacity(), segment.length() - offset));
            segment.file().write(zeros, offset);
        }
    }
}
