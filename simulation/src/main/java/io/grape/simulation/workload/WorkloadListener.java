package io.grape.simulation.workload;

import java.util.function.LongUnaryOperator;

/** Receives client acknowledgements and supplies the version information that responses do not contain. */
public interface WorkloadListener {
    /**
     * Called when a client receives a write acknowledgement.
     *
     * @return a function from point key to the version that the write assigned
     */
    LongUnaryOperator onAcknowledged(int collectionId, int groupId, long clientId, long sequence, long index);

    /**
     * Maps a group's log index to a position in the point's version order, which spans all groups that have owned it.
     */
    long position(int groupId, int collectionId, long key, long index);

    /** Returns whether a group's reads at a log index cover the point's shard. */
    boolean serves(int groupId, int collectionId, long key, long index);
}
