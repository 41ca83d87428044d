package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;

/** The way to the other members. Raft repeats what gets lost, so a message that cannot leave now is counted and dropped. */
@FunctionalInterface
public interface PeerSender {
    /** {@link #refusals}: the node is not known, or this network does not tell. */
    long UNTOLD = -1;

    /**
     * Sends one message. Thread: the pipeline. Must neither block nor allocate.
     *
     * @return false when the message could not leave
     */
    boolean send(int nodeId, DirectBuffer message, int offset, int length);

    /** Puts on the wire what was sent, where that would be left to the next turn. Thread and limits as above. */
    default void flush() {}

    /**
     * Returns how often the host of a node has answered that nobody listens at the node's port, or {@link #UNTOLD}. Thread: the
     * pipeline. Must neither block nor allocate.
     */
    default long refusals(int nodeId) {
        return UNTOLD;
    }

    /** Returns the bytes that wait in the stream of appends to a node, or 0 if this network does not tell. Thread and limits as above. */
    default long backlogBytes(int nodeId) {
        return 0;
    }
}
