package io.grape.node;

import io.grape.platform.HotPath;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NanoClock;

/**
 * Runs agents whose work results from journal writes: on every duty cycle for a period after a write, and
 * infrequently otherwise. This saves an idle node the cache misses of polling them on each wakeup. Not thread-safe.
 */
final class WriteTriggeredAgent extends CompositeAgent {
    /** Long enough for an entry to be committed and applied. */
    static final long ACTIVE_PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

    static final long IDLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongSupplier writtenPosition;
    private final NanoClock clock;
    private long lastPosition;
    private long lastWriteNs;
    private long lastRunNs;

    /**
     * @param writtenPosition supplies the journal's write position
     * @param clock monotonic clock
     */
    WriteTriggeredAgent(List<Agent> agents, LongSupplier writtenPosition, NanoClock clock) {
        super(agents);
        this.writtenPosition = writtenPosition;
        this.clock = clock;
        this.lastWriteNs = clock.nanoTime();
        this.lastRunNs = lastWriteNs;
    }

    @Override
    @HotPath
    public int doWork() throws Exception {
        long nowNs = clock.nanoTime();
        long currentPosition = writtenPosition.getAsLong();
        if (currentPosition != lastPosition) {
            lastPosition = currentPosition;
            lastWriteNs = nowNs;
        } else if (nowNs - lastWriteNs >= ACTIVE_PERIOD_NS && nowNs - lastRunNs < IDLE_INTERVAL_NS) {
            return 0;
        }
        lastRunNs = nowNs;
        return super.doWork();
    }
}
