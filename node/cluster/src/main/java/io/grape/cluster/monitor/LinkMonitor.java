package io.grape.cluster.monitor;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.PeriodicTask;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.LinkReportDecoder;
import io.grape.codecs.sbe.LinkReportEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.LeaderPlacement;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.health.PauseAwareClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a broken link from a failed node. Every node regularly reports from which nodes it receives messages. A
 * link is broken if one end receives none from the other, although a third node does. See Ng, Haridi and Carbone, "Omni-Paxos"
 * (EuroSys 2023), section 2, on partial connectivity.
 *
 * <p>A link is also broken if it is <em>blocked</em>: heartbeats arrive, but the stream of appends and reports does not
 * advance. The usual cause is a path that drops long datagrams (RFC 2923, section 2.1), so some reports are padded to reveal
 * it before the first large write.
 *
 * <p>Confined to the ingress thread, except where noted. Allocates only while a node is silent or a link is avoided.
 */
public final class LinkMonitor implements PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);

    /** With shorter intervals, a connection that waits a second to be reopened would look like a broken link. */
    private static final long MIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A node is silent after this many report intervals, which make at least one election timeout. */
    private static final int SILENT_INTERVALS = 4;

    /** The evidence must last this long, because nodes notice that a peer stops or starts at different times. */
    private static final int CONFIRMATION_INTERVALS = 7;

    /** Evidence fades by this fraction of an interval per interval, so that the short outages of a lossy link add up. */
    private static final double EVIDENCE_DECAY = 0.2;

    /** Leaders avoid a link for this long after it has recovered, so that they do not follow one that flaps. */
    private static final int AVOIDANCE_INTERVALS = 40;

    /** A link is blocked after this many intervals of heartbeats without data. */
    private static final int BLOCKED_INTERVALS = 12;

    private static final int REPORTS_PER_PADDING = 20;

    /** Longer than a datagram on Ethernet. */
    private static final byte[] PADDING = new byte[1_500];

    private final int nodeId;
    private final Supplier<List<MemberConfig>> members;
    private final PeerSender sender;
    private final Consumer<IntUnaryOperator> onPenalties;
    private final List<ReportPart> parts;
    private final long intervalNs;
    private final PauseAwareClock runningTime;
    private final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
    private final Hearing local = new Hearing();
    private final IntHashSet blocked = new IntHashSet();
    private final Map<Link, Double> evidence = new HashMap<>();
    private final Map<Link, Long> avoidedUntilNs = new HashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final LinkReportEncoder encoder = new LinkReportEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final LinkReportDecoder decoder = new LinkReportDecoder();

    private List<MemberConfig> currentMembers = List.of();
    private List<Link> confirmedLinks = List.of();
    private long runningNs;
    private long nextReportNs;
    private long reportCount;
    private volatile Set<Integer> blockedSenders = Set.of();
    private volatile Set<Link> brokenLinks = Set.of();
    private volatile Set<Integer> silentNodes = Set.of();

    /**
     * The connection between two nodes, in both directions.
     *
     * @param first the lower node id
     * @param second the higher node id
     */
    public record Link(int first, int second) {
        /** Returns the link between two nodes, given in any order. */
        public static Link between(int one, int other) {
            return new Link(Math.min(one, other), Math.max(one, other));
        }
    }

    /** What one node receives. A peer that it has only just learned of is in neither set. */
    private static final class Hearing {
        final IntHashSet heard = new IntHashSet();
        final IntHashSet silent = new IntHashSet();

        /** Passed on because the reports of one end may not reach the other. */
        final List<Link> confirmedLinks = new ArrayList<>();

        void clear() {
            heard.clear();
            silent.clear();
            confirmedLinks.clear();
        }
    }

    private static final class Peer {
        final int nodeId;
        final Hearing reported = new Hearing();
        boolean hasMadeContact;
        long silentSinceNs;
        int intervalsWithoutData;

        Peer(int nodeId, long nowNs) {
            this.nodeId = nodeId;
            this.silentSinceNs = nowNs;
        }
    }

    /**
     * Creates a monitor.
     *
     * @param members supplies the nodes of the cluster
     * @param onPenalties called on each change, with a thread-safe function from a node id to a penalty for its links that
     *     are or were recently broken
     * @param parts the users of the other fields of a report
     */
    public LinkMonitor(
            int nodeId,
            Supplier<List<MemberConfig>> members,
            PeerSender sender,
            Consumer<IntUnaryOperator> onPenalties,
            List<ReportPart> parts,
            long electionTimeoutNs,
            long nowNs) {
        this.nodeId = nodeId;
        this.members = members;
        this.sender = sender;
        this.onPenalties = onPenalties;
        this.parts = List.copyOf(parts);
        this.intervalNs = Math.max(MIN_INTERVAL_NS, electionTimeoutNs / SILENT_INTERVALS);
        this.runningTime = new PauseAwareClock(nowNs, intervalNs);
    }

    /**
     * Records any message from a node, because a congested link may carry appends but drop reports.
     *
     * @param isData whether the message has arrived on the stream that carries the appends
     */
    @HotPath
    public void onContact(int sourceNodeId, boolean isData) {
        Peer peer = peers.get(sourceNodeId);
        if (peer != null) {
            peer.hasMadeContact = true;
            peer.silentSinceNs = runningNs;
            peer.intervalsWithoutData = isData ? 0 : peer.intervalsWithoutData;
        }
    }

    /** Stores a validated {@code LinkReport} frame. */
    public void onReport(DirectBuffer frame, int offset, long nowNs) {
        Peer peer = peers.get(
                decoder.wrapAndApplyHeader(frame, offset, headerDecoder).sourceNodeId());
        if (peer == null) {
            return;
        }
        onContact(peer.nodeId, true);
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).read(decoder, nowNs);
        }
        peer.reported.clear();
        for (LinkReportDecoder.PeersDecoder entry : decoder.peers()) {
            IntHashSet nodes = entry.isHeard() == BooleanType.TRUE ? peer.reported.heard : peer.reported.silent;
            nodes.add(entry.nodeId());
        }
        for (LinkReportDecoder.BrokenLinksDecoder link : decoder.brokenLinks()) {
            peer.reported.confirmedLinks.add(Link.between(link.firstNodeId(), link.secondNodeId()));
        }
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        runningNs = runningTime.advance(nowNs);
        if (runningNs < nextReportNs) {
            return 0;
        }
        nextReportNs = runningNs + intervalNs;
        if (!members.get().equals(currentMembers)) {
            updatePeers();
        }
        boolean isAnySilent = classifyPeers();
        if (isAnySilent || !silentNodes.isEmpty() || !evidence.isEmpty() || !avoidedUntilNs.isEmpty()) {
            updateLinks();
        }
        return sendReports(nowNs);
    }

    private void updatePeers() {
        currentMembers = members.get();
        List<Integer> others = currentMembers.stream()
                .map(MemberConfig::nodeId)
                .filter(id -> id != nodeId)
                .toList();
        peers.keySet().retainAll(others);
        for (int id : others) {
            peers.putIfAbsent(id, new Peer(id, runningNs));
        }
        parts.forEach(part -> part.onPeersChanged(others));
    }

    /** Finds the silent and the blocked peers, and returns whether this node or any peer has found one. */
    private boolean classifyPeers() {
        local.clear();
        blocked.clear();
        boolean isAnySilent = false;
        for (Peer peer : peers.values()) {
            if (runningNs - peer.silentSinceNs > SILENT_INTERVALS * intervalNs) {
                local.silent.add(peer.nodeId);
                peer.reported.clear();
            } else if (peer.hasMadeContact) {
                local.heard.add(peer.nodeId);
                if (++peer.intervalsWithoutData > BLOCKED_INTERVALS) {
                    blocked.add(peer.nodeId);
                    peer.reported.clear();
                }
            }
            isAnySilent |= !peer.reported.silent.isEmpty() || !peer.reported.confirmedLinks.isEmpty();
        }
        return isAnySilent || !local.silent.isEmpty() || !blocked.isEmpty();
    }

    private void updateLinks() {
        silentNodes = Set.copyOf(local.silent);
        blockedSenders = Set.copyOf(blocked);
        confirmedLinks = confirm(suspectedLinks());
        Set<Link> broken = new HashSet<>(confirmedLinks);
        peers.values().forEach(peer -> broken.addAll(peer.reported.confirmedLinks));
        broken.forEach(link -> avoidedUntilNs.put(link, runningNs + AVOIDANCE_INTERVALS * intervalNs));
        boolean hasAvoidanceEnded = avoidedUntilNs.values().removeIf(untilNs -> untilNs <= runningNs);
        if (hasAvoidanceEnded || !broken.equals(brokenLinks)) {
            LOG.info("Links changed: node={} broken={} avoided={}", nodeId, broken, avoidedUntilNs.keySet());
            brokenLinks = Set.copyOf(broken);
            publishPenalties();
        }
    }

    /** Adds one interval to the evidence, and returns the suspected links for which that suffices. */
    private List<Link> confirm(Set<Link> suspected) {
        suspected.forEach(link -> evidence.putIfAbsent(link, 0.0));
        evidence.replaceAll((link, intervals) -> suspected.contains(link)
                ? Math.min(intervals + 1, CONFIRMATION_INTERVALS)
                : intervals - EVIDENCE_DECAY);
        evidence.values().removeIf(intervals -> intervals <= 0);
        return suspected.stream()
                .filter(link -> evidence.getOrDefault(link, 0.0) >= CONFIRMATION_INTERVALS)
                .toList();
    }

    private void publishPenalties() {
        Int2IntCounterMap penalties = new Int2IntCounterMap(0);
        for (Link link : avoidedUntilNs.keySet()) {
            int penalty = brokenLinks.contains(link) ? LeaderPlacement.BROKEN_LINK_PENALTY : 1;
            penalties.addAndGet(link.first(), penalty);
            penalties.addAndGet(link.second(), penalty);
        }
        onPenalties.accept(penalties::get);
    }

    private Set<Link> suspectedLinks() {
        Map<Integer, Hearing> byNode = new HashMap<>(Map.of(nodeId, local));
        peers.values().forEach(peer -> byNode.put(peer.nodeId, peer.reported));
        Set<Integer> heardByAny = new HashSet<>();
        byNode.values().forEach(hearing -> heardByAny.addAll(hearing.heard));

        Set<Link> suspected = new HashSet<>();
        blocked.forEachInt(source -> suspected.add(Link.between(source, nodeId)));
        byNode.forEach((receiver, hearing) -> {
            for (int source : hearing.silent) {
                if (heardByAny.contains(source)) {
                    suspected.add(Link.between(source, receiver));
                }
            }
        });
        return suspected;
    }

    private int sendReports(long nowNs) {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder).sourceNodeId(nodeId);
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).write(encoder, nowNs);
        }
        LinkReportEncoder.PeersEncoder entries = encoder.peersCount(local.heard.size() + local.silent.size());
        for (Peer peer : peers.values()) {
            boolean isHeard = local.heard.contains(peer.nodeId);
            if (isHeard || local.silent.contains(peer.nodeId)) {
                entries.next().nodeId(peer.nodeId).isHeard(isHeard ? BooleanType.TRUE : BooleanType.FALSE);
            }
        }
        LinkReportEncoder.BrokenLinksEncoder links = encoder.brokenLinksCount(confirmedLinks.size());
        for (int i = 0; i < confirmedLinks.size(); i++) {
            links.next()
                    .firstNodeId(confirmedLinks.get(i).first())
                    .secondNodeId(confirmedLinks.get(i).second());
        }
        encoder.putPadding(PADDING, 0, reportCount++ % REPORTS_PER_PADDING == 0 ? PADDING.length : 0);
        int sent = 0;
        for (Peer peer : peers.values()) {
            sent += sender.send(peer.nodeId, buffer, 0, encoder.limit()) ? 1 : 0;
        }
        return sent;
    }

    /** Returns the links between running nodes that carry nothing in at least one direction. Thread-safe. */
    public Set<Link> brokenLinks() {
        return brokenLinks;
    }

    /** Returns the nodes whose heartbeats arrive, but whose data has not for three seconds. Thread-safe. */
    public Set<Integer> blockedSenders() {
        return blockedSenders;
    }

    /** Returns the nodes from which this one has received nothing for about a second. Thread-safe. */
    public Set<Integer> silentNodes() {
        return silentNodes;
    }
}
