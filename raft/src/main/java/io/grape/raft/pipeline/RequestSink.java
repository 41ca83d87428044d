package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;

/** Receives the pipeline's decisions on client requests. Called on the pipeline thread; must not block or allocate. */
public interface RequestSink {
    /** This node does not lead the group. */
    int NOT_LEADER = 1;

    /** Too many requests are in flight. */
    int BACK_PRESSURE = 2;

    /** The replica did not apply the requested index before the timeout. */
    int INDEX_NOT_REACHED = 3;

    /** The disk has no space for another entry. */
    int STORAGE_FULL = 4;

    /** The command exceeds the maximum entry size. */
    int TOO_LARGE = 5;

    /** The leader is taking over the group or handing it on. */
    int LEADER_CHANGING = 6;

    /**
     * Called when a request is rejected. The request has no effect.
     *
     * @param reason one of this interface's constants
     * @param leaderNodeId the last known leader, or -1
     */
    void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId);

    /**
     * Called when a group's applied state meets a read's consistency level.
     *
     * @return false if the read cannot be accepted now and must be offered again
     */
    boolean onReadReady(int groupId, DirectBuffer body, int offset, int length);
}
