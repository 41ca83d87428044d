package io.grape.raft.core;

import io.grape.platform.HotPath;
import java.util.function.IntToLongFunction;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Leaves entries in the log while the stream to their peer is backed up.
 *
 * <p>Each group has a window of its own, but all share one stream to a node, which takes 2 MiB that it cannot send yet and drops the rest. Behind an
 * append that was dropped all others travel in vain, and heartbeats and votes are dropped with it (docs/adr/0102). Thread: the pipeline's.
 */
final class PeerBacklogs {
    private static final int USUAL_BYTES = 1 << 20;

    /** For a group that has nothing on its way, so that one which catches up does not shut it out. */
    private static final int MOST_BYTES = 3 << 19;

    private final IntToLongFunction waitingBytes;
    private final Int2IntCounterMap addedBytes = new Int2IntCounterMap(0);

    /** @param waitingBytes of earlier batches, by node */
    PeerBacklogs(IntToLongFunction waitingBytes) {
        this.waitingBytes = waitingBytes;
    }

    /**
     * Counts an append in, unless it has to wait.
     *
     * @param isFirst whether all earlier ones of its group are answered
     */
    @HotPath
    boolean admit(int nodeId, int bytes, boolean isFirst) {
        if (waitingBytes.applyAsLong(nodeId) + addedBytes.get(nodeId) >= (isFirst ? MOST_BYTES : USUAL_BYTES)) {
            return false;
        }
        addedBytes.addAndGet(nodeId, bytes);
        return true;
    }

    /** The batch was handed to the streams. */
    @HotPath
    void clear() {
        addedBytes.clear();
    }
}
