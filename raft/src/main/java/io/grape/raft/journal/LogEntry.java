package io.grape.raft.journal;

import io.grape.platform.HotPath;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.record.RecordVerifier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable, zero-copy view of one log entry in the mapped journal.
 *
 * <p>Not thread-safe. The payload is valid until this object is next passed to {@link GroupLog#read}, the log is
 * compacted past the entry, or the journal is closed.
 */
public final class LogEntry {
    final RecordVerifier verifier = new RecordVerifier();
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
    private long index;
    private long term;
    private short entryType;

    @HotPath
    void wrap(DirectBuffer source, int record) {
        index = RecordDescriptor.index(source, record);
        term = RecordDescriptor.term(source, record);
        entryType = RecordDescriptor.entryType(source, record);
        payload.wrap(
                source,
                record + RecordDescriptor.HEADER_LENGTH,
                RecordDescriptor.length(source, record) - RecordDescriptor.HEADER_LENGTH);
    }

    /** Returns the index. */
    public long index() {
        return index;
    }

    /** Returns the term. */
    public long term() {
        return term;
    }

    /** Returns the SBE value of the entry's {@code EntryType}. */
    public short entryType() {
        return entryType;
    }

    /** Returns the payload, which spans the whole buffer. */
    public DirectBuffer payload() {
        return payload;
    }
}
