package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendReplyEncoder;
import io.grape.codecs.sbe.InstallSnapshotEncoder;
import io.grape.codecs.sbe.InstallSnapshotReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeHeartbeatEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests failure detection with synthetic frames and a simulated clock. */
class PeerHealthMonitorTest {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Set<Integer> expectedPeers = new HashSet<>(Set.of(1, 2));
    private final PeerHealthMonitor monitor = new PeerHealthMonitor(() -> expectedPeers, 100_000_000L, 0);
    private long nowNs;

    private void advance(int steps, Integer... senders) {
        for (int step = 0; step < steps; step++) {
            nowNs += STEP_NS;
            for (int nodeId : senders) {
                receiveFrom(nodeId);
            }
            monitor.doWork(nowNs);
        }
    }

    private void receiveFrom(int nodeId) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        if (nodeId == 1) {
            new NodeHeartbeatEncoder().wrapAndApplyHeader(buffer, 0, header).sourceNodeId(nodeId);
        } else {
            new AppendReplyEncoder().wrapAndApplyHeader(buffer, 0, header).sourceNodeId(nodeId);
        }
        monitor.onFrame(buffer, 0, nowNs);
    }

    @Test
    void peerIsSuspectedUntilItsTrafficResumes() {
        advance(30, 1, 2);
        assertThat(monitor.suspected()).isEmpty();
        advance(20, 1);
        assertThat(monitor.suspected()).containsExactly(2);
        advance(2, 1, 2);
        assertThat(monitor.suspected()).isEmpty();
    }

    @Test
    void ignoresLocalPauseAndClearsRemovedPeer() {
        advance(30, 1, 2);
        nowNs += TimeUnit.SECONDS.toNanos(60);
        monitor.doWork(nowNs);
        assertThat(monitor.suspected()).isEmpty();
        advance(20, 1);
        assertThat(monitor.suspected()).containsExactly(2);
        expectedPeers.remove(2);
        advance(1, 1);
        assertThat(monitor.suspected()).isEmpty();
    }

    @Test
    void monitorsAddedPeerAndNeverSuspectsRemovedPeer() {
        advance(32, 1, 2);
        expectedPeers.remove(2);
        for (int step = 0; step < 20; step++) {
            advance(1, 1);
            assertThat(monitor.suspected()).isEmpty();
        }
        expectedPeers.add(3);
        advance(40, 1);
        assertThat(monitor.suspected()).containsExactly(3);
    }

    @Test
    void snapshotTrafficPreventsSuspicion() {
        ExpandableArrayBuffer chunk = new ExpandableArrayBuffer();
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        new InstallSnapshotEncoder()
                .wrapAndApplyHeader(chunk, 0, new MessageHeaderEncoder())
                .sourceNodeId(1);
        new InstallSnapshotReplyEncoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                .sourceNodeId(2);
        advance(30, 1, 2);

        for (int step = 0; step < 50; step++) {
            monitor.onFrame(chunk, 0, nowNs);
            monitor.onFrame(reply, 0, nowNs);
            advance(1);
        }

        assertThat(monitor.suspected()).isEmpty();
    }

    @Test
    void ignoresNonRaftFrames() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new StatusEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        advance(30, 1, 2);
        for (int i = 0; i < 20; i++) {
            nowNs += STEP_NS;
            monitor.onFrame(buffer, 0, nowNs);
            monitor.doWork(nowNs);
        }
        assertThat(monitor.suspected()).containsExactlyInAnyOrder(1, 2);
        assertThat(new PeerHealthMonitor(Set::of, 100_000_000L, 0).suspected()).isEmpty();
    }
}
