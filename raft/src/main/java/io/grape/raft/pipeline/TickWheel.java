package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * A hashed timing wheel (Varghese and Lauck 1987, scheme 6) that finds the groups with expired timers without
 * scanning the others. It has one bucket per tick, each a linked list stored in arrays indexed by slot.
 *
 * <p>A slot is in at most one bucket. It fires at most one tick late but may fire early, in which case the caller
 * reschedules it. That happens when the deadline is beyond the wheel's range, or was postponed, since moving a slot
 * costs more than one early expiry. Confined to the pipeline thread. Does not allocate after construction.
 */
final class TickWheel {
    private static final int BUCKETS = 1024;
    private static final int MASK = BUCKETS - 1;
    private static final int NONE = -1;
    private static final long UNSCHEDULED = -1;

    private final long originNs;
    private final long tickIntervalNs;
    private final int[] heads = new int[BUCKETS];
    private final int[] next;
    private final int[] previous;
    private final long[] ticks;
    private long currentTick;
    private int scheduledCount;

    /**
     * @param slots number of slots
     * @param tickIntervalNs timer resolution
     * @param nowNs current monotonic time
     */
    TickWheel(int slots, long tickIntervalNs, long nowNs) {
        this.originNs = nowNs;
        this.tickIntervalNs = tickIntervalNs;
        this.next = new int[slots];
        this.previous = new int[slots];
        this.ticks = new long[slots];
        Arrays.fill(heads, NONE);
        Arrays.fill(ticks, UNSCHEDULED);
    }

    /**
     * Schedules a slot to fire at the deadline or earlier.
     *
     * @param dueNs the deadline, or {@link Long#MAX_VALUE} for none
     */
    @HotPath
    void schedule(int slot, long dueNs) {
        if (dueNs == Long.MAX_VALUE) {
            return;
        }
        long dueTick = dueNs <= originNs ? 0 : (dueNs - originNs + tickIntervalNs - 1) / tickIntervalNs;
        long tick = Math.min(Math.max(dueTick, currentTick + 1), currentTick + BUCKETS);
        long scheduled = ticks[slot];
        if (scheduled != UNSCHEDULED) {
            if (scheduled <= tick) {
                return;
            }
            unlink(slot);
        }
        link(slot, tick);
    }

    /** Returns whether no slot is scheduled. */
    @HotPath
    boolean isEmpty() {
        return scheduledCount == 0;
    }

    /** Moves all expired slots to {@code due}. */
    @HotPath
    void advance(long nowNs, SlotSet due) {
        long target = (nowNs - originNs) / tickIntervalNs;
        // After a pause longer than one revolution, visit each bucket only once.
        long tick = Math.max(currentTick, target - BUCKETS);
        while (tick < target) {
            tick++;
            drain((int) tick & MASK, due);
        }
        currentTick = tick;
    }

    @HotPath
    private void drain(int bucket, SlotSet due) {
        int slot = heads[bucket];
        heads[bucket] = NONE;
        while (slot != NONE) {
            ticks[slot] = UNSCHEDULED;
            scheduledCount--;
            due.add(slot);
            slot = next[slot];
        }
    }

    @HotPath
    private void link(int slot, long tick) {
        int bucket = (int) tick & MASK;
        int head = heads[bucket];
        next[slot] = head;
        previous[slot] = NONE;
        if (head != NONE) {
            previous[head] = slot;
        }
        heads[bucket] = slot;
        ticks[slot] = tick;
        scheduledCount++;
    }

    @HotPath
    private void unlink(int slot) {
        int before = previous[slot];
        int after = next[slot];
        if (before == NONE) {
            heads[(int) ticks[slot] & MASK] = after;
        } else {
            next[before] = after;
        }
        if (after != NONE) {
            previous[after] = before;
        }
        ticks[slot] = UNSCHEDULED;
        scheduledCount--;
    }
}
