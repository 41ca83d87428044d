package io.grape.cluster.monitor;

import io.grape.cluster.PeriodicTask;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.LinkReportDecoder;
import io.grape.codecs.sbe.LinkReportEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.health.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the nodes that run, but so slowly that they should not lead (Huang et al., "Gray Failure", HotOS 2017).
 *
 * <p>Every node reports its {@linkplain WaitSampler mean wait}. An interval counts against a node if its wait is long, and
 * several times that of a majority of the nodes. Nodes that are all slow therefore accuse nobody. Each node judges only
 * itself and reports the verdict, so that all of them act on the same one.
 *
 * <p>Confined to the ingress thread, except where noted. Allocates only when a verdict changes.
 */
public final class SlowNodeDetector implements ReportPart, PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(SlowNodeDetector.class);

    /** A shorter mean wait is not worth an election. Back-to-back syncs of 100 ms cause this one. */
    private static final long MIN_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** While a new cluster compiles its code, only a wait this long shows a fault. */
    private static final long MIN_WAIT_IN_GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    /** A slow node waits at least this many times as long as the majority. */
    private static final int MIN_RATIO = 4;

    /** A slow interval outweighs this many others, so that intermittent slowness adds up. */
    private static final int SLOW_WEIGHT = 4;

    /** Peers are sent a peak that fades by this factor per report, because equally slow syncs need not be in phase. */
    private static final double PEAK_DECAY = 0.8;

    /** The wait that stands for a thread that health has found stalled. */
    private static final long STALL_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * The durations of a verdict.
     *
     * @param graceNs how long a new cluster forgives short waits, while the JVMs compile at different speeds
     * @param confirmationNs how long a node must be slow; a single pause counts as at most a third of this
     * @param recoveryNs how long a slow node must then be healthy; more than four times the confirmation
     */
    public record Timing(long graceNs, long confirmationNs, long recoveryNs) {
        /** One minute, 3 seconds and 30 seconds. */
        public static final Timing DEFAULT =
                new Timing(TimeUnit.MINUTES.toNanos(1), TimeUnit.SECONDS.toNanos(3), TimeUnit.SECONDS.toNanos(30));
    }

    private enum Cause {
        DISK("its journal syncs take far longer than those of its peers; check its disk"),
        PROCESS("its process is stopped for much of the time; check its CPU limit, swapping and garbage collection"),
        THREAD("one of its threads has stalled; check its disk and CPU");

        final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    private final int nodeId;
    private final WaitSampler sampler;
    private final Timing timing;
    private final Consumer<Set<Integer>> onChange;
    private final Long2LongHashMap peerWaitsNs = new Long2LongHashMap(UNKNOWN);
    private List<Integer> peerIds = List.of();
    private long remainingGraceNs;
    private long lastReportNs;
    private long peakWaitNs;
    private long evidenceNs;
    private volatile boolean hasStalledThread;
    private volatile @Nullable Cause cause;
    private volatile Set<Integer> slowNodes = Set.of();

    /**
     * Creates a detector.
     *
     * @param isNew whether the node has started without a log
     * @param onChange receives the slow nodes, which may include this one
     */
    public SlowNodeDetector(
            int nodeId,
            WaitSampler sampler,
            Timing timing,
            boolean isNew,
            Consumer<Set<Integer>> onChange,
            long nowNs) {
        this.nodeId = nodeId;
        this.sampler = sampler;
        this.timing = timing;
        this.onChange = onChange;
        this.remainingGraceNs = isNew ? timing.graceNs() : 0;
        this.lastReportNs = nowNs;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        sampler.sample(nowNs);
        return 0;
    }

    @Override
    public void onPeersChanged(List<Integer> newPeerIds) {
        peerIds.stream().filter(id -> !newPeerIds.contains(id)).forEach(id -> setSlow(id, false));
        peerIds = newPeerIds;
    }

    @Override
    public void write(LinkReportEncoder report, long nowNs) {
        long elapsedNs = Math.min(nowNs - lastReportNs, timing.confirmationNs() / 3);
        lastReportNs = nowNs;
        long sampledNs = sampler.endInterval(nowNs);
        long waitNs = hasStalledThread ? Math.max(sampledNs, STALL_WAIT_NS) : sampledNs;
        if (remainingGraceNs > 0) {
            // A cluster does not exist until its nodes meet, however long the first has been waiting.
            remainingGraceNs -= peerWaitsNs.isEmpty() ? 0 : elapsedNs;
        }
        long minWaitNs = remainingGraceNs > 0 ? MIN_WAIT_IN_GRACE_NS : MIN_WAIT_NS;
        if (waitNs >= minWaitNs && isMajorityBelow(waitNs / MIN_RATIO)) {
            onSlowInterval(elapsedNs, sampledNs >= MIN_WAIT_NS ? sampledCause() : Cause.THREAD);
        } else {
            onHealthyInterval(elapsedNs);
        }
        peakWaitNs = Math.max(waitNs, (long) (peakWaitNs * PEAK_DECAY));
        report.waitNs(peakWaitNs).isSlow(cause == null ? BooleanType.FALSE : BooleanType.TRUE);
    }

    private Cause sampledCause() {
        return sampler.isDiskWorse() ? Cause.DISK : Cause.PROCESS;
    }

    private boolean isMajorityBelow(long waitNs) {
        int faster = 0;
        for (int i = 0; i < peerIds.size(); i++) {
            faster += peerWaitsNs.get((int) peerIds.get(i)) < waitNs ? 1 : 0;
        }
        return 2 * faster > peerIds.size() + 1;
    }

    private void onSlowInterval(long elapsedNs, Cause observed) {
        evidenceNs = Math.min(evidenceNs + SLOW_WEIGHT * elapsedNs, timing.recoveryNs());
        if (cause == null && evidenceNs >= SLOW_WEIGHT * timing.confirmationNs()) {
            LOG.warn("Node is slow, giving up its leaderships: node={} reason=\"{}\"", nodeId, observed.text);
            evidenceNs = timing.recoveryNs();
            cause = observed;
            setSlow(nodeId, true);
        }
    }

    private void onHealthyInterval(long elapsedNs) {
        evidenceNs = Math.max(0, evidenceNs - elapsedNs);
        if (cause != null && evidenceNs == 0) {
            LOG.info("Node is no longer slow: node={}", nodeId);
            cause = null;
            setSlow(nodeId, false);
        }
    }

    @Override
    public void read(LinkReportDecoder report, long nowNs) {
        peerWaitsNs.put(report.sourceNodeId(), Math.min(report.waitNs(), UNKNOWN - 1));
        // A peer that only waits for its verdict to end is a better replica than a node that is slow now.
        boolean isFaster = cause != null
                && peakWaitNs >= MIN_WAIT_NS
                && peerWaitsNs.get(report.sourceNodeId()) < peakWaitNs / MIN_RATIO;
        setSlow(report.sourceNodeId(), report.isSlow() == BooleanType.TRUE && !isFaster);
    }

    private void setSlow(int id, boolean isSlow) {
        if (slowNodes.contains(id) != isSlow) {
            Set<Integer> changed = new HashSet<>(slowNodes);
            if (isSlow) {
                changed.add(id);
            } else {
                changed.remove(id);
            }
            slowNodes = Set.copyOf(changed);
            onChange.accept(slowNodes);
        }
    }

    /** Sets whether a thread that every replica needs has stopped, which the sampler cannot see. Thread-safe. */
    public void setStalledThread(boolean isStalled) {
        hasStalledThread = isStalled;
    }

    /** Returns the nodes that consider themselves slow. Thread-safe. */
    public Set<Integer> slowNodes() {
        return slowNodes;
    }

    /** Returns a problem while this node is slow, or has yet to be healthy for long enough. Thread-safe. */
    public List<Problem> problems() {
        Cause current = cause;
        if (current == null) {
            return List.of();
        }
        String message =
                "node " + nodeId + " is slow: " + current.text + ". It avoids leading until it has been healthy for "
                        + TimeUnit.NANOSECONDS.toSeconds(timing.recoveryNs()) + " s";
        return List.of(Problem.of(Problem.Kind.SLOW_NODE, nodeId, Problem.ALL, false, message));
    }
}
