package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;

/**
 * An idle strategy that parks its thread until a producer wakes it or a timeout expires. After a duty cycle that did
 * work, it wakes the registered downstream threads. The thread that runs the media driver blocks on the driver's
 * sockets instead, so incoming datagrams also wake it.
 *
 * <p>In {@link IdleMode#BACKOFF} mode it neither spins nor yields: spinning takes CPU time from busy threads on small
 * machines, and Linux deprioritises threads that yield often. Other modes delegate to the standard strategy and
 * ignore wakeups.
 *
 * <p>Wakeups cannot be lost. The thread announces that it is about to park and then polls once more, so a producer
 * that publishes work after that poll sees the announcement. It also polls twice after a wakeup, because Aeron reports no
 * work for a poll that reads only the padding at the end of a term.
 *
 * <p>With {@link #enableDeepIdle}, a mostly inactive thread enters <i>deep idle</i> and parks for longer. Activity is
 * measured as the rate of duty cycles that did work, so heartbeats alone do not prevent deep idle, while a burst of
 * work ends it.
 *
 * <p>A thread is <i>quiet</i> once it has parked for two seconds without work or a wakeup. With
 * {@link #enableQuietParks}, it then parks longer still.
 *
 * <p>One thread idles; any thread may wake it. Wake targets must be added before the threads start, or by the thread
 * that starts them.
 */
public final class WakeableIdleStrategy implements IdleStrategy {
    /** Maximum park period for a thread that receives no wakeups; the same as for {@link IdleMode#BACKOFF}. */
    public static final long POLLING_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Maximum park period for a thread that is woken for new work but must also check timers. */
    public static final long SIGNALLED_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Number of busy duty cycles per {@link #WINDOW_NS} that prevents deep idle (500 per second). */
    private static final int BUSY_CYCLE_THRESHOLD = 32;

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(64);
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);

    private static final long QUIET_AFTER_NS = TimeUnit.SECONDS.toNanos(2);

    private final @Nullable IdleStrategy delegate;
    private final @Nullable DriverSelector selector;
    private final long maxParkNs;
    private final AtomicLong parkedNs = new AtomicLong();
    private volatile Runnable[] wakeActions = {};
    private volatile @Nullable Thread idleThread;
    private volatile boolean isWoken;
    private volatile long deepIdleParkNs;
    private volatile long parkLimitNs = Long.MAX_VALUE;
    private volatile BooleanSupplier deepIdleCondition = () -> true;
    private volatile boolean usesLockSupport = true;
    private BooleanSupplier pollingCondition = () -> false;
    private volatile LongSupplier hibernationParkNs = () -> 0;
    private long quietParkNs;
    private long firstParkNs;
    private boolean isAllWorkSignalled = true;
    private boolean isDeepIdle;
    private int busyCycles;
    private long windowStartNs;
    private boolean isParkAnnounced;
    private long parkNs = MIN_PARK_NS;
    private long lastTimeoutNs;

    /**
     * @param mode {@code BACKOFF} parks until woken; other modes use their standard strategy
     * @param maxParkNs maximum park period: {@link #POLLING_PARK_NS}, {@link #SIGNALLED_PARK_NS} or longer
     */
    public WakeableIdleStrategy(IdleMode mode, long maxParkNs) {
        this(mode, maxParkNs, null);
    }

    /** Creates a strategy for the thread that runs the driver, which is also woken by incoming datagrams. */
    WakeableIdleStrategy(IdleMode mode, long maxParkNs, @Nullable DriverSelector selector) {
        this.delegate = mode == IdleMode.BACKOFF ? null : mode.newStrategy();
        this.maxParkNs = maxParkNs;
        this.firstParkNs = maxParkNs > POLLING_PARK_NS ? maxParkNs : MIN_PARK_NS;
        this.selector = selector;
    }

    /** Creates a strategy whose parks double from {@code firstParkNs} to {@code maxParkNs} while there is no work. */
    public static WakeableIdleStrategy backingOff(long firstParkNs, long maxParkNs) {
        var strategy = new WakeableIdleStrategy(IdleMode.BACKOFF, maxParkNs);
        strategy.firstParkNs = firstParkNs;
        return strategy;
    }

    /**
     * Registers a thread to wake after each duty cycle that did work, provided it has work pending.
     *
     * @param strategy the target thread's idle strategy
     * @param hasWork whether the target has work; evaluated on the waking thread
     */
    public void addWakeTarget(WakeableIdleStrategy strategy, BooleanSupplier hasWork) {
        addWakeAction(() -> {
            if (strategy.idleThread != null && hasWork.getAsBoolean()) {
                strategy.wake();
            }
        });
    }

    /** Registers an action that wakes other threads after each duty cycle that did work. */
    void addWakeAction(Runnable action) {
        wakeActions = ArrayUtil.add(wakeActions, action);
    }

    /** Registers a thread to wake after each duty cycle that did work. */
    public void addWakeTarget(WakeableIdleStrategy strategy) {
        addWakeTarget(strategy, () -> true);
    }

    /**
     * Allows longer parks while the thread is mostly inactive.
     *
     * @param parkNs maximum park period in deep idle, and thus the maximum delay for work that arrives without a
     *     wakeup
     */
    public void enableDeepIdle(long parkNs) {
        deepIdleParkNs = parkNs;
    }

    /** Allows deep idle only while a condition holds. The idling thread evaluates it before each long park. */
    public void enableDeepIdle(long parkNs, BooleanSupplier condition) {
        deepIdleCondition = condition;
        enableDeepIdle(parkNs);
    }

