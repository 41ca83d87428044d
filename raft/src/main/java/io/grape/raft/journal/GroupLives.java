package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.LIFE;
import static io.grape.raft.journal.record.RecordDescriptor.LIFE_DISK_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.LIFE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.LIFE_STATE_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.raft.core.identity.LifeTable;
import io.grape.raft.journal.record.BatchFrame;
import io.grape.raft.journal.record.RecordDescriptor;
import org.agrona.DirectBuffer;

/**
 * Persists a group's incarnation table as INCARNATION records, tracking staged and written state separately. Confined
 * to the pipeline thread.
 */
final class GroupLives {
    private static final long NOTHING_WRITTEN = -1;

    private final int groupId;
    private final LifeTable current = new LifeTable();
    private final LifeTable written = new LifeTable();
    private boolean staged;
    private long framePosition = NOTHING_WRITTEN;

    GroupLives(int groupId) {
        this.groupId = groupId;
    }

    /** Returns the table, including staged records. */
    LifeTable current() {
        return current;
    }

    /** Stages a record. The caller ensures that the frame has space for it. */
    void stage(BatchFrame frame, int nodeId, long diskId, long incarnation, int state) {
        stageRecord(frame, nodeId, diskId, incarnation, state);
        current.put(nodeId, diskId, incarnation, state);
        staged = true;
    }

    private void stageRecord(BatchFrame frame, int nodeId, long diskId, long incarnation, int state) {
        int record = frame.stage(LIFE, groupId, incarnation, nodeId, LIFE_LENGTH);
        frame.putLong(record, LIFE_DISK_OFFSET, diskId);
        frame.putInt(record, LIFE_STATE_OFFSET, state);
        frame.putInt(record, LIFE_STATE_OFFSET + Integer.BYTES, 0);
    }

    /** Called after the batch has been written as a frame starting at the given position. */
    void onFlushed(long newFramePosition) {
        if (staged) {
            written.set(current);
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
        return written.count() * align(LIFE_LENGTH);
    }

    /** Stages a copy of the written table, so that recovery does not depend on earlier segments. */
    void stageWritten(BatchFrame frame) {
        for (int slot = 0; slot < written.count(); slot++) {
            stageRecord(
                    frame, written.nodeId(slot), written.diskId(slot), written.incarnation(slot), written.state(slot));
        }
    }

    /** Applies a record read during recovery. */
    void replay(DirectBuffer buffer, int record) {
        current.put(
                (int) RecordDescriptor.index(buffer, record),
                RecordDescriptor.longField(buffer, record, LIFE_DISK_OFFSET),
                RecordDescriptor.term(buffer, record),
                RecordDescriptor.intField(buffer, record, LIFE_STATE_OFFSET));
        written.set(current);
    }
}
