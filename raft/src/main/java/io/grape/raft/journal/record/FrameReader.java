package io.grape.raft.journal.record;

import static io.grape.raft.journal.record.RecordDescriptor.ALIGNMENT;
import static io.grape.raft.journal.record.RecordDescriptor.BATCH_HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.BATCH_TRAILER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.FRAME_CRC_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.FRAME_LENGTH_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.FRAME_OVERHEAD;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.RECORD_TYPE_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.SYNCED_POSITION_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.platform.SaltedCrc;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates and reads the frames of one segment. Data is trusted only after its bounds and checksum are verified.
 *
 * <p>Not thread-safe. Never throws on invalid content, and never reads outside {@code [offset, limit)}.
 */
public final class FrameReader {
    /** Returned when no offset is found. */
    public static final int NULL_OFFSET = -1;

    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;
    private final int limit;
    private final int salt;
    private final SaltedCrc crc = new SaltedCrc();
    private final FrameDigest digest = new FrameDigest();

    /**
     * @param segment segment contents; the buffer's position and limit are ignored
     * @param limit end offset of the segment, exclusive
     * @param salt the segment's checksum salt
     */
    public FrameReader(ByteBuffer segment, int limit, int salt) {
        this.bytes = segment.duplicate();
        this.buffer = new UnsafeBuffer(segment, 0, limit);
        this.limit = limit;
        this.salt = salt;
    }

    /** Returns the segment's bytes. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns whether an intact BATCH_HEADER record with plausible fields begins at the offset. */
    public boolean isBatchHeader(int offset) {
        if (offset > limit - FRAME_OVERHEAD || RecordDescriptor.length(buffer, offset) != BATCH_HEADER_LENGTH) {
            return false;
        }
        return RecordDescriptor.recordType(buffer, offset) == RecordDescriptor.BATCH_HEADER
                && isIntact(offset, BATCH_HEADER_LENGTH)
                && isPlausible(offset);
    }

    /** Returns whether an intact record follows the place of a batch header, which shows that a frame was written there. */
    public boolean hasFirstRecord(int frame) {
        return frame <= limit - FRAME_OVERHEAD && isRecord(frame + BATCH_HEADER_LENGTH);
    }

    /** Returns whether an intact record begins at the offset, whatever the state of its frame. */
    public boolean isRecord(int offset) {
        if (offset > limit - HEADER_LENGTH) {
            return false;
        }
        int length = RecordDescriptor.length(buffer, offset);
        return length >= HEADER_LENGTH && length <= limit - offset && isIntact(offset, length);
    }

    /** Returns the offset of the next intact record other than a filler, or {@link #NULL_OFFSET}. */
    public int nextRecord(int from) {
        for (int offset = align(from); offset <= limit - HEADER_LENGTH; offset += ALIGNMENT) {
            int type = RecordDescriptor.recordType(buffer, offset);
            // Checked first, because a false length can make the checksum read megabytes.
            boolean isPlausible = type >= RecordDescriptor.ENTRY
                    && type <= RecordDescriptor.INCARNATION
                    && buffer.getShort(offset + RecordDescriptor.RESERVED_OFFSET) == 0;
            if (isPlausible && isRecord(offset)) {
                return offset;
            }
        }
        return NULL_OFFSET;
    }

    private boolean isPlausible(int offset) {
        int frameLength = frameLength(offset);
        return frameLength >= FRAME_OVERHEAD
                && frameLength <= limit - offset
                && frameLength == align(frameLength)
                && records(offset) >= 0;
    }

    /** Returns whether a complete, intact frame starts at the offset. */
    public boolean isFrame(int offset) {
        if (!isBatchHeader(offset)) {
            return false;
        }
        int frameLength = frameLength(offset);
        int trailer = offset + frameLength - BATCH_TRAILER_LENGTH;
        return RecordDescriptor.length(buffer, trailer) == BATCH_TRAILER_LENGTH
                && RecordDescriptor.recordType(buffer, trailer) == RecordDescriptor.BATCH_TRAILER
                && isIntact(trailer, BATCH_TRAILER_LENGTH)
                && RecordDescriptor.term(buffer, trailer) == ordinal(offset)
                && hasValidChecksum(offset, trailer)
                && recordsFillFrame(offset + BATCH_HEADER_LENGTH, trailer, records(offset));
    }

