package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An event queued for the consensus agent. Its body is stored in the ring's arena.
 *
 * <p>Written by the inbound agent and published to the consensus agent through the ring's sequence.
 */
final class InboundSlot {
    /** A Raft message from a peer. */
    static final int RAFT_MESSAGE = 1;

    /** A client's command, to be proposed. */
    static final int PROPOSAL = 2;

    /** A client's read, released once its consistency level is met. */
    static final int READ = 3;

    int kind;
    int groupId;
    int length;
    int consistency;
    long bodyPosition;
    long arenaEnd;
    long sessionId;
    long correlationId;
    long minIndex;
    /** The body if it is too long for the arena. */
    @Nullable
    DirectBuffer largeBody;
}
