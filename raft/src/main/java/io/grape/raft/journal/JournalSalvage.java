package io.grape.raft.journal;

import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Reads every record of a damaged journal that passes its own checksum, and works out what the others can have held.
 *
 * <p>A lost entry in the middle of a log shows as a missing index. Lost entries at its end do not, so the end of a log
 * is known only if each damaged range is followed by a record that states it, or is known to have held something else.
 * Modifies no file. Not thread-safe.
 */
public final class JournalSalvage implements AutoCloseable {
    private final SalvagedSegments segments = new SalvagedSegments();
    private final Map<Integer, SalvagedLog> logs = new TreeMap<>();
    private final List<LostEntry> lostEntries = new ArrayList<>();
    private long syncedPosition;

    /** Position of the last damaged range with unknown contents, or -1. */
    private long lastGapPosition = -1;

    private boolean isDamaged;

    /** A single damaged record, whose unverified header names the next entry of a group. */
    private record LostEntry(long position, int groupId, long index) {}

    private JournalSalvage() {}

    /** Reads the journal in a directory. A missing journal has no records, and the end of every log is unknown. */
    public static JournalSalvage read(Path directory) throws IOException {
        JournalSalvage journal = new JournalSalvage();
        try {
            journal.load(JournalRebuild.currentDirectory(directory));
            return journal;
        } catch (IOException | RuntimeException e) {
            CloseHelper.close(e::addSuppressed, journal);
            throw e;
        }
    }

    /** Returns the ids of the groups that have records. */
    public Set<Integer> groupIds() {
        return Set.copyOf(logs.keySet());
    }

    /** Returns a group's log, which is empty if it has no records. */
    public SalvagedLog log(int groupId) {
        return Objects.requireNonNullElseGet(logs.get(groupId), () -> new SalvagedLog(groupId, segments));
    }

    /**
     * Returns whether a group certainly had no durable entry beyond its {@linkplain SalvagedLog#lastIndex last index} and
     * its checkpoint.
     *
     * @param checkpointIndexes returns the index of any group's latest checkpoint, or 0
     */
    public boolean isEndKnown(int groupId, IntToLongFunction checkpointIndexes) {
        long statedAt = log(groupId).lastIndexPosition();
        return lastGapPosition < statedAt
                && lostEntries.stream()
                        .allMatch(lost -> lost.position() < statedAt || isConfirmed(lost, checkpointIndexes));
    }

    /** The header may be the damaged part, so it is trusted only if the entry existed and is nowhere else. */
    private boolean isConfirmed(LostEntry lost, IntToLongFunction checkpointIndexes) {
        SalvagedLog log = log(lost.groupId());
        return log.entry(lost.index()) == null
                && lost.index() <= Math.max(log.lastIndex(), checkpointIndexes.applyAsLong(lost.groupId()));
    }

    private void load(Path directory) throws IOException {
        Optional<SyncMark> mark = SyncMark.read(directory);
        segments.load(directory, mark);
        List<SalvagedSegments.File> files = segments.all();
        syncedPosition = mark.map(SyncMark::position).orElse(0L);
        files.forEach(file -> findSyncedPosition(file.reader()));
        for (int i = 0; i < files.size(); i++) {
            long endOrdinal = i + 1 < files.size() ? files.get(i + 1).header().firstOrdinal() : -1;
            if (!scan(files.get(i), endOrdinal)) {
                break;
            }
        }
        if (files.isEmpty() || (logs.isEmpty() && mark.isEmpty())) {
            lastGapPosition = Long.MAX_VALUE;
        }
    }

    private void findSyncedPosition(FrameReader reader) {
        int frame = reader.nextBatchHeader(SegmentDescriptor.HEADER_LENGTH);
        while (frame != FrameReader.NULL_OFFSET) {
            syncedPosition = Math.max(syncedPosition, reader.syncedPosition(frame));
            frame = reader.nextBatchHeader(frame + reader.frameLength(frame));
        }
    }

