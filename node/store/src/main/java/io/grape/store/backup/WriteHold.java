package io.grape.store.backup;

import io.grape.platform.HotPath;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells a group's leader when to keep writes and migration steps out of the log, because a backup is pinning all groups.
 * Only the progress of a backup depends on this; {@link BackupPins} decides whether a hold was effective.
 *
 * <p>Concurrent holds share one pause and do not extend it. After a pause, holds are refused for twice its length.
 * A leaky bucket also limits the pauses to a tenth of the time, after a burst that covers all attempts of a backup.
 *
 * <p>Confined to the ingress thread.
 */
public final class WriteHold {
    static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int REST_FACTOR = 2;
    private static final int SUSTAINED_REST_FACTOR = 9;
    private static final long MAX_OWED_REST_NS = TimeUnit.MINUTES.toNanos(3);

    private final Set<Long> pinIds = new HashSet<>();
    private long changedNs;
    private long restNs;
    private long owedRestNs;

    /** Returns whether writes must wait. */
    @HotPath
    public boolean isActive() {
        return !pinIds.isEmpty();
    }

    /** Returns whether {@link #begin} may be called. */
    public boolean mayBegin(long nowNs) {
        expire(nowNs);
        return isActive() ? pinIds.size() < BackupPins.MAX_PINS : (restNs == 0 || nowNs - changedNs >= restNs);
    }

    /** Starts a pause, or joins the current one. */
    public void begin(long pinId, long nowNs) {
        if (!isActive()) {
            owedRestNs -= Math.clamp(nowNs - changedNs, 0L, owedRestNs);
            changedNs = nowNs;
        }
        pinIds.add(pinId);
    }

    /** Ends one hold, if it still exists. */
    public void release(long pinId, long nowNs) {
        if (pinIds.remove(pinId) && !isActive()) {
            endPause(nowNs);
        }
    }

    /** Ends a pause that has reached its maximum length. Call regularly. */
    @HotPath
    public void expire(long nowNs) {
        if (isActive() && nowNs - changedNs >= MAX_PAUSE_NS) {
            endPause(nowNs);
        }
    }

    private void endPause(long nowNs) {
        pinIds.clear();
        long pauseNs = Math.clamp(nowNs - changedNs, 0L, MAX_PAUSE_NS);
        owedRestNs += SUSTAINED_REST_FACTOR * pauseNs;
        restNs = Math.max(REST_FACTOR * pauseNs, owedRestNs - MAX_OWED_REST_NS);
        changedNs = nowNs;
    }
}
