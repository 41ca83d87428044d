package io.grape.cluster.monitor;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReplicaHealthDecoder;
import io.grape.codecs.sbe.ReplicaHealthEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.digest.CheckResult;
import io.grape.store.digest.ShardContents;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import io.grape.store.storage.Quarantine;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Determines which replicas are corrupt, and takes leadership from those on this node.
 *
 * <p>A consistency check shows only that a follower differs from its leader. The members then exchange their digests,
 * and a replica that differs from a majority quarantines itself, even if it is the leader. Quarantined replicas are
 * reported to every node. Nothing is sent while all replicas are healthy.
 *
 * <p>Runs on the ingress thread.
 */
public final class ReplicaHealthMonitor implements Agent {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long a report is valid, and how long a dispute may remain open before it affects health. */
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(3);

    private final HostedGroups groups;
    private final PeerSender peers;
    private final IntConsumer resign;
    private final NanoClock clock;
    private final PerReplica<HostedGroup, Replica> replicas;

    /** The valid reports by group and node, including those of groups without a local replica. */
    private final Int2ObjectHashMap<Map<Integer, Report>> reportsByGroup = new Int2ObjectHashMap<>();

    private final Set<Integer> undecided = ConcurrentHashMap.newKeySet();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long lastPollNs;

    private record Report(long markIndex, long digest, boolean isQuarantined, long receivedNs) {}

    /**
     * @param digests returns the consistency check state of a local data group
     * @param resign makes the local replica of a group give up leadership
     */
    public ReplicaHealthMonitor(
            HostedGroups groups,
            Function<HostedGroup, CheckResult> digests,
            PeerSender peers,
            IntConsumer resign,
            NanoClock clock) {
        this.groups = groups;
        this.peers = peers;
        this.resign = resign;
        this.clock = clock;
        this.lastPollNs = clock.nanoTime();
        this.replicas = new PerReplica<>(
                groups::dataGroups, group -> new Replica(group, digests.apply(group)), Replica::onDeleted);
    }

    /** Stores a validated {@code ReplicaHealth} frame from a peer. */
    public void onReport(DirectBuffer frame, int offset) {
        var report = new ReplicaHealthDecoder().wrapAndApplyHeader(frame, offset, new MessageHeaderDecoder());
        boolean isQuarantined = report.isQuarantined() == BooleanType.TRUE;
        reportsByGroup
                .computeIfAbsent(report.groupId(), (int _) -> new HashMap<>())
                .put(
                        report.sourceNodeId(),
                        new Report(report.markIndex(), report.digest(), isQuarantined, clock.nanoTime()));
    }

    /** Returns whether a group's replicas differ and no majority shows which are correct. Thread-safe. */
    public boolean isUndecided(int groupId) {
        return undecided.contains(groupId);
    }

    @Override
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lastPollNs < POLL_INTERVAL_NS) {
            return 0;
        }
        lastPollNs = nowNs;
        if (!reportsByGroup.isEmpty()) {
            expireReports(nowNs);
        }
        int work = 0;
        List<Replica> current = replicas.get();
        for (int i = 0; i < current.size(); i++) {
            work += current.get(i).poll(nowNs);
        }
        return work;
    }

    private void expireReports(long nowNs) {
        reportsByGroup.forEach((groupId, reports) -> {
            reports.values().removeIf(report -> nowNs - report.receivedNs() > EXPIRY_NS);
            groups.setQuarantinedPeers(
                    groupId,
                    reports.entrySet().stream()
                            .filter(entry -> entry.getValue().isQuarantined())
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet()));
        });
        reportsByGroup.values().removeIf(Map::isEmpty);
    }

    @Override
    public String roleName() {
        return "replica-health";
    }

    /** A local replica. */
    private final class Replica {
        private final int groupId;
        private final CheckResult digests;
        private final Quarantine quarantine;

        /** The last consistency check in which a majority confirmed the local digest. */
        private long confirmedIndex;

        private long lastDecidedNs = lastPollNs;
        private long nextReportNs = lastPollNs;
        private boolean isDisputed;
        private boolean hasResigned;

        Replica(HostedGroup group, CheckResult digests) {
            this.groupId = digests.groupId();
            this.digests = digests;
            this.quarantine = group.state().quarantine();
        }

        int poll(long nowNs) {
            if (!reportsByGroup.containsKey(groupId)
                    && !isDisputed
                    && !quarantine.isActive()
                    && !digests.differsFromLeader()) {
                lastDecidedNs = nowNs;
                return 0;
            }
            ShardContents contents = digests.contents();
            countVotes(contents, nowNs);
            if (quarantine.isActive() && !hasResigned) {
                hasResigned = true;
                resign.accept(groupId);
                nextReportNs = nowNs;
            }
            if ((isDisputed || quarantine.isActive()) && nowNs - nextReportNs >= 0) {
                nextReportNs = nowNs + REPORT_INTERVAL_NS;
                broadcast(contents, quarantine.isActive());
                return 1;
            }
            return 0;
        }

        private void countVotes(ShardContents contents, long nowNs) {
            List<Integer> members = groups.members(groupId);
            int majority = members.size() / 2 + 1;
            long localDigest = contents.combinedDigest();
            Map<Long, Integer> votes = new HashMap<>(Map.of(localDigest, 1));
            members.stream()
                    .map(reportsByGroup.getOrDefault(groupId, Map.of())::get)
                    .filter(report -> report != null && report.markIndex() == contents.index())
                    .forEach(report -> votes.merge(report.digest(), 1, Integer::sum));
            isDisputed = groups.isMember(groupId) && (votes.size() > 1 || digests.differsFromLeader());
            if (votes.getOrDefault(localDigest, 0) >= majority) {
                confirmedIndex = contents.index();
            } else if (isDisputed && Collections.max(votes.values()) >= majority) {
                quarantine.enter("its points at log index " + contents.index()
                        + " differ from those of a majority of the group");
            }
            if (!isDisputed || confirmedIndex == contents.index() || quarantine.isActive()) {
                lastDecidedNs = nowNs;
                undecided.remove(groupId);
            } else if (nowNs - lastDecidedNs > EXPIRY_NS) {
                undecided.add(groupId);
            }
        }

        void onDeleted() {
            undecided.remove(groupId);
            if (hasResigned) {
                // Lets the leader add this node again without waiting for the last report to expire.
                broadcast(ShardContents.NONE, false);
            }
        }

        private void broadcast(ShardContents contents, boolean isQuarantined) {
            int length = new ReplicaHealthEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .markIndex(contents.index())
                    .digest(contents.combinedDigest())
                    .sourceNodeId(groups.nodeId())
                    .groupId(groupId)
                    .isQuarantined(isQuarantined ? BooleanType.TRUE : BooleanType.FALSE)
                    .limit();
            groups.router().table().groups().stream()
                    .flatMap(group -> group.members().stream())
                    .distinct()
                    .filter(nodeId -> nodeId != groups.nodeId())
                    .forEach(nodeId -> peers.send(nodeId, buffer, 0, length));
        }
    }
}
