package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.LinkMonitor.Link;
import io.grape.raft.pipeline.PeerSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkMonitorTest {
    private static final long MS = 1_000_000;
    private static final int NODES = 3;

    private final List<LinkMonitor> monitors = new ArrayList<>();
    private final Map<Integer, IntUnaryOperator> avoided = new HashMap<>();
    private BiPredicate<Integer, Integer> isCut = (_, _) -> false;
    private long nowNs;

    @BeforeEach
    void connectThreeNodes() {
        List<MemberConfig> members = IntStream.range(0, NODES)
                .mapToObj(id -> new MemberConfig(id, "node" + id + ":9410"))
                .toList();
        for (MemberConfig member : members) {
            int from = member.nodeId();
            PeerSender sender = (to, frame, offset, _) -> {
                if (to < monitors.size() && !isCut.test(from, to)) {
                    monitors.get(to).onReport(frame, offset, nowNs);
                }
                return true;
            };
            monitors.add(new LinkMonitor(
                    from, () -> members, sender, counts -> avoided.put(from, counts), List.of(), 1_000 * MS, nowNs));
            run(80);
        }
        run(2_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyNodeNamesABrokenLink(boolean bothDirections) {
        isCut = (from, to) -> (from == 2 && to == 0) || (bothDirections && from == 0 && to == 2);
        run(3_250);

        for (int node = 0; node < NODES; node++) {
            assertThat(monitors.get(node).brokenLinks()).containsExactly(new Link(0, 2));
            assertThat(IntStream.range(0, NODES).map(avoided.get(node))).containsExactly(1_000, 0, 1_000);
        }
    }

    @Test
    void nodeThatFailsAndReturnsBreaksNoLink() {
        isCut = (from, to) -> from == 2 || to == 2;
        run(10_000);
        assertThat(monitors.getFirst().silentNodes()).containsExactly(2);

        isCut = (from, to) -> from + to == 2;
        run(1_000);
        isCut = (_, _) -> false;
        run(5_000);

        assertThat(monitors.getFirst().silentNodes()).isEmpty();
        assertThat(avoided).isEmpty();
    }

    @Test
    void recoveredLinkIsAvoidedForTenSeconds() {
        isCut = (from, to) -> from + to == 2;
        run(4_000);
        isCut = (_, _) -> false;

        run(9_000);
        assertThat(monitors.get(1).brokenLinks()).isEmpty();
        assertThat(avoided.get(1).applyAsInt(0)).isOne();

        run(2_000);
        assertThat(avoided.get(1).applyAsInt(0)).isZero();
    }

    @Test
    void shortOutagesOfALossyLinkAddUp() {
        isCut = (from, to) -> from + to == 2 && nowNs / MS % 2_000 >= 250;
        run(8_000);
        assertThat(avoided)
                .hasSize(NODES)
                .allSatisfy(
                        (_, penalties) -> assertThat(penalties.applyAsInt(0)).isPositive());
    }

    @Test
    void endThatNoticesNothingLearnsOfTheBrokenLinkFromTheThirdNode() {
        isCut = (from, to) -> from + to == 2;
        for (int i = 0; i < 8; i++) {
            monitors.getFirst().onContact(2, true);
            run(500);
        }
        assertThat(monitors.getFirst().brokenLinks()).containsExactly(new Link(0, 2));
    }

    @Test
    void raftTrafficMakesUpForLostReports() {
        isCut = (from, to) -> from == 2 && to == 0;
        for (int i = 0; i < 20; i++) {
            monitors.getFirst().onContact(2, true);
            run(500);
        }
        assertThat(avoided).isEmpty();
    }

    @Test
    void linkThatCarriesOnlyHeartbeatsIsBlocked() {
        isCut = (from, _) -> from == 2;
        for (int i = 0; i < 60; i++) {
            monitors.get(0).onContact(2, false);
            monitors.get(1).onContact(2, false);
            run(100);
        }
        assertThat(monitors.getFirst().blockedSenders()).containsExactly(2);
        assertThat(IntStream.range(0, NODES).map(avoided.get(2))).containsExactly(1_000, 1_000, 2_000);

        isCut = (_, _) -> false;
        run(1_000);
        assertThat(monitors.getFirst().blockedSenders()).isEmpty();
    }

    @Test
    void localPauseSilencesNoPeer() {
        monitors.getFirst().doWork(nowNs + 60_000 * MS);
        assertThat(monitors.getFirst().silentNodes()).isEmpty();
    }

    private void run(int durationMs) {
        for (int elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 10) {
            nowNs += 10 * MS;
            monitors.forEach(monitor -> monitor.doWork(nowNs));
        }
    }
}
