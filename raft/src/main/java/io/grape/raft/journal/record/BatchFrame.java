package io.grape.raft.journal.record;

import static io.grape.raft.journal.record.RecordDescriptor.ACKNOWLEDGED_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.BATCH_HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.BATCH_TRAILER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.CRC_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.FRAME_CRC_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.FRAME_LENGTH_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.OPEN_ID_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.RECORD_TYPE_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.SYNCED_POSITION_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.TRAILER_PADDING_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import io.grape.platform.SaltedCrc;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The batch being staged: contiguous records in one off-heap buffer, with space reserved for the frame header and
 * trailer.
 *
 * <p>Checksums are computed when the frame is sealed, because the salt depends on the target segment. Sealing reads
 * each byte once and may be repeated. Confined to the pipeline thread. Staging and sealing do not allocate.
 */
public final class BatchFrame {
    private static final int MAX_PADDING_BYTES = 4096;

    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;
    private final UnsafeBuffer paddedBuffer;
    private final SaltedCrc crc = new SaltedCrc();
    private final FrameDigest digest = new FrameDigest();
    private int limit = BATCH_HEADER_LENGTH;
    private final int openId;
    private int records;

    /**
     * @param capacityBytes maximum frame size, including header and trailer
     * @param openId random id chosen when the journal was opened
     */
    public BatchFrame(int capacityBytes, int openId) {
        this.openId = openId;
        // The capacity includes the trailer, so sealing cannot fail.
        this.bytes = NativeMemory.allocateSparse(align(capacityBytes) + MAX_PADDING_BYTES)
                .order(LITTLE_ENDIAN);
        this.buffer = new UnsafeBuffer(bytes, 0, align(capacityBytes));
        this.paddedBuffer = new UnsafeBuffer(bytes);
    }

    /** Returns the buffer that contains the staged records. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the number of records staged. */
    public int records() {
        return records;
    }

    /** Returns the length the frame would have if sealed now. */
    @HotPath
    public int frameLength() {
        return limit + BATCH_TRAILER_LENGTH;
    }

    /** Returns the bytes available for further records, including their padding. */
    @HotPath
    public int remaining() {
        return buffer.capacity() - frameLength();
    }

    /**
     * Stages a record with its payload. The caller has checked {@link #remaining()}.
     *
     * @param types {@link RecordDescriptor#types}
     * @return offset of the record in {@link #buffer()}
     */
    @HotPath
    public int stage(int types, int groupId, long term, long index, DirectBuffer payload, int offset, int length) {
        int record = stage(types, groupId, term, index, HEADER_LENGTH + length);
        buffer.putBytes(record + HEADER_LENGTH, payload, offset, length);
        return record;
    }

    /**
     * Stages a record with an uninitialized payload, which the caller fills with {@link #putInt} and
     * {@link #putLong}.
     *
     * @param types {@link RecordDescriptor#types}
     * @param recordLength length of header and payload
     * @return offset of the record in {@link #buffer()}
     */
    @HotPath
    public int stage(int types, int groupId, long term, long index, int recordLength) {
        int record = limit;
        int end = record + align(recordLength);
        if (end > record + recordLength) {
            // Padding is not checksummed, so readers require it to be zero. Clear any bytes left by an earlier batch.
            buffer.putLong(end - Long.BYTES, 0L, LITTLE_ENDIAN);
        }
        RecordDescriptor.putHeader(buffer, record, recordLength, types, groupId, term, index);
        limit = end;
        records++;
        return record;
    }

    /** Sets a four-byte field of a staged record. */
    @HotPath
    public void putInt(int record, int field, int value) {
        buffer.putInt(record + field, value, LITTLE_ENDIAN);
    }

    /** Sets an eight-byte field of a staged record. */
    @HotPath
    public void putLong(int record, int field, long value) {
        buffer.putLong(record + field, value, LITTLE_ENDIAN);
    }

    /**
     * Writes the frame header, the record checksums and the trailer.
     *
     * @param ordinal sequence number of the batch in the journal
     * @param salt salt of the target segment
     * @param ackMode {@link RecordDescriptor#ACKNOWLEDGED_ON_SYNC} or
     *     {@link RecordDescriptor#ACKNOWLEDGED_ON_WRITE}
     * @param syncedPosition journal position before which every byte is synced
     * @return the frame, between position and limit; valid until the next call on this object
     */
    @HotPath
    public ByteBuffer seal(long ordinal, int salt, int ackMode, long syncedPosition) {
        int end = frameLength();
        RecordDescriptor.putHeader(buffer, 0, BATCH_HEADER_LENGTH, RecordDescriptor.BATCH_HEADER, 0, ordinal, records);
        putInt(0, FRAME_LENGTH_OFFSET, end);
        putInt(0, ACKNOWLEDGED_OFFSET, ackMode);
        putLong(0, SYNCED_POSITION_OFFSET, syncedPosition);
        putInt(0, OPEN_ID_OFFSET - Integer.BYTES, 0);
        putInt(0, OPEN_ID_OFFSET, openId);
        digest.reset(salt, end);
        for (int record = 0; record < limit; record += align(RecordDescriptor.length(buffer, record))) {
            digest.add(sealRecord(record, salt));
        }
        RecordDescriptor.putHeader(
                buffer, limit, BATCH_TRAILER_LENGTH, RecordDescriptor.BATCH_TRAILER, 0, ordinal, records);
        putInt(limit, FRAME_CRC_OFFSET, digest.value());
        putInt(limit, TRAILER_PADDING_OFFSET, 0);
        sealRecord(limit, salt);
        bytes.limit(end).position(0);
        return bytes;
    }

    /** Extends the buffer returned by {@link #seal} with at most one page of zeros, which are not part of the frame. */
    @HotPath
    public void pad(int paddingBytes) {
        paddedBuffer.setMemory(frameLength(), paddingBytes, (byte) 0);
        bytes.limit(frameLength() + paddingBytes);
    }

    /** Discards the staged records. */
    @HotPath
    public void clear() {
        limit = BATCH_HEADER_LENGTH;
        records = 0;
    }

    @HotPath
    private int sealRecord(int record, int salt) {
        int length = RecordDescriptor.length(buffer, record);
        int value = crc.compute(bytes, record + RECORD_TYPE_OFFSET, record + length, salt, length);
        buffer.putInt(record + CRC_OFFSET, value, LITTLE_ENDIAN);
        return value;
    }
}
