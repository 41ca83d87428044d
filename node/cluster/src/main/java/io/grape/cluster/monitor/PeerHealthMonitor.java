package io.grape.cluster.monitor;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.shards.health.FailureDetector;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects unreachable peers by observing Raft traffic. The result is advisory, for planners and operators.
 *
 * <p>Raft traffic flows between leaders and followers, so a node can monitor only the leaders of the groups that it
 * follows and the members of the groups that it leads. The metadata leader monitors every node.
 *
 * <p>Confined to the inbound agent's thread, except for {@link #suspected}.
 */
public final class PeerHealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerHealthMonitor.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Interval between refreshes of the peer set while all peers are reachable. A refresh may scan every group. */
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Election timeouts without an accepted response after which the metadata leader suspects a member. */
    private static final int UNRESPONSIVE_TIMEOUTS = 3;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final Supplier<Set<Integer>> expectedPeers;
    private final FailureDetector detector;
    private final Set<Integer> monitored = new HashSet<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private @Nullable RaftGroup metadata;
    private long lastPollNs;
    private long lastRefreshNs;
    private volatile Set<Integer> suspected = Set.of();

    /**
     * @param expectedPeers supplies the nodes from which traffic is expected
     * @param heartbeatNs the expected interval between messages
     * @param nowNs monotonic time in nanoseconds
     */
    public PeerHealthMonitor(Supplier<Set<Integer>> expectedPeers, long heartbeatNs, long nowNs) {
        this.expectedPeers = expectedPeers;
        this.detector = new FailureDetector(heartbeatNs, nowNs);
        this.lastPollNs = nowNs;
        this.lastRefreshNs = nowNs - REFRESH_INTERVAL_NS;
    }

    /**
     * Also suspects members whose responses the metadata leader discards, such as a wiped node, whose frames still
     * arrive. The monitor must then run on the ingress thread.
     */
    public void observe(RaftGroup metadataGroup) {
        metadata = metadataGroup;
    }

    /** Records the arrival of a validated frame from a peer. Returns its sender if it is Raft traffic, or else -1. */
    @HotPath
    public int onFrame(DirectBuffer frame, int offset, long nowNs) {
        int senderOffset = switch (header.wrap(frame, offset).templateId()) {
            case NodeHeartbeatDecoder.TEMPLATE_ID -> NodeHeartbeatDecoder.sourceNodeIdEncodingOffset();
            case NodeHeartbeatReplyDecoder.TEMPLATE_ID -> NodeHeartbeatReplyDecoder.sourceNodeIdEncodingOffset();
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.sourceNodeIdEncodingOffset();
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.sourceNodeIdEncodingOffset();
            // A snapshot transfer can be the only traffic between two nodes for minutes.
            case InstallSnapshotDecoder.TEMPLATE_ID -> InstallSnapshotDecoder.sourceNodeIdEncodingOffset();
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> InstallSnapshotReplyDecoder.sourceNodeIdEncodingOffset();
            default -> -1;
        };
        if (senderOffset < 0) {
            return RaftGroup.NO_NODE;
        }
        int sender = frame.getInt(offset + MessageHeaderDecoder.ENCODED_LENGTH + senderOffset, ORDER);
        detector.onHeartbeat(sender, nowNs);
        return sender;
    }

    /** Updates the set of suspected peers if a poll is due. */
    @HotPath
    public int doWork(long nowNs) {
        if (nowNs - lastPollNs < POLL_INTERVAL_NS) {
            return 0;
        }
        lastPollNs = nowNs;
        poll(nowNs);
        // A poll creates no follow-up work for the pipeline.
        return 0;
    }

    private void poll(long nowNs) {
        detector.tick(nowNs);
        if (nowNs - lastRefreshNs < REFRESH_INTERVAL_NS && suspected.isEmpty() && areAllReachable(nowNs)) {
            return;
        }
        lastRefreshNs = nowNs;
        Set<Integer> expected = expectedPeers.get();
        for (int nodeId : expected) {
            if (monitored.add(nodeId)) {
                detector.watch(nodeId, nowNs);
            }
        }
        monitored.removeIf(nodeId -> {
            boolean isRemoved = !expected.contains(nodeId);
            if (isRemoved) {
                detector.unwatch(nodeId);
            }
            return isRemoved;
        });
        Set<Integer> unreachable = new HashSet<>();
        for (int nodeId : monitored) {
            if (isSuspected(nodeId, nowNs)) {
                unreachable.add(nodeId);
            }
        }
        if (!unreachable.equals(suspected)) {
            LOG.info("Suspected nodes changed: current={} previous={}", unreachable, suspected);
            suspected = Set.copyOf(unreachable);
        }
    }

    private boolean isSuspected(int nodeId, long nowNs) {
        RaftGroup group = metadata;
        boolean isUnresponsive = group != null
                && group.role() == Role.LEADER
                && group.membership().isVoter(nodeId)
                && !group.isRecentlyActive(
                        nodeId, UNRESPONSIVE_TIMEOUTS * group.config().timing().electionTimeoutNs(), nowNs);
        return isUnresponsive || detector.isSuspected(nodeId, nowNs);
    }

    private boolean areAllReachable(long nowNs) {
        for (int nodeId : monitored) {
            if (isSuspected(nodeId, nowNs)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the peers that are suspected to be unreachable. Thread-safe. */
    public Set<Integer> suspected() {
        return suspected;
    }
}
