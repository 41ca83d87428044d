package io.grape.cluster.health;

import io.grape.codecs.sbe.HealthReportDecoder;
import io.grape.codecs.sbe.HealthReportEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.health.Problem;
import io.grape.shards.health.ProblemCodec;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Exchanges problems with the other nodes, so that each can show the health of the whole cluster. A healthy cluster
 * sends only what the nodes compare: their JDKs and the digests of their key files. Thread-safe, except that only the health thread calls {@link #send}.
 */
final class PeerReports {
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Allows for a new key file that reaches the nodes one by one. */
    private static final long KEYS_GRACE_NS = TimeUnit.MINUTES.toNanos(1);

    private final HostedGroups groups;
    private final PeerSender peers;
    private final LongSupplier keysDigest;
    private final int jdk;
    private final NanoClock clock;
    private final Map<Integer, Report> byNode = new ConcurrentHashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private boolean hasReported;
    private long sentNs;

    /** @param keysMatchedNs when the peer last had the same keys as this node, or began to report */
    private record Report(List<Problem> problems, int jdk, long receivedNs, long keysMatchedNs) {}

    PeerReports(HostedGroups groups, PeerSender peers, LongSupplier keysDigest, int jdk, NanoClock clock) {
        this.jdk = jdk;
        this.groups = groups;
        this.peers = peers;
        this.clock = clock;
        this.keysDigest = keysDigest;
        this.sentNs = clock.nanoTime();
    }

    void send(List<Problem> problems) {
        if (problems.isEmpty() && !hasReported && clock.nanoTime() - sentNs < IDLE_INTERVAL_NS) {
            return;
        }
        hasReported = !problems.isEmpty();
        sentNs = clock.nanoTime();
        byte[] encoded = ProblemCodec.encode(problems);
        int length = new HealthReportEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sourceNodeId(groups.nodeId())
                .keysDigest(keysDigest.getAsLong())
                .jdk(jdk)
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
            long nowNs = clock.nanoTime();
            Report previous = byNode.get(report.sourceNodeId());
            long keysMatchedNs = nowNs;
            if (report.keysDigest() != keysDigest.getAsLong()
                    && previous != null
                    && nowNs - previous.receivedNs() < KEYS_GRACE_NS) {
                keysMatchedNs = previous.keysMatchedNs();
            }
            byNode.put(
                    report.sourceNodeId(),
                    new Report(ProblemCodec.decode(encoded), report.jdk(), nowNs, keysMatchedNs));
        }
    }

    List<Problem> received() {
        long nowNs = clock.nanoTime();
        return byNode.values().stream()
                .filter(report -> nowNs - report.receivedNs() < EXPIRY_NS)
                .flatMap(report -> report.problems().stream())
                .toList();
    }

    /** Returns a problem for each peer that has another JDK, or has had other keys for too long. */
    List<Problem> differences() {
        long nowNs = clock.nanoTime();
        int self = groups.nodeId();
        List<Problem> problems = new ArrayList<>();
        byNode.forEach((peer, report) -> {
            if (nowNs - report.receivedNs() >= EXPIRY_NS) {
                return;
            }
            if (report.jdk() != jdk) {
                String own = "node " + self + " runs JDK " + jdk;
                String other = "node " + peer + " runs JDK " + report.jdk();
                String message = (self < peer ? own + " and " + other : other + " and " + own)
                        + ", so text conditions may select different points; run the same major JDK on every node";
                problems.add(Problem.of(Problem.Kind.JDKS_DIFFER, self, HostedGroups.METADATA, false, message));
            }
            if (report.receivedNs() - report.keysMatchedNs() >= KEYS_GRACE_NS) {
                String message = "the key files of nodes " + Math.min(self, peer) + " and " + Math.max(self, peer)
                        + " have differed for over a minute; copy the same security.keys-file to every node";
                problems.add(Problem.of(Problem.Kind.KEYS_DIFFER, self, HostedGroups.METADATA, false, message));
            }
        });
        return problems;
    }
}
