package io.grape.cluster.health;

import java.util.concurrent.TimeUnit;

/**
 * Judges a position that follows a moving target, such as the applied index and the commit index. It measures time and
 * not distance, so that neither an idle group nor a high write rate looks like a fault. Not thread-safe.
 */
final class ProgressWatch {
    static final long STALL_S = 5;
    static final long LAG_S = 10;

    enum State {
        KEEPING_UP,
        /** The position advances, but takes more than {@link #LAG_S} to reach an earlier target. */
        LAGGING,
        /** The position is behind and has not changed for {@link #STALL_S}. */
        STALLED
    }

    private boolean isBehind;
    private long lastPosition;
    private long lastAdvanceNs;
    private long mark;
    private long markedNs;
    private boolean wasLastMarkLate;

    State update(long position, long target, long nowNs) {
        boolean wasBehind = isBehind;
        isBehind = position < target;
        if (!isBehind) {
            return State.KEEPING_UP;
        }
        if (!wasBehind || position != lastPosition) {
            lastPosition = position;
            lastAdvanceNs = nowNs;
        }
        boolean isLate = wasBehind && nowNs - markedNs >= TimeUnit.SECONDS.toNanos(LAG_S);
        if (!wasBehind || position >= mark) {
            // Without this, a constant lag would go unreported after each new mark.
            wasLastMarkLate = isLate;
            mark = target;
            markedNs = nowNs;
        }
        if (nowNs - lastAdvanceNs >= TimeUnit.SECONDS.toNanos(STALL_S)) {
            return State.STALLED;
        }
        return isLate || wasLastMarkLate ? State.LAGGING : State.KEEPING_UP;
    }
}
