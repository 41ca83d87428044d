package io.grape.raft.core;

import io.grape.platform.HotPath;
import java.util.function.IntToLongFunction;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Pauses appends to a peer whose stream is congested.
 *
 * <p>Each group has its own in-flight window, but all groups share one stream per node. The stream buffers 2 MiB and
 * drops anything beyond that. A dropped append also causes the peer to reject the
 * appends that follow it.
 *
 * <p>Confined to the pipeline thread.
 */
final class PeerFlowControl {
    private static final int SOFT_LIMIT_BYTES = 1 << 20;

    /** Higher limit for a group with no appends in flight, so that a group that is catching up cannot starve it. */
    private static final int HARD_LIMIT_BYTES = 3 << 19;

    private final IntToLongFunction backlogBytes;
    private final Int2IntCounterMap batchBytes = new Int2IntCounterMap(0);

    /** @param backlogBytes maps a node id to the number of unsent bytes from earlier batches */
    PeerFlowControl(IntToLongFunction backlogBytes) {
        this.backlogBytes = backlogBytes;
    }

    /**
     * Reserves capacity for an append, or returns false if the append must wait.
     *
     * @param isWindowEmpty whether the group has no appends in flight to this peer
     */
    @HotPath
    boolean tryAcquire(int nodeId, int bytes, boolean isWindowEmpty) {
        if (backlogBytes.applyAsLong(nodeId) + batchBytes.get(nodeId)
                >= (isWindowEmpty ? HARD_LIMIT_BYTES : SOFT_LIMIT_BYTES)) {
            return false;
        }
        batchBytes.addAndGet(nodeId, bytes);
        return true;
    }

    /** Resets the per-batch counts after the batch has been passed to the transport. */
    @HotPath
    void clear() {
        batchBytes.clear();
    }
}
