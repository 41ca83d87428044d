package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION;
import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION_STATE_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION_STORAGE_ID_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.raft.core.identity.IncarnationTable;
import io.grape.raft.journal.record.BatchFrame;
import io.grape.raft.journal.record.RecordDescriptor;
import org.agrona.DirectBuffer;

/**
 * Persists a group's incarnation table as INCARNATION records, tracking staged and written state separately. Confined
 * to the pipeline thread.
 */
final class IncarnationRecords {
    private static final long NOTHING_WRITTEN = -1;

    private final int groupId;
    private final IncarnationTable current = new IncarnationTable();
    private final IncarnationTable written = new IncarnationTable();
    private boolean staged;
    private long framePosition = NOTHING_WRITTEN;

    IncarnationRecords(int groupId) {
        this.groupId = groupId;
    }

    /** Returns the table, including staged records. */
    IncarnationTable current() {
        return current;
    }

    /** Stages a record. The caller ensures that the frame has space for it. */
    void stage(BatchFrame frame, int nodeId, long storageId, long incarnation, int state) {
        stageRecord(frame, nodeId, storageId, incarnation, state);
        current.put(nodeId, storageId, incarnation, state);
        staged = true;
    }

    private void stageRecord(BatchFrame frame, int nodeId, long storageId, long incarnation, int state) {
        int record = frame.stage(INCARNATION, groupId, incarnation, nodeId, INCARNATION_LENGTH);
        frame.putLong(record, INCARNATION_STORAGE_ID_OFFSET, storageId);
        frame.putInt(record, INCARNATION_STATE_OFFSET, state);
        frame.putInt(record, INCARNATION_STATE_OFFSET + Integer.BYTES, 0);
    }

    /** Called after the batch has been written as a frame starting at the given position. */
    void onFlushed(long newFramePosition) {
        if (staged) {
            written.copyFrom(current);
            framePosition = newFramePosition;
            staged = false;
        }
    }

    /** Returns whether all records are as durable as the sync policy requires. */
    boolean areDurable(long durablePosition) {
        return !staged && durablePosition > framePosition;
    }

    /** Returns the number of bytes that {@link #stageWritten} adds to a frame. */
    int writtenLength() {
        return written.count() * align(INCARNATION_LENGTH);
    }

    /** Stages a copy of the written table, so that recovery does not depend on earlier segments. */
    void stageWritten(BatchFrame frame) {
        for (int slot = 0; slot < written.count(); slot++) {
            stageRecord(
                    frame,
                    written.nodeId(slot),
                    written.storageId(slot),
                    written.incarnation(slot),
                    written.state(slot));
        }
    }

    /** Applies a record read during recovery. */
    void replay(DirectBuffer buffer, int record) {
        current.put(
                (int) RecordDescriptor.index(buffer, record),
                RecordDescriptor.longField(buffer, record, INCARNATION_STORAGE_ID_OFFSET),
                RecordDescriptor.term(buffer, record),
                RecordDescriptor.intField(buffer, record, INCARNATION_STATE_OFFSET));
        written.copyFrom(current);
    }
}
