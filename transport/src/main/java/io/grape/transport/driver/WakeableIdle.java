package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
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
 * that publishes work after that poll sees the announcement.
 *
 * <p>With {@link #restsFor}, a mostly inactive thread enters <i>deep idle</i> and parks for longer. Activity is
 * measured as the rate of duty cycles that did work, so heartbeats alone do not prevent deep idle, while a burst of
 * work ends it.
 *
 * <p>One thread idles; any thread may wake it. Wake targets must be added before the threads start, or by the thread
 * that starts them.
 */
public final class WakeableIdle implements IdleStrategy {
    /** Maximum park period for a thread that receives no wakeups; the same as for {@link IdleMode#BACKOFF}. */
    public static final long ALONE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Maximum park period for a thread that is woken for new work but must also check timers. */
    public static final long WOKEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Number of busy duty cycles per {@link #WINDOW_NS} that prevents deep idle (500 per second). */
    private static final int BUSY_TURNS = 32;

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(64);
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
    private static final Link[] NO_LINKS = {};

    private record Link(WakeableIdle next, BooleanSupplier hasWork) {}

    private final @Nullable IdleStrategy neverParks;
    private final @Nullable SocketWait sockets;
    private final long maxParkNs;
    private volatile Link[] links = NO_LINKS;
    private volatile @Nullable Thread idling;
    private volatile long restNs;
    private volatile BooleanSupplier mayRest = () -> true;
    private volatile boolean parksAlone = true;
    private BooleanSupplier unseen = () -> false;
    private BooleanSupplier maySleep = () -> false;
    private long sleepNs;
    private boolean seesAll = true;
    private boolean resting;
    private int workTurns;
    private long windowNs;
    private boolean announced;
    private long parkNs = MIN_PARK_NS;

    /**
     * @param mode {@code BACKOFF} parks until woken; other modes use their standard strategy
     * @param maxParkNs maximum park period: {@link #ALONE_NS}, {@link #WOKEN_NS} or longer
     */
    public WakeableIdle(IdleMode mode, long maxParkNs) {
        this(mode, maxParkNs, null);
    }

    /** Creates a strategy for the thread that runs the driver, which is also woken by incoming datagrams. */
    WakeableIdle(IdleMode mode, long maxParkNs, @Nullable SocketWait sockets) {
        this.neverParks = mode == IdleMode.BACKOFF ? null : mode.newStrategy();
        this.maxParkNs = maxParkNs;
        this.sockets = sockets;
    }

    /**
     * Registers a thread to wake after each duty cycle that did work, provided it has work pending.
     *
     * @param next the target thread's idle strategy
     * @param hasWork whether the target has work; evaluated on the waking thread
     */
    public void wakes(WakeableIdle next, BooleanSupplier hasWork) {
        Link[] before = links;
        Link[] after = new Link[before.length + 1];
        System.arraycopy(before, 0, after, 0, before.length);
        after[before.length] = new Link(next, hasWork);
        links = after;
    }

    /** Registers a thread to wake after each duty cycle that did work. */
    public void wakes(WakeableIdle next) {
        wakes(next, () -> true);
    }

    /**
     * Allows longer parks while the thread is mostly inactive.
     *
     * @param parkNs maximum park period in deep idle, and thus the maximum delay for work that arrives without a
     *     wakeup
     */
    public void restsFor(long parkNs) {
        restNs = parkNs;
    }

    /** Allows deep idle only while a condition holds. The idling thread evaluates it before each long park. */
    public void restsFor(long parkNs, BooleanSupplier when) {
        mayRest = when;
        restsFor(parkNs);
    }

    /** Disables long parks and wakes the thread, so that it responds promptly to shutdown. */
    public void endRest() {
        restNs = WOKEN_NS;
        wake();
    }

    /**
     * Sets a separate selector timeout for deep idle, used while no timers are due.
     *
     * @param parkNs selector timeout while the condition holds
     * @param when evaluated by the idling thread before each long park
     */
    public void sleepsFor(long parkNs, BooleanSupplier when) {
        sleepNs = parkNs;
        maySleep = when;
    }

    /**
     * Declares when work can arrive without a wakeup or socket event, for example over IPC. While the condition
     * holds, the thread does not block on the selector and deep idle parks are capped at 1 ms.
     *
     * @param comes evaluated by the idling thread each time it becomes idle
     */
    public void unseenWork(BooleanSupplier comes) {
        unseen = comes;
    }

    /** Returns whether incoming datagrams wake this thread, subject to {@link #unseenWork}. */
    public boolean isWokenBySockets() {
        return sockets != null && neverParks == null;
    }

    /** Wakes the thread if it is parked or about to park. */
    @HotPath
    public void wake() {
        showWork();
        Thread thread = idling;
        if (thread == null) {
            return;
        }
        SocketWait waitedFor = sockets;
        if (waitedFor == null || parksAlone) {
            LockSupport.unpark(thread);
        } else {
            waitedFor.wake();
        }
    }

    /**
     * Orders the publication of work before the read of the consumer's idle state, as in Dekker's algorithm. Without
     * the fence, producer and consumer could each miss the other's write and the wakeup would be lost.
     */
    @HotPath
    private static void showWork() {
        VarHandle.fullFence();
    }

    @Override
    @HotPath
    public void idle(int workCount) {
        if (workCount > 0) {
            workTurns++;
            if (workTurns >= BUSY_TURNS) {
                resting = false;
            }
            reset();
            showWork();
            for (Link link : links) {
                if (link.next.idling != null && link.hasWork.getAsBoolean()) {
                    link.next.wake();
                }
            }
        } else {
            idle();
        }
    }

    @Override
    @HotPath
    public void idle() {
        if (neverParks != null) {
            neverParks.idle();
            return;
        }
        if (!announced) {
            seesAll = !unseen.getAsBoolean();
            parksAlone = sockets == null || !seesAll;
            idling = Thread.currentThread();
            // Return so that the caller polls once more after the announcement. The next call parks.
            announced = true;
        } else {
            park();
            if (restNs > 0) {
                lookBack(System.nanoTime());
            }
        }
    }

    @HotPath
    private void park() {
        resting = resting && mayRest.getAsBoolean();
        SocketWait waitedFor = sockets;
        if (waitedFor != null && !parksAlone) {
            long atRestNs = resting && maySleep.getAsBoolean() ? sleepNs : restNs;
            waitedFor.await(resting ? atRestNs : WOKEN_NS);
            return;
        }
        long longestRestNs = seesAll ? restNs : Math.min(restNs, WOKEN_NS);
        LockSupport.parkNanos(this, resting ? longestRestNs : parkNs);
        parkNs = Math.min(parkNs * 2, maxParkNs);
    }

    /** At the end of each window, enters or leaves deep idle based on the number of busy duty cycles. */
    @HotPath
    private void lookBack(long nowNs) {
        long passedNs = nowNs - windowNs;
        if (passedNs >= WINDOW_NS) {
            resting = workTurns < BUSY_TURNS * (passedNs / WINDOW_NS);
            workTurns = 0;
            windowNs = nowNs;
        }
    }

    @Override
    @HotPath
    public void reset() {
        if (neverParks != null) {
            neverParks.reset();
        }
        if (announced) {
            announced = false;
            idling = null;
            parkNs = maxParkNs > ALONE_NS ? maxParkNs : MIN_PARK_NS;
        }
    }

    @Override
    public String alias() {
        return "wakeable";
    }
}
