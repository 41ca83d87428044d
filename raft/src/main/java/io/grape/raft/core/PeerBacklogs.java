package io.grape.raft.core;

import io.grape.platform.HotPath;
import java.util.function.IntToLongFunction;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Pauses appends to a peer whose stream is congested.
 *
 * <p>Each group has its own in-flight window, but all groups share one stream per node. The stream buffers 2 MiB and
 * drops anything beyond that, including heartbeats and votes. A dropped append also causes the peer to reject the
 * appends that follow it.
 *
 * <p>Confined to the pipeline thread.
 */
final class PeerBacklogs {
    private static final int USUAL_BYTES = 1 << 20;

    /** Higher limit for a group with no appends in flight, so that a group that is catching up cannot starve it. */
    private static final int MOST_BYTES = 3 << 19;

    private final IntToLongFunction waitingBytes;
    private final Int2IntCounterMap addedBytes = new Int2IntCounterMap(0);

    /** @param waitingBytes maps a node id to the number of unsent bytes from earlier batches */
    PeerBacklogs(IntToLongFunction waitingBytes) {
        this.waitingBytes = waitingBytes;
    }

    /**
     * Reserves capacity for an append, or returns false if the append must wait.
     *
     * @param isFirst whether the group has no appends in flight to this peer
     */
    @HotPath
    boolean admit(int nodeId, int bytes, boolean isFirst) {
        if (waitingBytes.applyAsLong(nodeId) + addedBytes.get(nodeId) >= (isFirst ? MOST_BYTES : USUAL_BYTES)) {
            return false;
        }
        addedBytes.addAndGet(nodeId, bytes);
        return true;
    }

    /** Resets the per-batch counts after the batch has been passed to the transport. */
    @HotPath
    void clear() {
        addedBytes.clear();
    }
}