    /** Sets the minimum park period of a quiet thread. Call before the thread starts. */
    public void enableQuietParks(long parkNs) {
        quietParkNs = parkNs;
    }

    /** Returns whether the thread has had neither work nor a wakeup for two seconds. Thread-safe. */
    @HotPath
    public boolean isQuiet() {
        return parkedNs.get() >= QUIET_AFTER_NS;
    }

    /** Disables long parks and wakes the thread, so that it responds promptly to shutdown. */
    public void disableDeepIdle() {
        parkLimitNs = SIGNALLED_PARK_NS;
        wake();
    }

    /**
     * Extends the parks of deep idle while no timers are due.
     *
     * @param parkNs supplies the park period, or 0 for the usual one; called by the idling thread before each long park
     */
    public void enableHibernation(LongSupplier parkNs) {
        hibernationParkNs = parkNs;
    }

    /**
     * Declares when work can arrive without a wakeup or socket event, for example from another process over IPC.
     * While the condition holds, the thread does not block on the selector and deep idle parks are capped at 1 ms.
     *
     * @param condition evaluated by the idling thread before each park
     */
    public void requirePollingWhen(BooleanSupplier condition) {
        pollingCondition = condition;
    }

    /** Returns whether incoming datagrams wake this thread, subject to {@link #requirePollingWhen}. */
    public boolean isWokenBySockets() {
        return selector != null && delegate == null;
    }

    /** Wakes the thread if it is parked or about to park. */
    @HotPath
    public void wake() {
        storeLoadFence();
        Thread thread = idleThread;
        if (thread == null) {
            return;
        }
        parkedNs.setRelease(0);
        isWoken = true;
        DriverSelector driverSelector = selector;
        if (driverSelector == null || usesLockSupport) {
            LockSupport.unpark(thread);
        } else {
            driverSelector.wake();
        }
    }

    /**
     * Orders the publication of work before the read of the consumer's idle state, as in Dekker's algorithm. Without
     * the fence, producer and consumer could each miss the other's write and the wakeup would be lost.
     */
    @HotPath
    private static void storeLoadFence() {
        VarHandle.fullFence();
    }

    @Override
    @HotPath
    public void idle(int workCount) {
        if (workCount > 0) {
            busyCycles++;
            if (busyCycles >= BUSY_CYCLE_THRESHOLD) {
                isDeepIdle = false;
            }
            reset();
            storeLoadFence();
            for (Runnable action : wakeActions) {
                action.run();
            }
        } else {
            idle();
        }
    }

    @Override
    @HotPath
    public void idle() {
        if (delegate != null) {
            delegate.idle();
            return;
        }
        boolean isSignalled = !pollingCondition.getAsBoolean();
        if (!isParkAnnounced || isSignalled != isAllWorkSignalled) {
            isAllWorkSignalled = isSignalled;
            usesLockSupport = selector == null || !isAllWorkSignalled;
            idleThread = Thread.currentThread();
            // Return so that the caller polls once more after the announcement. The next call parks.
            isParkAnnounced = true;
        } else if (isWoken) {
            isWoken = false;
        } else {
            park();
            if (deepIdleParkNs > 0) {
                updateDeepIdleState(System.nanoTime());
            }
        }
    }

    @HotPath
    private void park() {
        DriverSelector driverSelector = selector;
        if (driverSelector != null && !usesLockSupport) {
            driverSelector.await(nextTimeoutNs(SIGNALLED_PARK_NS));
        } else {
            LockSupport.parkNanos(this, nextTimeoutNs(parkNs));
            parkNs = Math.min(parkNs * 2, maxParkNs);
        }
    }

    @HotPath
    private long nextTimeoutNs(long activeParkNs) {
        long timeoutNs = isDeepIdle && deepIdleCondition.getAsBoolean() ? longParkNs() : activeParkNs;
        if (isQuiet()) {
            timeoutNs = Math.max(timeoutNs, quietParkNs);
        } else {
            parkedNs.addAndGet(timeoutNs);
        }
        lastTimeoutNs = Math.min(timeoutNs, parkLimitNs);
        return lastTimeoutNs;
    }

    /** Returns the longest time that the latest park was meant to take. Idling thread only. */
    @HotPath
    public long lastTimeoutNs() {
        return lastTimeoutNs;
    }

    @HotPath
    private long longParkNs() {
        if (!isAllWorkSignalled) {
            return Math.min(deepIdleParkNs, SIGNALLED_PARK_NS);
        }
        long extendedNs = hibernationParkNs.getAsLong();
        return extendedNs > 0 ? extendedNs : deepIdleParkNs;
    }

    /** At the end of each window, enters or leaves deep idle based on the number of busy duty cycles. */
    @HotPath
    private void updateDeepIdleState(long nowNs) {
        long elapsedNs = nowNs - windowStartNs;
        if (elapsedNs >= WINDOW_NS) {
            isDeepIdle = busyCycles < BUSY_CYCLE_THRESHOLD * (elapsedNs / WINDOW_NS);
            busyCycles = 0;
            windowStartNs = nowNs;
        }
    }

    @Override
    @HotPath
    public void reset() {
        if (delegate != null) {
            delegate.reset();
        }
        if (isParkAnnounced) {
            isParkAnnounced = false;
            idleThread = null;
            isWoken = false;
            parkedNs.setRelease(0);
            parkNs = firstParkNs;
        }
    }

    @Override
    public String alias() {
        return "wakeable";
    }
}
