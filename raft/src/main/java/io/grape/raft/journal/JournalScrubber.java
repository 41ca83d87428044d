package io.grape.raft.journal;

import io.grape.common.FaultException;
import io.grape.platform.NativeMemory;
import io.grape.platform.TransientPages;
import io.grape.platform.file.IoErrors;
import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.raft.journal.segment.SegmentTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;

/**
 * Verifies the files of an open journal in repeated passes, and starts the repair of corrupt ones. It maps each file
 * itself, so the pipeline may recycle segments at any time. Confined to one background thread.
 */
public final class JournalScrubber {
    private static final int CORRUPT = -1;

    private final SegmentTable segments;
    private final JournalWriter writer;
    private long position;

    /** The write position at the start of the pass, so that it ends even if writes are faster; 0 between passes. */
    private long passEnd;

    JournalScrubber(JournalWriter writer) {
        this.segments = writer.segments();
        this.writer = writer;
    }

    /**
     * Verifies about {@code maxBytes} more.
     *
     * @return the number of bytes verified, or 0 once at the end of each pass
     * @throws FaultException with {@code IO_FAILURE} if a segment in use has been deleted or truncated
     */
    public long step(long maxBytes) {
        if (passEnd == 0) {
            passEnd = writer.writtenPosition();
            position = 0;
        }
        position = Math.max(position, segments.positionOf(segments.firstSequence(), 0));
        if (position >= passEnd) {
            passEnd = 0;
            return 0;
        }
        long sequence = segments.sequenceOf(position);
        int from = segments.offsetOf(position);
        Segment segment = segments.find(sequence);
        int end = segment == null ? 0 : segment.end();
        int next = segment == null ? 0 : verify(segment, from, (int) Math.min(end, from + maxBytes));
        position = next == CORRUPT || next >= end
                ? segments.positionOf(sequence + 1, 0)
                : segments.positionOf(sequence, next);
        return Math.max(1, next - from);
    }

    /** Verifies the frames that start in a range, and returns the offset after them. */
    private int verify(Segment segment, int from, int to) {
        long sequence = segments.sequenceOf(position);
        if (segment.unreadableEnd() > 0) {
            // Reading such a page through a mapping would crash the process, again after every restart.
            return report(sequence, segment.unreadableEnd() - 1);
        }
        try (Arena arena = Arena.ofConfined();
                FileChannel file = FileChannel.open(segment.path());
                TransientPages pages = new TransientPages()) {
            MemorySegment mapping = file.map(FileChannel.MapMode.READ_ONLY, 0, segment.length(), arena);
            NativeMemory.advise(mapping.address(), mapping.byteSize(), NativeMemory.Advice.RANDOM);
            pages.load(segment.path(), mapping, from, (long) to + RecordDescriptor.BATCH_HEADER_LENGTH);
            ByteBuffer bytes = mapping.asByteBuffer();
            if (from == 0 && SegmentDescriptor.decode(bytes) == null) {
                return report(sequence, 0);
            }
            FrameReader reader = new FrameReader(bytes, segment.length(), segment.salt());
            int offset = Math.max(from, SegmentDescriptor.HEADER_LENGTH);
            for (; offset < to; offset += reader.frameLength(offset)) {
                // The last frame may extend beyond the range.
                pages.load(segment.path(), mapping, to, (long) offset + reader.frameLength(offset));
                if (!reader.isFrame(offset)) {
                    return report(sequence, offset);
                }
            }
            return offset;
        } catch (IOException e) {
            if (e instanceof ClosedByInterruptException || sequence < segments.firstSequence()) {
                return segment.length();
            }
            throw FaultException.io(
                    "cannot read journal segment " + segment.path() + ": " + IoErrors.reason(e)
                            + ". Check the disk and restart the node",
                    e);
        }
    }

    private int report(long sequence, int offset) {
        writer.reportCorruption(segments.positionOf(sequence, offset));
        return CORRUPT;
    }
}
