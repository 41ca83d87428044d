package io.grape.cluster.placement;

import io.grape.cluster.Proposer;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.group.HostedGroups;
import org.agrona.DirectBuffer;

/**
 * Proposes commands to the metadata group, locally if this node is its leader and otherwise by forwarding them to the
 * leader. Commands can be lost, so callers must retry. Confined to the ingress thread.
 *
 * @param metadata the local replica of the metadata group
 * @param local proposes to groups that this node leads
 * @param peers sends messages to other nodes
 */
public record MetadataProposer(RaftGroup metadata, Proposer local, PeerSender peers) implements Proposer {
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
