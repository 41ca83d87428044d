package io.grape.cluster.monitor;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.health.DetectorConfig;
import io.grape.shards.health.FailureDetector;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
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
public final class PeerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Interval between refreshes of the peer set while all peers are reachable. A refresh may scan every group. */
    private static final long ASK_NS = TimeUnit.SECONDS.toNanos(1);

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final Supplier<Set<Integer>> speakers;
    private final FailureDetector detector;
    private final Set<Integer> watched = new HashSet<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private long lookedNs;
    private long askedNs;
    private volatile Set<Integer> suspected = Set.of();

    /**
     * @param speakers supplies the nodes from which traffic is expected
     * @param config failure detector settings
     * @param nowNs monotonic time in nanoseconds
     */
    public PeerWatch(Supplier<Set<Integer>> speakers, DetectorConfig config, long nowNs) {
        this.speakers = speakers;
        this.detector = new FailureDetector(config, nowNs);
        this.lookedNs = nowNs;
        this.askedNs = nowNs - ASK_NS;
    }

    /** Returns a monitor with no peers. */
    public static PeerWatch ofNobody() {
        return new PeerWatch(Set::of, DetectorConfig.DEFAULT, 0);
    }

    /** Records the arrival of a validated frame from a peer. */
    @HotPath
    public void heard(DirectBuffer frame, int offset, long nowNs) {
        int at = switch (header.wrap(frame, offset).templateId()) {
            case NodeHeartbeatDecoder.TEMPLATE_ID -> NodeHeartbeatDecoder.sourceNodeIdEncodingOffset();
            case NodeHeartbeatReplyDecoder.TEMPLATE_ID -> NodeHeartbeatReplyDecoder.sourceNodeIdEncodingOffset();
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.sourceNodeIdEncodingOffset();
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.sourceNodeIdEncodingOffset();
            // A snapshot transfer can be the only traffic between two nodes for minutes.
            case InstallSnapshotDecoder.TEMPLATE_ID -> InstallSnapshotDecoder.sourceNodeIdEncodingOffset();
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> InstallSnapshotReplyDecoder.sourceNodeIdEncodingOffset();
            default -> -1;
        };
        if (at >= 0) {
            detector.heard(frame.getInt(offset + MessageHeaderDecoder.ENCODED_LENGTH + at, ORDER), nowNs);
        }
    }

    /** Updates the set of suspected peers if a poll is due. */
    @HotPath
    public int doWork(long nowNs) {
        if (nowNs - lookedNs < LOOK_NS) {
            return 0;
        }
        lookedNs = nowNs;
        look(nowNs);
        // A poll creates no follow-up work for the pipeline.
        return 0;
    }

    private void look(long nowNs) {
        detector.tick(nowNs);
        if (nowNs - askedNs < ASK_NS && suspected.isEmpty() && areAllHeard(nowNs)) {
            return;
        }
        askedNs = nowNs;
        Set<Integer> expected = speakers.get();
        for (int nodeId : expected) {
            if (watched.add(nodeId)) {
                detector.watch(nodeId, nowNs);
            }
        }
        watched.removeIf(nodeId -> {
            boolean isGone = !expected.contains(nodeId);
            if (isGone) {
                detector.forget(nodeId);
            }
            return isGone;
        });
        Set<Integer> silent = new HashSet<>();
        for (int nodeId : watched) {
            if (detector.isSuspected(nodeId, nowNs)) {
                silent.add(nodeId);
            }
        }
        if (!silent.equals(suspected)) {
            LOG.info("Suspected nodes changed: current={} previous={}", silent, suspected);
            suspected = Set.copyOf(silent);
        }
    }

    private boolean areAllHeard(long nowNs) {
        for (int nodeId : watched) {
            if (detector.isSuspected(nodeId, nowNs)) {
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
