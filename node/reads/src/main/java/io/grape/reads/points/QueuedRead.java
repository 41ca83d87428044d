package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.trace.RequestTrace;
import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A reusable copy of an admitted read. It belongs either to the {@link QueryPool} or to one {@link QueryWorker}, and
 * changes hands through their queues. Only {@link #isCancelled} is shared.
 */
final class QueuedRead {
    private static final int CAPACITY_STEP_BYTES = 1024;

    final RequestView request = new RequestView();
    final RequestTrace trace;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    int groupId;
    int timeoutMs;
    long deadlineNs;
    long enqueuedNs;
    /** The longest wait for a worker at any level so far. */
    long delayNs;

    boolean isSheddable;
    boolean isShed;
    /** The queue through which the read reaches a worker. */
    int level;
    /** The result of the last run, or null if it exceeded the budget of its level. */
    @Nullable
    ErrorCode outcome;

    volatile boolean isCancelled;

    QueuedRead(RequestTrace trace) {
        this.trace = trace;
    }

    @HotPath
    void copy(RequestView source) {
        if (frame.capacity() < source.length()) {
            grow(source.length());
        }
        frame.putBytes(0, source.buffer(), source.offset(), source.length());
        request.tryWrap(frame, 0, source.length());
        isCancelled = false;
        delayNs = 0;
        isSheddable = false;
        isShed = false;
    }

    int capacity() {
        return frame.capacity();
    }

    private void grow(int length) {
        frame.wrap(ByteBuffer.allocateDirect(BitUtil.align(length, CAPACITY_STEP_BYTES)));
    }
}
