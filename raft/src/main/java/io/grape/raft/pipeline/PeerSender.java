package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;

/**
 * Sends Raft messages to peers. Raft retransmits lost messages, so a message that cannot be sent immediately is
 * counted and dropped.
 *
 * <p>All methods are called on the pipeline thread and must not block or allocate.
 */
@FunctionalInterface
public interface PeerSender {
    /**
     * Returned by {@link #portUnreachableCount} if the node is unknown or the transport does not report closed ports.
     */
    long UNKNOWN = -1;

    /**
     * Sends one message.
     *
     * @return false if the message could not be sent
     */
    boolean send(int nodeId, DirectBuffer message, int offset, int length);

    /** Transmits buffered messages now instead of in the next duty cycle. */
    default void flush() {}

    /** Returns the number of ICMP port-unreachable errors received for a node, or {@link #UNKNOWN}. */
    default long portUnreachableCount(int nodeId) {
        return UNKNOWN;
    }

    /** Returns the bytes queued in the append stream to a node, or 0 if the transport does not report this. */
    default long backlogBytes(int nodeId) {
        return 0;
    }
}
