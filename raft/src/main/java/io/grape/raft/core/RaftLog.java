package io.grape.raft.core;

import io.grape.raft.core.identity.IncarnationTable;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Storage for one group's log and hard state. Indices start at 1.
 *
 * <p>Writes are <em>staged</em>: they are readable immediately, but are not considered durable until the pipeline
 * calls {@link RaftGroup#onDurable}.
 *
 * <p>Called only on the group's pipeline thread.
 */
public interface RaftLog {
    /** Index value that denotes no entry. */
    long NULL_INDEX = 0;

    /** Term returned for an index that is not in the log. */
    long NULL_TERM = -1;

    /** Returns the index of the first entry, or {@code lastIndex() + 1} if the log is empty. */
    long firstIndex();

    /** Returns the highest index in the log or covered by a snapshot; 0 for a new log. */
    long lastIndex();

    /**
     * Returns the term of an entry. Returns 0 for index 0, the snapshot's term for {@code firstIndex() - 1}, and
     * {@link #NULL_TERM} for any other index outside the log.
     */
    long termAt(long index);

    /** Returns the SBE value of the entry's {@code EntryType}. The entry must be in the log. */
    short entryTypeAt(long index);

    /** Returns the entry's payload length in bytes. The entry must be in the log. */
    int payloadLengthAt(long index);

    /**
     * Returns whether an entry still matches its checksum. If not, the log's owner compacts the entry once it has been
     * applied. The entry must be in the log. The default suits a log in memory.
     */
    default boolean verify(long index) {
        return true;
    }

    /**
     * Copies an entry's payload. The entry must be in the log.
     *
     * @return number of bytes copied
     */
    int copyPayload(long index, MutableDirectBuffer target, int targetOffset);

    /**
     * Stages an entry. {@code index} must be {@code lastIndex() + 1} and the term must not decrease.
     *
     * @param entryType SBE value of {@code EntryType}
     */
    void append(long index, long term, short entryType, DirectBuffer payload, int offset, int length);

    /** Stages the removal of {@code index} and everything after it. Never called at or below the commit index. */
    void truncateFrom(long index);

    /**
     * Stages the removal of all entries up to and including {@code index}, which a snapshot covers. Later entries are
     * kept if the log contains an entry with this index and term; otherwise the entire log is discarded (Raft paper,
     * section 7). Does nothing if the index is already compacted.
     */
    void compactTo(long index, long term);

    /**
     * Stages a node's identity record and updates {@link #incarnations}. Called about once per node restart.
     *
     * @param state a state constant of {@link IncarnationTable}
     */
    void recordIncarnation(int nodeId, long storageId, long incarnation, int state);

    /** Returns the identity records, including staged changes. The caller must not modify the table. */
    IncarnationTable incarnations();

    /** Returns whether all staged identity records are durable. */
    boolean areIncarnationsDurable();

    /** Returns whether possibly acknowledged entries were lost to corruption and have not all been replicated again. */
    boolean isUnderRepair();

    /**
     * Returns the highest index that the remaining records show may have been acknowledged. The lost ones may have held
     * later entries. Valid only during repair.
     */
    long repairThrough();

    /** Stages the completion of the repair. The last staged commit index must be at least {@link #repairThrough}. */
    void markRepaired();

    /** Stages the hard state: current term, vote ({@code -1} for none) and commit index. */
    void hardState(long term, int votedFor, long commitIndex);
}
