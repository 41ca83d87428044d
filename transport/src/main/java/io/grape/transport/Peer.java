package io.grape.transport;

/**
 * The network addresses of another node in the cluster.
 *
 * @param nodeId the peer's node id
 * @param raftEndpoint {@code host:port} for Raft messages
 * @param bulkEndpoint {@code host:port} for snapshots and shard migrations
 */
public record Peer(int nodeId, String raftEndpoint, String bulkEndpoint) {
    /** Creates a peer that uses one {@code host:port} endpoint for all streams. */
    public static Peer of(int nodeId, String endpoint) {
        return new Peer(nodeId, endpoint, endpoint);
    }
}
