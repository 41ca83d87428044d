package io.grape.raft.core.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLivenessTest {
    private final NodeLiveness liveness = new NodeLiveness(100, 20);

    @Test
    void lossIsReportedOnceAndOnlyAfterContact() {
        int peer = liveness.getOrAddSlot(7);
        assertThat(liveness.pollLost(peer, 1_000_000))
                .as("no frame received yet")
                .isFalse();
        liveness.onFrameReceived(7, 1, 0, true, 50);
        assertThat(liveness.pollLost(peer, 150)).isFalse();
        assertThat(liveness.pollLost(peer, 151)).isTrue();
        assertThat(liveness.pollLost(peer, 152)).as("already reported").isFalse();
        liveness.onFrameReceived(7, 1, 0, true, 200);
        assertThat(liveness.pollLost(peer, 301)).as("lost again").isTrue();
    }

    @Test
    void newerIncarnationSignalsRestartAndOlderIsIgnored() {
        assertThat(liveness.onFrameReceived(7, 5, 0, true, 0))
                .as("first contact")
                .isFalse();
        assertThat(liveness.onFrameReceived(7, 5, 0, true, 10)).isFalse();
        assertThat(liveness.onFrameReceived(7, 6, 0, true, 20)).isTrue();
        assertThat(liveness.onFrameReceived(7, 6, 0, true, 30)).isFalse();
        assertThat(liveness.onFrameReceived(7, 5, 0, false, 90)).isFalse();
        assertThat(liveness.pollResponsePending(liveness.getOrAddSlot(7))).isFalse();
        assertThat(liveness.pollLost(liveness.getOrAddSlot(7), 131)).isTrue();
    }

    @Test
    void onlyHeartbeatFramesRequireResponse() {
        liveness.onFrameReceived(7, 1, 0, false, 0);
        liveness.onFrameReceived(7, 1, 0, false, 1);
        int peer = liveness.getOrAddSlot(7);
        assertThat(liveness.pollResponsePending(peer)).isTrue();
        assertThat(liveness.pollResponsePending(peer)).isFalse();
        liveness.onFrameReceived(7, 1, 0, true, 2);
        assertThat(liveness.pollResponsePending(peer)).isFalse();
    }

    @Test
    void frameIsDueOncePerInterval() {
        int peer = liveness.getOrAddSlot(7);
        assertThat(liveness.isFrameDue(peer, -1_000)).isTrue();
        liveness.onFrameSent(peer, 100);
        assertThat(liveness.isFrameDue(peer, 119)).isFalse();
        assertThat(liveness.isFrameDue(peer, 120)).isTrue();
    }

    @Test
    void eachPeerHasStableSlot() {
        for (int node = 0; node < 100; node++) {
            assertThat(liveness.getOrAddSlot(node * 3)).isEqualTo(node);
        }
        for (int node = 0; node < 100; node++) {
            assertThat(liveness.getOrAddSlot(node * 3)).isEqualTo(node);
            assertThat(liveness.nodeId(node)).isEqualTo(node * 3);
        }
        assertThat(liveness.count()).isEqualTo(100);
    }

    @Test
    void changedStorageIdSignalsRestart() {
        liveness.onFrameReceived(7, 5, 71, true, 0);
        assertThat(liveness.onFrameReceived(7, 1, 72, true, 10)).isTrue();
        assertThat(liveness.onFrameReceived(7, 1, 72, true, 20)).isFalse();
    }
}
