package io.grape.simulation.world;

import java.time.Instant;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** The wall clocks of all machines. Each has its own offset from the true time, and can step in either direction. */
public final class WallClocks {
    private static final long START_MS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private static final long MS = 1_000_000;
    private static final int MAX_INITIAL_OFFSET_MS = 50;

    private final NanoClock globalClock;
    private final long[] offsetsMs;
    private final long[] latestReadingsMs;
    private final long[] lowestOffsetsMs;

    /** Creates clocks that differ slightly, as synchronized ones do. */
    public WallClocks(NanoClock globalClock, int nodes, SplittableRandom random) {
        this.globalClock = globalClock;
        this.offsetsMs = random.longs(nodes, -MAX_INITIAL_OFFSET_MS, MAX_INITIAL_OFFSET_MS)
                .toArray();
        this.latestReadingsMs = new long[nodes];
        this.lowestOffsetsMs = offsetsMs.clone();
    }

    /** Returns the true time since the epoch, which the clients use. */
    public long trueTimeMs() {
        return START_MS + globalClock.nanoTime() / MS;
    }

    /** Returns the clock of a node. */
    public EpochClock of(int nodeId) {
        return () -> {
            long timeMs = trueTimeMs() + offsetsMs[nodeId];
            latestReadingsMs[nodeId] = Math.max(latestReadingsMs[nodeId], timeMs);
            return timeMs;
        };
    }

    /** Sets how far a node's clock is ahead of the true time. A negative offset puts it behind. */
    public void setOffset(int nodeId, long offsetMs) {
        offsetsMs[nodeId] = offsetMs;
        lowestOffsetsMs[nodeId] = Math.min(lowestOffsetsMs[nodeId], offsetMs);
    }

    /** Returns the latest time that is right, or that two nodes have read. Nothing with a later deadline may have been deleted. */
    public long supportedTimeMs() {
        long secondLatestMs = -secondLowest(LongStream.of(latestReadingsMs).map(timeMs -> -timeMs));
        return Math.max(secondLatestMs, trueTimeMs() + MAX_INITIAL_OFFSET_MS);
    }

    /** Returns the earliest time that two clocks could show now, given how far they have been behind. */
    public long earliestSupportedTimeMs() {
        return trueTimeMs() + secondLowest(LongStream.of(lowestOffsetsMs));
    }

    private static long secondLowest(LongStream values) {
        return values.sorted().limit(2).max().orElseThrow();
    }
}
