package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendReplyEncoder;
import io.grape.codecs.sbe.InstallSnapshotEncoder;
import io.grape.codecs.sbe.InstallSnapshotReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeHeartbeatEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.shards.health.DetectorConfig;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests failure detection with synthetic frames and a simulated clock. */
class PeerWatchTest {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Set<Integer> speakers = new HashSet<>(Set.of(1, 2));
    private final PeerWatch watch = new PeerWatch(() -> speakers, DetectorConfig.DEFAULT, 0);
    private long nowNs;

    private void pass(int steps, Integer... speaking) {
        for (int step = 0; step < steps; step++) {
            nowNs += STEP_NS;
            for (int nodeId : speaking) {
                hear(nodeId);
            }
            watch.doWork(nowNs);
        }
    }

    private void hear(int nodeId) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        if (nodeId == 1) {
            new NodeHeartbeatEncoder().wrapAndApplyHeader(buffer, 0, header).sourceNodeId(nodeId);
        } else {
            new AppendReplyEncoder().wrapAndApplyHeader(buffer, 0, header).sourceNodeId(nodeId);
        }
        watch.heard(buffer, 0, nowNs);
    }

    @Test
    void whoeverIsSilentIsSuspectedUntilItSpeaksAgain() {
        pass(30, 1, 2);
        assertThat(watch.suspected()).isEmpty();
        pass(20, 1);
        assertThat(watch.suspected()).containsExactly(2);
        pass(2, 1, 2);
        assertThat(watch.suspected()).isEmpty();
    }

    @Test
    void aPauseOfThisProcessAccusesNobodyAndWhoNeedNotSpeakIsForgotten() {
        pass(30, 1, 2);
        nowNs += TimeUnit.SECONDS.toNanos(60);
        watch.doWork(nowNs);
        assertThat(watch.suspected()).isEmpty();
        pass(20, 1);
        assertThat(watch.suspected()).containsExactly(2);
        speakers.remove(2);
        pass(1, 1);
        assertThat(watch.suspected()).isEmpty();
    }

    @Test
    void aNodeThatHasBegunToLeadIsWatchedAndOneThatHasCeasedIsNeverAccused() {
        pass(32, 1, 2);
        speakers.remove(2);
        for (int step = 0; step < 20; step++) {
            pass(1, 1);
            assertThat(watch.suspected()).isEmpty();
        }
        speakers.add(3);
        pass(40, 1);
        assertThat(watch.suspected()).containsExactly(3);
    }

    @Test
    void whoOnlySendsOrTakesASnapshotIsNotSuspected() {
        ExpandableArrayBuffer chunk = new ExpandableArrayBuffer();
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        new InstallSnapshotEncoder()
                .wrapAndApplyHeader(chunk, 0, new MessageHeaderEncoder())
                .sourceNodeId(1);
        new InstallSnapshotReplyEncoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                .sourceNodeId(2);
        pass(30, 1, 2);

        for (int step = 0; step < 50; step++) {
            watch.heard(chunk, 0, nowNs);
            watch.heard(reply, 0, nowNs);
            pass(1);
        }

        assertThat(watch.suspected()).isEmpty();
    }

    @Test
    void otherFramesSayNothing() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new StatusEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        pass(30, 1, 2);
        for (int i = 0; i < 20; i++) {
            nowNs += STEP_NS;
            watch.heard(buffer, 0, nowNs);
            watch.doWork(nowNs);
        }
        assertThat(watch.suspected()).containsExactlyInAnyOrder(1, 2);
        assertThat(PeerWatch.ofNobody().suspected()).isEmpty();
    }
}
