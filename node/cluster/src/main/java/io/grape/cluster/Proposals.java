package io.grape.cluster;

import io.grape.platform.HotPath;
import io.grape.raft.pipeline.InboundRing;
import org.agrona.DirectBuffer;

/** Takes commands that the node itself proposes. Thread: the inbound agent's. */
@FunctionalInterface
public interface Proposals {
    /**
     * Queues a command for a group; one that this node does not lead drops it, so every command is proposed again until its
     * effect is seen.
     *
     * @return false when there is no room now
     */
    @HotPath
    boolean offer(int groupId, DirectBuffer command, int length);

    /** Proposes through the local pipeline. The commands belong to no client session, so no response is sent. */
    static Proposals into(InboundRing ring) {
        long noSession = -1;
        return (groupId, command, length) -> ring.offerProposal(groupId, noSession, 0, command, 0, length);
    }
}
