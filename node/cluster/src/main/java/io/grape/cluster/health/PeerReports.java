package io.grape.cluster.health;

import io.grape.codecs.sbe.HealthReportDecoder;
import io.grape.codecs.sbe.HealthReportEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.health.Problem;
import io.grape.shards.health.ProblemCodec;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Exchanges problems with the other nodes, so that each can show the health of the whole cluster. A healthy cluster
 * sends nothing. Thread-safe, except that only the health thread calls {@link #send}.
 */
final class PeerReports {
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final HostedGroups groups;
    private final PeerSender peers;
    private final NanoClock clock;
    private final Map<Integer, Report> byNode = new ConcurrentHashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private boolean hasReported;

    private record Report(List<Problem> problems, long receivedNs) {}

    PeerReports(HostedGroups groups, PeerSender peers, NanoClock clock) {
        this.groups = groups;
        this.peers = peers;
        this.clock = clock;
    }

    void send(List<Problem> problems) {
        if (problems.isEmpty() && !hasReported) {
            return;
        }
        hasReported = !problems.isEmpty();
        byte[] encoded = ProblemCodec.encode(problems);
        int length = new HealthReportEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sourceNodeId(groups.nodeId())
                .putProblems(encoded, 0, encoded.length)
                .limit();
        for (int nodeId : groups.members(HostedGroups.METADATA)) {
            if (nodeId != groups.nodeId()) {
                peers.send(nodeId, buffer, 0, length);
            }
        }
    }

    void onReport(DirectBuffer frame, int offset) {
        var report = new HealthReportDecoder().wrapAndApplyHeader(frame, offset, new MessageHeaderDecoder());
        if (groups.members(HostedGroups.METADATA).contains(report.sourceNodeId())) {
            byte[] encoded = new byte[report.problemsLength()];
            report.getProblems(encoded, 0, encoded.length);
            byNode.put(report.sourceNodeId(), new Report(ProblemCodec.decode(encoded), clock.nanoTime()));
        }
    }

    List<Problem> received() {
        long nowNs = clock.nanoTime();
        return byNode.values().stream()
                .filter(report -> nowNs - report.receivedNs() < EXPIRY_NS)
                .flatMap(report -> report.problems().stream())
                .toList();
    }
}
