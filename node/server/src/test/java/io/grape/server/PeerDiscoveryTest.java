package io.grape.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.transport.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PeerDiscoveryTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private record SentMessage(int to, UnsafeBuffer message) {}

    private final List<SentMessage> sent = new ArrayList<>();
    private final int[] leaders = {1, 1};
    private long leaderChanges;

    private ClusterNodes nodesOf(int nodeId, int... peerIds) {
        List<MemberConfig> members = new ArrayList<>();
        members.add(new MemberConfig(nodeId, "localhost:" + (9000 + nodeId)));
        for (int peerId : peerIds) {
            members.add(new MemberConfig(peerId, "localhost:" + (9000 + peerId)));
        }
        return new ClusterNodes(
                nodeId, members, new ClusterState(new ShardRouter(InitialShardTable.of(16, 1, List.of(nodeId)))));
    }

    private PeerDiscovery newDiscovery(int nodeId, ClusterNodes nodes) {
        return new PeerDiscovery(
                nodeId, nodes, () -> List.of(() -> leaders[0], () -> leaders[1]), () -> leaderChanges, 0);
    }

    private boolean send(int to, org.agrona.DirectBuffer message, int offset, int length) {
        byte[] copy = new byte[length];
        message.getBytes(offset, copy);
        UnsafeBuffer frame = new UnsafeBuffer(copy);
        assertThat(FrameValidator.validate(frame, 0, length)).isEqualTo(ErrorCode.OK);
        return sent.add(new SentMessage(to, frame));
    }

    @Test
    void discoversAddressOfUnknownLeader() {
        ClusterNodes joining = nodesOf(4, 1);
        PeerDiscovery discovery = newDiscovery(4, joining);
        assertThat(discovery.queryIfDue(this::send, SECOND_NS))
                .as("leader is known")
                .isZero();
        leaders[1] = 3;
        leaderChanges++;
        assertThat(discovery.queryIfDue(this::send, 2 * SECOND_NS)).isOne();
        assertThat(discovery.queryIfDue(this::send, 2 * SECOND_NS + 1))
                .as("within the query interval")
                .isZero();
        SentMessage query = sent.removeFirst();
        assertThat(query.to()).isEqualTo(1);

        newDiscovery(1, nodesOf(1, 2, 3, 4)).onMessage(this::send, query.message(), 0);
        SentMessage response = sent.removeFirst();
        assertThat(response.to()).isEqualTo(4);
        discovery.onMessage(this::send, response.message(), 0);
        assertThat(joining.peers().stream().map(Peer::nodeId)).containsExactly(1, 2, 3);
        assertThat(discovery.queryIfDue(this::send, 3 * SECOND_NS)).isZero();
    }

    @Test
    void queriesPeersAfterLeaderlessTimeout() {
        PeerDiscovery discovery = newDiscovery(4, nodesOf(4, 1, 2));
        assertThat(discovery.queryIfDue(this::send, 10 * SECOND_NS)).isZero();
        leaders[0] = RaftGroup.NO_NODE;
        assertThat(discovery.queryIfDue(this::send, 11 * SECOND_NS)).isZero();
        assertThat(discovery.queryIfDue(this::send, 12 * SECOND_NS)).isEqualTo(2);
    }

    @Test
    void ignoresKnownNodesAndInvalidEndpoints() {
        ClusterNodes nodes = nodesOf(4, 1);
        Map<Integer, String> endpoints =
                Map.of(1, "elsewhere:1", 4, "elsewhere:4", 2, "no port", 3, "", -3, "localhost:1");
        assertThat(nodes.addDiscovered(endpoints)).isFalse();
        assertThat(nodes.peers()).containsExactly(new Peer(1, "localhost:9001"));
    }

    @Test
    void retriesUnansweredQueryWithoutLeaderChange() {
        PeerDiscovery discovery = newDiscovery(4, nodesOf(4, 1));
        leaders[1] = 3;

        assertThat(discovery.queryIfDue(this::send, SECOND_NS)).isOne();
        assertThat(discovery.queryIfDue(this::send, 2 * SECOND_NS)).isOne();
    }
}
