package io.grape.raft.core;

import io.grape.raft.core.membership.Membership;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Storage for the snapshots that a leader sends and a follower receives (Raft paper, section 7).
 *
 * <p>A snapshot includes the membership as of its index, and its data includes the client sessions. Offsets and
 * lengths are in bytes. Called only on the group's pipeline thread.
 */
public interface SnapshotStore {
    /**
     * Returned by {@link #startReceive} if the snapshot cannot be received yet. No response is sent, and the leader
     * retries after a timeout.
     */
    long RETRY_LATER = -2;

    /** Returns the last index included in the latest durable snapshot, or 0 if there is none. */
    long index();

    /** Returns the term of the entry at {@link #index()}. */
    long term();

    /** Returns the size of the latest durable snapshot in bytes. If it changes, receivers start the transfer again. */
    long length();

    /** Returns the membership as of {@link #index()}. Called only if a snapshot exists. */
    Membership membership();

    /**
     * Copies data from a snapshot that is being sent. The snapshot must stay readable while
     * {@link RaftGroup#streamedSnapshotIndex} is at or below its index.
     *
     * @return number of bytes copied; 0 at the end of the snapshot or if the read would block (see {@link #maySend})
     */
    int read(long index, long offset, MutableDirectBuffer target, int targetOffset, int maxLength);

    /**
     * Returns whether data of the latest snapshot can be sent to the peer now. If not, for example during a
     * background read, the leader sends empty chunks as heartbeats.
     *
     * @param offset offset of the chunk in the snapshot
     */
    boolean maySend(int peerNodeId, long offset, long nowNs);

    /**
     * Starts receiving a snapshot, or resumes after an interruption or restart.
     *
     * @return the offset of the next expected chunk, with all earlier bytes of this snapshot stored;
     *     {@link #RETRY_LATER}; or another negative value if the snapshot cannot be received
     */
    long startReceive(long index, long term, long totalLength);

    /**
     * Stores the next chunk of the incoming snapshot. {@code offset} equals the number of bytes stored so far.
     *
     * @return false if the chunk is not stored yet, for example while the completed snapshot is synced in the
     *     background; no response is sent, and the leader's retry resumes at the offset returned by
     *     {@link #startReceive}
     */
    boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length);

    /**
     * Makes the fully received, durable snapshot the latest one. The core resets the log in the same batch. If the
     * process crashes in between, recovery finds the snapshot ahead of the log and completes the reset.
     */
    void install(long index, long term, Membership membership);
}
