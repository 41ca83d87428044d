package io.grape.cluster.health;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.Agent;

/** Counts the duty cycles of the thread that runs it. An idle thread also completes at least two per second. */
public final class DutyCycles implements Agent {
    private final AtomicLong count = new AtomicLong();
    private final ProgressWatch watch = new ProgressWatch();

    @Override
    @HotPath
    public int doWork() {
        count.setRelease(count.getPlain() + 1);
        return 0;
    }

    /** Returns whether the count has stopped. Health thread only. */
    boolean isStalled(long nowNs) {
        return watch.update(count.getAcquire(), Long.MAX_VALUE, nowNs) == ProgressWatch.State.STALLED;
    }

    @Override
    public String roleName() {
        return "duty-cycles";
    }
}
