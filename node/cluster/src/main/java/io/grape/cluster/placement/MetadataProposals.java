package io.grape.cluster.placement;

import io.grape.cluster.Proposals;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.group.HostedGroups;
import org.agrona.DirectBuffer;

/**
 * Brings commands to the leader of group 0: into the ring if that is this node, else to the node that leads. What is lost on the way is
 * proposed again. Thread: the pipeline's.
 */
public final class MetadataProposals implements Proposals {
    private final RaftGroup metadata;
    private final Proposals local;
    private final PeerSender peers;

    /**
     * @param metadata group 0
     * @param local    takes commands of groups that this node leads
     * @param peers    sends to other nodes
     */
    public MetadataProposals(RaftGroup metadata, Proposals local, PeerSender peers) {
        this.metadata = metadata;
        this.local = local;
        this.peers = peers;
    }

    @Override
    @HotPath
    public boolean offer(int groupId, DirectBuffer command, int length) {
        assert groupId == HostedGroups.METADATA;
        if (metadata.role() == Role.LEADER) {
            return local.offer(groupId, command, length);
        }
        int leader = metadata.leaderNodeId();
        return leader != RaftGroup.NO_NODE && peers.send(leader, command, 0, length);
    }
}