    /** Verifies each record, and the frame checksum in the trailer, which is a digest of the records' checksums. */
    private boolean hasValidChecksum(int frame, int trailer) {
        int frameLength = trailer + BATCH_TRAILER_LENGTH - frame;
        int expected = RecordDescriptor.intField(buffer, trailer, FRAME_CRC_OFFSET);
        digest.reset(salt, frameLength);
        digest.add(RecordDescriptor.crc(buffer, frame));
        return digestRecords(frame + BATCH_HEADER_LENGTH, trailer) == NULL_OFFSET && digest.value() == expected;
    }

    /**
     * Adds the checksums of a range of records to the digest. Returns the offset of the first invalid record, or
     * {@link #NULL_OFFSET}.
     */
    private int digestRecords(int from, int trailer) {
        int record = from;
        while (record < trailer) {
            int length = RecordDescriptor.length(buffer, record);
            if (length < HEADER_LENGTH
                    || length > trailer - record
                    || !isIntact(record, length)
                    || !hasZeroPadding(record, length)) {
                return record;
            }
            digest.add(RecordDescriptor.crc(buffer, record));
            record += align(length);
        }
        return NULL_OFFSET;
    }

    private boolean hasZeroPadding(int record, int length) {
        for (int offset = record + length; offset < record + align(length); offset++) {
            if (buffer.getByte(offset) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the offset of the first invalid record in a frame, or {@link #NULL_OFFSET} if all are valid. */
    public int firstCorruptRecord(int frame) {
        int trailer = frame + frameLength(frame) - BATCH_TRAILER_LENGTH;
        digest.reset(salt, frameLength(frame));
        int record = digestRecords(frame + BATCH_HEADER_LENGTH, trailer);
        if (record != NULL_OFFSET) {
            return record;
        }
        return isIntact(trailer, BATCH_TRAILER_LENGTH) ? NULL_OFFSET : trailer;
    }

    /** Returns the offset of the next intact BATCH_HEADER at or after the offset, or {@link #NULL_OFFSET}. */
    public int nextBatchHeader(int from) {
        for (int offset = align(from); offset <= limit - FRAME_OVERHEAD; offset += ALIGNMENT) {
            if (isBatchHeader(offset)) {
                return offset;
            }
        }
        return NULL_OFFSET;
    }

    /** Returns the ordinal of the frame at the given offset. */
    public long ordinal(int frame) {
        return RecordDescriptor.term(buffer, frame);
    }

    /** Returns the number of records in the frame at the given offset. */
    public long records(int frame) {
        return RecordDescriptor.index(buffer, frame);
    }

    /** Returns the length in bytes of the frame at the given offset. */
    public int frameLength(int frame) {
        return RecordDescriptor.intField(buffer, frame, FRAME_LENGTH_OFFSET);
    }

    /** Returns the journal's synced position at the time the batch was written. */
    public long syncedPosition(int frame) {
        return RecordDescriptor.longField(buffer, frame, SYNCED_POSITION_OFFSET);
    }

    /**
     * Returns whether the batch may have been written before its predecessor was synced, and so does not prove it
     * durable.
     */
    public boolean acknowledgedOnWrite(int frame) {
        return RecordDescriptor.intField(buffer, frame, RecordDescriptor.ACKNOWLEDGED_OFFSET)
                == RecordDescriptor.ACKNOWLEDGED_ON_WRITE;
    }

    private boolean isIntact(int record, int length) {
        return RecordDescriptor.crc(buffer, record)
                == crc.compute(bytes, record + RECORD_TYPE_OFFSET, record + length, salt, length);
    }

    private boolean recordsFillFrame(int from, int trailer, long expected) {
        int record = from;
        long count = 0;
        while (record < trailer) {
            int length = RecordDescriptor.length(buffer, record);
            if (length < HEADER_LENGTH || length > trailer - record) {
                return false;
            }
            record += align(length);
            count++;
        }
        return record == trailer && count == expected;
    }
}
