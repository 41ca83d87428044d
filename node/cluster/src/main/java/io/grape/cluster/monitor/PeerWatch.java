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
 * Suspects nodes that are silent, from the frames of consensus: a hint for planning and for people.
 *
 * <p>Only leaders speak, and those whom they speak to answer; so a node can judge those that lead a group that it follows, and the
 * members of the groups that it leads. The leader of group 0 hears everybody.
 *
 * <p>Thread: the inbound agent's; {@link #suspected} is for any.
 */
public final class PeerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** While all are heard it is asked so seldom who should be, which takes a look at every group. */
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
     * @param speakers nodes that should be heard, as this node sees who leads what
     * @param config   how to judge
     * @param nowNs    monotonic
     */
    public PeerWatch(Supplier<Set<Integer>> speakers, DetectorConfig config, long nowNs) {
        this.speakers = speakers;
        this.detector = new FailureDetector(config, nowNs);
        this.lookedNs = nowNs;
        this.askedNs = nowNs - ASK_NS;
    }

    /** A node that watches nobody. */
    public static PeerWatch ofNobody() {
        return new PeerWatch(Set::of, DetectorConfig.DEFAULT, 0);
    }

    /** Hears a checked frame of another node. */
    @HotPath
    public void heard(DirectBuffer frame, int offset, long nowNs) {
        int at = switch (header.wrap(frame, offset).templateId()) {
            case NodeHeartbeatDecoder.TEMPLATE_ID -> NodeHeartbeatDecoder.sourceNodeIdEncodingOffset();
            case NodeHeartbeatReplyDecoder.TEMPLATE_ID -> NodeHeartbeatReplyDecoder.sourceNodeIdEncodingOffset();
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.sourceNodeIdEncodingOffset();
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.sourceNodeIdEncodingOffset();
            // All that two nodes may have to say to each other for minutes.
            case InstallSnapshotDecoder.TEMPLATE_ID -> InstallSnapshotDecoder.sourceNodeIdEncodingOffset();
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> InstallSnapshotReplyDecoder.sourceNodeIdEncodingOffset();
            default -> -1;
        };
        if (at >= 0) {
            detector.heard(frame.getInt(offset + MessageHeaderDecoder.ENCODED_LENGTH + at, ORDER), nowNs);
        }
    }

    /** Looks who is silent. */
    @HotPath
    public int doWork(long nowNs) {
        if (nowNs - lookedNs < LOOK_NS) {
            return 0;
        }
        lookedNs = nowNs;
        look(nowNs);
        // Nothing follows from it that another turn of the pipeline would do.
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
            LOG.info("suspected nodes={} before={}", silent, suspected);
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

    /** Returns the nodes that should be heard and are not. Any thread. */
    public Set<Integer> suspected() {
        return suspected;
    }
}
