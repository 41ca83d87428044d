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
final class AfterWrites extends CompositeAgent {
    /** Long enough for an entry to be committed and applied. */
    static final long WHILE_NS = TimeUnit.SECONDS.toNanos(2);

    static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongSupplier written;
    private final NanoClock clock;
    private long position;
    private long stirredNs;
    private long turnNs;

    /**
     * @param written supplies the journal's write position
     * @param clock monotonic clock
     */
    AfterWrites(List<Agent> agents, LongSupplier written, NanoClock clock) {
        super(agents);
        this.written = written;
        this.clock = clock;
        this.stirredNs = clock.nanoTime();
        this.turnNs = stirredNs;
    }

    @Override
    @HotPath
    public int doWork() throws Exception {
        long nowNs = clock.nanoTime();
        long now = written.getAsLong();
        if (now != position) {
            position = now;
            stirredNs = nowNs;
        } else if (nowNs - stirredNs >= WHILE_NS && nowNs - turnNs < REST_NS) {
            return 0;
        }
        turnNs = nowNs;
        return super.doWork();
    }
}
