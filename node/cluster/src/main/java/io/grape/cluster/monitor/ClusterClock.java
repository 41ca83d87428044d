package io.grape.cluster.monitor;

import io.grape.codecs.sbe.LinkReportDecoder;
import io.grape.codecs.sbe.LinkReportEncoder;
import io.grape.shards.health.Problem;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Tells the time by the wall clocks of a majority of the nodes, so that no single clock can delete data early.
 *
 * <p>A deletion needs a time that is certainly not in the future: {@link #reachedMs}. The start of a retention period
 * needs one that is certainly not in the past: {@link #timestampMs}. These are the two ends of the interval in Marzullo,
 * "Maintaining the Time in a Distributed System" (1984), chapter 3.
 *
 * <p>A node without peers takes its {@link ExpectedTime} as the second opinion.
 *
 * <p>Times are in milliseconds since the epoch. Thread-safe, except for the methods of {@link ReportPart}.
 */
public final class ClusterClock implements ReportPart {
    /** Returned while too few peers have reported their clocks. */
    public static final long UNKNOWN = 0;

    /** Clocks that differ by more than this are reported. */
    static final long MAX_OFFSET_MS = TimeUnit.SECONDS.toMillis(5);

    /** A timestamp is the local time unless the majority differs by more than the delay of a report explains. */
    private static final long TIMESTAMP_TOLERANCE_MS = 250;

    private static final long READING_EXPIRY_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int STEP_BACK_REPORTS = 8;
    private static final long NO_ORIGIN = Long.MIN_VALUE;

    private final int nodeId;
    private final NanoClock clock;
    private final EpochClock wallClock;
    private final IntPredicate isVoter;
    private volatile List<PeerClock> peers = List.of();
    private volatile boolean isStarted;

    private final ExpectedTime expected = new ExpectedTime();
    private ExpectedTime.@Nullable Saved beforeRestart;

    /** Added to the monotonic time to give the time of the majority. It is kept while no majority can be heard. */
    private volatile long majorityOriginMs = NO_ORIGIN;

    /** The same time as an offset from the wall clock. The earlier of the two counts, in case either clock has jumped since. */
    private volatile long majorityOffsetMs;

    /** The fields can be read independently, provided that {@code isCurrent} comes first. */
    private static final class PeerClock {
        final int nodeId;
        volatile long readingMs = UNKNOWN;
        /** Refers to the monotonic clock, so that a jump of the local wall clock does not appear in a peer's. */
        volatile long originMs;

        /** The same estimate as an offset from the local wall clock. */
        volatile long offsetMs;

        volatile long receivedNs;

        PeerClock(int nodeId) {
            this.nodeId = nodeId;
        }

        boolean isCurrent(long nowNs) {
            return nowNs - receivedNs < READING_EXPIRY_NS && readingMs != UNKNOWN;
        }

        /** Returns an origin that no jump of one local clock has advanced. */
        long safeOriginMs(long nowNs, long localOriginMs) {
            return isCurrent(nowNs) ? Math.min(originMs, localOriginMs + offsetMs) : NO_ORIGIN;
        }
    }

    /**
     * Creates the clock of a node, which has no time until it learns its peers.
     *
     * @param isVoter tells which peers count although they are silent, unlike one that was added but never started; thread-safe
     */
    public ClusterClock(int nodeId, NanoClock clock, EpochClock wallClock, IntPredicate isVoter) {
        this.isVoter = isVoter;
        this.nodeId = nodeId;
        this.clock = clock;
        this.wallClock = wallClock;
    }

    /** Sets what {@link #save} returned before the restart. Call before the first report. */
    public void restore(ExpectedTime.@Nullable Saved saved) {
        beforeRestart = saved;
    }

    /** Returns what the node must remember to notice a jump across a restart, or null before the first report. */
    public ExpectedTime.@Nullable Saved save() {
        return isStarted ? expected.save(monotonicMs()) : null;
    }

    @Override
    public void onPeersChanged(List<Integer> peerIds) {
        peers = peerIds.stream()
                .map(id -> peers.stream()
                        .filter(peer -> peer.nodeId == id)
                        .findAny()
                        .orElseGet(() -> new PeerClock(id)))
                .toList();
    }

    @Override
    public void write(LinkReportEncoder report, long nowNs) {
        long wallMs = wallClock.time();
        report.wallClockMs(wallMs);
        if (countedPeers() > 0) {
            expected.trust(wallMs, monotonicMs());
        } else if (isStarted) {
            expected.follow(wallMs, monotonicMs());
        } else {
            expected.start(beforeRestart, wallMs, monotonicMs());
        }
        isStarted = true;
        updateMajority(nowNs);
    }

    @Override
    public void read(LinkReportDecoder report, long nowNs) {
        long readingMs = report.wallClockMs();
        for (int i = 0; i < peers.size(); i++) {
            PeerClock peer = peers.get(i);
            if (peer.nodeId == report.sourceNodeId()) {
                // A delayed report makes a clock seem to fall back, so a small step back is followed only gradually.
                long originMs = readingMs - monotonicMs();
                long stepBackMs = peer.isCurrent(nowNs) ? peer.originMs - originMs : 0;
                boolean mayBeDelayed = stepBackMs > 0 && stepBackMs <= TIMESTAMP_TOLERANCE_MS;
                peer.originMs = mayBeDelayed ? peer.originMs - Math.ceilDiv(stepBackMs, STEP_BACK_REPORTS) : originMs;
                peer.offsetMs = peer.originMs + monotonicMs() - wallClock.time();
                peer.readingMs = readingMs;
                peer.receivedNs = nowNs;
            }
        }
        if (isStarted && majorityOriginMs == NO_ORIGIN) {
            updateMajority(nowNs);
        }
    }

    /** Finds the latest time that a majority have reached. Does not allocate, because it runs on the ingress thread. */
    private void updateMajority(long nowNs) {
        List<PeerClock> current = peers;
        int majority = (countedPeers() + 1) / 2 + 1;
        long localOriginMs = wallClock.time() - monotonicMs();
        long latestMs = NO_ORIGIN;
        for (int i = -1; i < current.size(); i++) {
            long originMs = i < 0 ? localOriginMs : current.get(i).safeOriginMs(nowNs, localOriginMs);
            int reached = localOriginMs >= originMs ? 1 : 0;
            for (int j = 0; j < current.size(); j++) {
                reached += current.get(j).safeOriginMs(nowNs, localOriginMs) >= originMs ? 1 : 0;
            }
            latestMs = reached >= majority ? Math.max(latestMs, originMs) : latestMs;
        }
        if (latestMs != NO_ORIGIN) {
            majorityOffsetMs = latestMs - localOriginMs;
            majorityOriginMs = latestMs;
        }
    }

    /**
     * Returns the time by which reads and writes treat points as expired, or {@link #UNKNOWN} until a majority has been heard.
     * All nodes tell the same time, up to the delay of a report. A node without peers uses its wall clock, which its clients
     * share after a suspension. Does not allocate.
     */
    public long nowMs() {
        long originMs = majorityOriginMs;
        if (originMs == NO_ORIGIN) {
            return UNKNOWN;
        }
        long wallMs = wallClock.time();
        return countedPeers() == 0 ? wallMs : Math.min(originMs + monotonicMs(), wallMs + majorityOffsetMs);
    }

    /** Returns the latest time that the clocks of a majority have shown, or {@link #UNKNOWN}. */
    public long reachedMs() {
        int majority = majority();
        long[] times = sortedTimes(peer -> peer.readingMs);
        return times.length < majority ? UNKNOWN : times[times.length - majority];
    }

    /** Returns the earliest time that the clocks of a majority have not passed, or {@link #UNKNOWN}. */
    public long timestampMs() {
        int majority = majority();
        long[] times = sortedTimes(this::estimateMs);
        if (times.length < majority) {
            return UNKNOWN;
        }
        long wallMs = wallClock.time();
        return Math.abs(times[majority - 1] - wallMs) <= TIMESTAMP_TOLERANCE_MS ? wallMs : times[majority - 1];
    }

    /** At least two clocks must agree, also on a node without peers. */
    private int majority() {
        return Math.max(2, (countedPeers() + 1) / 2 + 1);
    }

    private int countedPeers() {
        List<PeerClock> current = peers;
        int count = 0;
        for (int i = 0; i < current.size(); i++) {
            PeerClock peer = current.get(i);
            count += peer.isCurrent(clock.nanoTime()) || isVoter.test(peer.nodeId) ? 1 : 0;
        }
        return count;
    }

    private long[] sortedTimes(ToLongFunction<PeerClock> timeOf) {
        List<PeerClock> current = peers;
        long nowNs = clock.nanoTime();
        long[] times = new long[current.size() + 2];
        int count = 0;
        times[count++] = wallClock.time();
        if (isStarted && countedPeers() == 0) {
            times[count++] = expected.at(monotonicMs());
        }
        for (PeerClock peer : current) {
            if (peer.isCurrent(nowNs)) {
                times[count++] = timeOf.applyAsLong(peer);
            }
        }
        Arrays.sort(times, 0, count);
        return Arrays.copyOf(times, count);
    }

    private long estimateMs(PeerClock peer) {
        return peer.originMs + monotonicMs();
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /**
     * Returns how far each peer's wall clock is ahead of the local one, by node id. A node without peers lists itself, with
     * the time that it expected.
     */
    public Map<Integer, Long> offsetsMs() {
        List<PeerClock> current = peers;
        Map<Integer, Long> offsets = new TreeMap<>();
        if (isStarted && countedPeers() == 0) {
            offsets.put(nodeId, expected.at(monotonicMs()) - wallClock.time());
        }
        for (PeerClock peer : current) {
            if (peer.isCurrent(clock.nanoTime())) {
                offsets.put(peer.nodeId, estimateMs(peer) - wallClock.time());
            }
        }
        return offsets;
    }

    /** Returns a problem if the local wall clock differs from most of the others. */
    public List<Problem> problems() {
        Map<Integer, Long> offsets = offsetsMs();
        int compared = offsets.size();
        offsets.values().removeIf(offsetMs -> Math.abs(offsetMs) <= MAX_OFFSET_MS);
        if (2 * offsets.size() <= compared) {
            return List.of();
        }
        long offsetMs = offsets.values().iterator().next();
        String distance = Duration.ofSeconds(Math.round(Math.abs(offsetMs) / 1000.0))
                .toString()
                .substring("PT".length())
                .toLowerCase(Locale.ROOT);
        String evidence = offsets.containsKey(nodeId)
                ? "has jumped " + distance
                        + (offsetMs < 0 ? " forward, or the node was stopped for that long" : " back")
                        + "; until the node has run for a day, it removes no expired point or dropped collection by the"
                        + " later time, so correct the clock before then if it is wrong"
                : "is " + distance + (offsetMs < 0 ? " ahead of" : " behind") + " that of the nodes " + offsets.keySet()
                        + "; synchronize the clocks, for example with NTP";
        String message = "the clock of node " + nodeId + " " + evidence;
        // Collections stay green, because their requests are unaffected and clients wait for that status.
        return List.of(Problem.of(Problem.Kind.CLOCK_OFFSET, nodeId, Problem.ALL, false, message)
                .in(Problem.NO_COLLECTION));
    }
}