    /**
     * Replays a segment, and returns false if the journal ends in it.
     *
     * @param endOrdinal first ordinal of the next segment, or -1
     */
    private boolean scan(SalvagedSegments.File file, long endOrdinal) {
        FrameReader reader = file.reader();
        long base = file.header().basePosition();
        int offset = SegmentDescriptor.HEADER_LENGTH;
        int intactFrameEnd = 0;
        while (offset != FrameReader.NULL_OFFSET) {
            if (offset >= intactFrameEnd && reader.isFrame(offset)) {
                intactFrameEnd = offset + reader.frameLength(offset);
            }
            if (offset >= intactFrameEnd && base + offset >= syncedPosition && !isCutOff(file, offset)) {
                return false;
            }
            isDamaged |= offset >= intactFrameEnd;
            if (offset >= intactFrameEnd && !reader.isRecord(offset)) {
                int next = reader.nextRecord(offset);
                long end = next == FrameReader.NULL_OFFSET ? syncedPosition - base : next;
                onGap(reader.buffer(), offset, end - offset, base + offset);
                offset = next;
                continue;
            }
            int type = RecordDescriptor.recordType(reader.buffer(), offset);
            if (type == RecordDescriptor.BATCH_TRAILER) {
                if (reader.ordinal(offset) + 1 == endOrdinal) {
                    return true;
                }
            } else if (type != RecordDescriptor.BATCH_HEADER && type != RecordDescriptor.FILLER) {
                logs.computeIfAbsent(
                                RecordDescriptor.groupId(reader.buffer(), offset), id -> new SalvagedLog(id, segments))
                        .replay(reader.buffer(), offset, base + offset, isDamaged);
            }
            offset += RecordDescriptor.align(RecordDescriptor.length(reader.buffer(), offset));
        }
        return true;
    }

    /** Returns whether a truncated or unreadable part of a file may have held frames that follow an offset. */
    private static boolean isCutOff(SalvagedSegments.File file, int offset) {
        Segment segment = file.segment();
        boolean isTruncated = segment.length() < file.header().segmentLength();
        boolean isBlank =
                offset + Long.BYTES <= segment.length() && segment.buffer().getLong(offset) == 0;
        return segment.unreadableEnd() > offset || (isTruncated && !isBlank);
    }

    private void onGap(DirectBuffer buffer, int offset, long bytes, long position) {
        boolean isOneRecord = bytes >= RecordDescriptor.HEADER_LENGTH
                && offset + bytes <= buffer.capacity()
                && RecordDescriptor.align(RecordDescriptor.length(buffer, offset)) == bytes;
        if (isOneRecord) {
            int type = RecordDescriptor.recordType(buffer, offset);
            int groupId = RecordDescriptor.groupId(buffer, offset);
            long index = RecordDescriptor.index(buffer, offset);
            if (bytes == fixedLength(type)) {
                // Type and length agree that it was no entry. Every client write is longer.
                return;
            }
            if (type == RecordDescriptor.ENTRY && index == log(groupId).state().lastIndex + 1) {
                lostEntries.add(new LostEntry(position, groupId, index));
                return;
            }
        }
        lastGapPosition = position;
    }

    private static int fixedLength(int type) {
        return switch (type) {
            case RecordDescriptor.BATCH_HEADER -> RecordDescriptor.BATCH_HEADER_LENGTH;
            case RecordDescriptor.BATCH_TRAILER -> RecordDescriptor.BATCH_TRAILER_LENGTH;
            case RecordDescriptor.HARD_STATE -> RecordDescriptor.HARD_STATE_LENGTH;
            case RecordDescriptor.SNAPSHOT_MARK -> RecordDescriptor.SNAPSHOT_MARK_LENGTH;
            case RecordDescriptor.GROUP_STATE -> RecordDescriptor.GROUP_STATE_LENGTH;
            case RecordDescriptor.INCARNATION -> RecordDescriptor.INCARNATION_LENGTH;
            default -> 0;
        };
    }

    @Override
    public void close() throws IOException {
        segments.close();
    }
}
