package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.pipeline.PeerSender;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Nodes that exchange reports in virtual time. Each writes whenever its disk is idle. */
final class ComparedNodes {
    static final long MS = 1_000_000;
    private static final long START_MS = 1_900_000_000_000L;
    private static final int STEP_MS = 10;

    private final List<Node> nodes = new ArrayList<>();
    private long nowMs;

    final class Node {
        final ClusterClock clock;
        final SlowNodeDetector detector;
        final LinkMonitor links;
        long offsetMs;
        long monotonicJumpMs;
        long syncMs;
        long parkMs = 1;
        boolean isVoter = true;
        LongPredicate isStoppedAt = _ -> false;
        private long durable;
        private long syncStartMs;

        private Node(int id, List<MemberConfig> members, boolean isNew) {
            clock = new ClusterClock(
                    id,
                    () -> (nowMs + monotonicJumpMs) * MS,
                    () -> trueTimeMs() + offsetMs,
                    peer -> nodes.get(peer).isVoter);
            var sampler = new WaitSampler(
                    List.of(new WaitSampler.SyncProgress(() -> durable + 1, () -> durable)), () -> parkMs * MS, 0);
            detector = new SlowNodeDetector(id, sampler, SlowNodeDetector.Timing.DEFAULT, isNew, _ -> {}, 0);
            PeerSender sender = (to, frame, _, length) -> {
                assertThat(FrameValidator.validate(frame, 0, length)).isEqualTo(ErrorCode.OK);
                nodes.get(to).links.onReport(frame, 0, nowMs * MS);
                return true;
            };
            links = new LinkMonitor(id, () -> members, sender, _ -> {}, List.of(detector, clock), 400 * MS, 0);
        }

        private void step() {
            if (nowMs - syncStartMs >= syncMs) {
                durable++;
                syncStartMs = nowMs;
            }
            if (!isStoppedAt.test(nowMs)) {
                detector.doWork(nowMs * MS);
                links.doWork(nowMs * MS);
            }
        }
    }

    ComparedNodes(int count, boolean isNew) {
        List<MemberConfig> members = IntStream.range(0, count)
                .mapToObj(id -> new MemberConfig(id, "node" + id + ":9410"))
                .toList();
        members.forEach(member -> nodes.add(new Node(member.nodeId(), members, isNew)));
    }

    Node get(int id) {
        return nodes.get(id);
    }

    List<Node> all() {
        return nodes;
    }

    long trueTimeMs() {
        return START_MS + nowMs;
    }

    void run(long durationMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; ) {
            nowMs += STEP_MS;
            nodes.forEach(Node::step);
        }
    }
}
