package io.grape.raft.core.liveness;

import org.agrona.DirectBuffer;

/** Receives encoded frames for sending. Called on the pipeline thread; implementations must not block or allocate. */
@FunctionalInterface
public interface FrameSink {
    /** Sends one frame. The buffer is valid only during the call. */
    void send(int nodeId, DirectBuffer frame, int offset, int length);
}
