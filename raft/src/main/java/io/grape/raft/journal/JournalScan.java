package io.grape.raft.journal;

import io.grape.common.FaultException;
import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.raft.journal.segment.SegmentDirectory.LiveSegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a journal from its oldest segment to its end and distinguishes a torn tail from corruption. Read-only.
 *
 * <p>Batches carry consecutive ordinals. A break in the sequence is a torn tail unless later data proves that the
 * location had been synced: either an intact frame that was written only after its predecessor was synced, or a batch
 * header whose synced position is past the break. In that case acknowledged data may be corrupt (Alagappan et al.,
 * "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).
 *
 * <p>Confined to the thread that opens or inspects the journal.
 */
final class JournalScan {
    private final List<LiveSegment> live;
    private final RecordReplay replay;
    private final boolean tolerateCorruption;
    private final List<FaultException> corruptions = new ArrayList<>();
    private long nextOrdinal;
    private long frames;
    private long syncedPosition;

    /**
     * The end of the journal.
     *
     * @param last list index of the last segment
     * @param offset offset of the next frame in that segment
     * @param nextOrdinal ordinal of the next batch
     * @param frames number of batches read
     * @param tornBytes bytes from the end of valid data to the end of the segment if the tail is torn, otherwise 0
     * @param syncedPosition highest synced position recorded in a batch header
     */
    record End(int last, int offset, long nextOrdinal, long frames, long tornBytes, long syncedPosition) {}

    /**
     * @param live segments in ascending sequence order; a gap is classified like any other break
     * @param replay receives the records
     * @param tolerateCorruption whether corruption puts the groups under repair instead of failing the scan
     */
    JournalScan(List<LiveSegment> live, RecordReplay replay, boolean tolerateCorruption) {
        this.live = live;
        this.replay = replay;
        this.tolerateCorruption = tolerateCorruption;
    }

    /** Returns the corruption found by the scan. */
    List<FaultException> corruptions() {
        return corruptions;
    }

    /**
     * Scans the whole journal, which must have at least one segment.
     *
     * @throws FaultException DATA_CORRUPT, with segment, offset and group
     */
    End scan() {
        nextOrdinal = live.getFirst().header().firstOrdinal();
        int last = 0;
        int end = SegmentDescriptor.HEADER_LENGTH;
        long tornBytes = 0;
        while (true) {
            FrameReader reader = readerOf(last);
            end = readFrames(segmentOf(last), reader, end);
            int resumeOffset = FrameReader.NULL_OFFSET;
            if (!continuesAfter(last, end, reader)) {
                int corruptionsBefore = corruptions.size();
                tornBytes = classifyTail(last, end, reader);
                if (corruptions.size() == corruptionsBefore) {
                    break;
                }
                tornBytes = 0;
                resumeOffset = nextFrame(reader, end);
            }
            if (resumeOffset != FrameReader.NULL_OFFSET) {
                nextOrdinal = reader.ordinal(resumeOffset);
                end = resumeOffset;
            } else if (last + 1 < live.size()) {
                last++;
                nextOrdinal = live.get(last).header().firstOrdinal();
                end = SegmentDescriptor.HEADER_LENGTH;
            } else {
                break;
            }
        }
        if (segmentOf(last).unreadableEnd() > end) {
            throw unreadableTail(last, end);
        }
        replay.finish();
        return new End(last, end, nextOrdinal, frames, tornBytes, syncedPosition);
    }

    /**
     * Returns the offset of the next intact frame with at least the expected ordinal, or
     * {@link FrameReader#NULL_OFFSET}.
     */
    private int nextFrame(FrameReader reader, int from) {
        int found = reader.nextBatchHeader(from);
        while (found != FrameReader.NULL_OFFSET && !(reader.isFrame(found) && reader.ordinal(found) >= nextOrdinal)) {
            found = reader.nextBatchHeader(found + RecordDescriptor.ALIGNMENT);
        }
        return found;
    }

    private Segment segmentOf(int i) {
        return live.get(i).segment();
    }

    private FrameReader readerOf(int i) {
        Segment segment = segmentOf(i);
        return new FrameReader(segment.mapping(), segment.length(), segment.salt());
    }

    private int readFrames(Segment segment, FrameReader reader, int from) {
        int offset = from;
        while (reader.isFrame(offset) && reader.ordinal(offset) == nextOrdinal) {
            replay.replayFrame(segment, reader, offset);
            syncedPosition = Math.max(syncedPosition, reader.syncedPosition(offset));
            offset += reader.frameLength(offset);
            nextOrdinal++;
            frames++;
        }
        segment.setEnd(offset);
        return offset;
    }

    /** Returns whether segment {@code i} ends cleanly at the offset and another one follows. */
    private boolean continuesAfter(int i, int end, FrameReader reader) {
        if (i + 1 == live.size()) {
            return false;
        }
        SegmentDescriptor.Header next = live.get(i + 1).header();
        return next.sequence() == live.get(i).header().sequence() + 1
                && next.firstOrdinal() == nextOrdinal
                && reader.nextBatchHeader(end) == FrameReader.NULL_OFFSET;
    }

    /**
     * Returns the length of the torn tail at offset {@code end} of segment {@code i}, or reports corruption if that
     * location had been synced.
     */
    private long classifyTail(int i, int end, FrameReader reader) {
        long breakPosition = positionOf(i, end);
        boolean torn = reader.isBatchHeader(end) || reader.hasFirstRecord(end) || i + 1 < live.size();
        for (int later = i; later < live.size(); later++) {
            FrameReader candidate = later == i ? reader : readerOf(later);
            int from = later == i ? end + RecordDescriptor.ALIGNMENT : SegmentDescriptor.HEADER_LENGTH;
            int found = candidate.nextBatchHeader(from);
            while (found != FrameReader.NULL_OFFSET) {
                boolean wasSynced = candidate.syncedPosition(found) > breakPosition;
                boolean acknowledged = candidate.isFrame(found) && !candidate.acknowledgedOnWrite(found);
                if (wasSynced || acknowledged) {
                    onCorruption(corruptionError(i, end, reader, positionOf(later, found), wasSynced));
                    return 0;
                }
                torn = true;
                found = candidate.nextBatchHeader(found + RecordDescriptor.ALIGNMENT);
            }
        }
        // With no batch header of this generation, the rest is zeros, stale data or a partial header. The next batch
        // overwrites it.
        return torn ? segmentOf(i).length() - end : 0;
    }

    private void onCorruption(FaultException corruption) {
        if (!tolerateCorruption) {
            throw corruption;
        }
        corruptions.add(corruption);
        replay.onCorruption();
    }

    private FaultException corruptionError(int i, int end, FrameReader reader, long later, boolean wasSynced) {
        int record = end;
        if (reader.isBatchHeader(end)) {
            int found = reader.firstCorruptRecord(end);
            record = found == FrameReader.NULL_OFFSET ? end : found;
        }
        String description = "too few bytes for a record";
        if (record <= segmentOf(i).length() - RecordDescriptor.HEADER_LENGTH) {
            int type = RecordDescriptor.recordType(reader.buffer(), record);
            description = "a corrupt " + RecordDescriptor.nameOf(type)
                    + (type == RecordDescriptor.BATCH_HEADER || type == RecordDescriptor.BATCH_TRAILER
                            ? " affecting all groups in the batch"
                            : " of group " + RecordDescriptor.groupId(reader.buffer(), record)
                                    + " (according to its unverified header)");
        }
        return FaultException.corrupt(
                "journal segment " + segmentOf(i).path() + " (sequence "
                        + segmentOf(i).sequence() + ") is corrupt at offset " + record + ": expected batch "
                        + nextOrdinal + " at offset " + end + ", found " + description + ", but position " + later
                        + (wasSynced ? " records that this offset was synced" : " contains an intact later batch")
                        + (segmentOf(i).unreadableEnd() > end ? "; part of the file is unreadable" : "")
                        + ". Acknowledged entries of any group may be affected, so nothing was truncated:"
                        + " restore this node's data from its peers or from a backup",
                null);
    }

    /**
     * Creates the error for an unreadable tail. The end of the log is unknown, so continuing could lose acknowledged
     * entries.
     */
    private FaultException unreadableTail(int i, int end) {
        return FaultException.corrupt(
                "journal segment " + segmentOf(i).path() + " (sequence "
                        + segmentOf(i).sequence() + ") cannot be read after offset " + end + ", where batch "
                        + nextOrdinal + " would start: read errors extend to offset "
                        + segmentOf(i).unreadableEnd()
                        + ". Acknowledged entries of any group may be lost. Replace this node with one that has"
                        + " an empty data directory on another disk, or restore a backup",
                null);
    }

    private long positionOf(int i, int offset) {
        return live.get(i).header().basePosition() + offset;
    }
}
