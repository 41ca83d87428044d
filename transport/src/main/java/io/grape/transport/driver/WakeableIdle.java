package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;

/**
 * How one thread waits, if the threads that make work for it can say so: it parks as soon as it has looked once more, a park ends
 * when it is woken, and after a turn with work it wakes the threads that may have got work from it. It neither spins nor yields: on few
 * processors that takes them from those who have work, and Linux makes a thread that has yielded often wait for its next turn.
 *
 * <p>The thread that does a driver's work parks on the driver's sockets: what comes to them wakes it as the other threads do.
 *
 * <p>No wake is lost: a thread says that it is about to park before it looks for work once more, and what is made
 * after that look finds it saying so. In the modes that never park nobody has to be woken, and nobody is.
 *
 * <p>A thread that {@link #restsFor} notices when next to nothing is going on: then its parks are long. It
 * counts its own turns with work, so that the heartbeats of an idle cluster do not keep it busy, and is as before at the first burst.
 *
 * <p>One thread idles; any thread wakes. Links are made before the threads start, or by the thread that starts them.
 */
public final class WakeableIdle implements IdleStrategy {
    /** Longest park of a thread that nobody wakes: as {@link IdleMode#BACKOFF}. */
    public static final long ALONE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Longest park of a thread that is woken for its work but also has some that is due by time, which is seen so often. */
    public static final long WOKEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Turns with work within a {@link #WINDOW_NS} from which a thread is not at rest: some 500 a second. */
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
     * @param mode      BACKOFF parks; the others are as they are
     * @param maxParkNs longest park, nanoseconds; {@link #ALONE_NS}, {@link #WOKEN_NS} or longer
     */
    public WakeableIdle(IdleMode mode, long maxParkNs) {
        this(mode, maxParkNs, null);
    }

    /** As the other, for the thread that does a driver's work: what comes to its sockets wakes it too. */
    WakeableIdle(IdleMode mode, long maxParkNs, @Nullable SocketWait sockets) {
        this.neverParks = mode == IdleMode.BACKOFF ? null : mode.newStrategy();
        this.maxParkNs = maxParkNs;
        this.sockets = sockets;
    }

    /**
     * Wakes another thread after each turn with work, if that thread then has work.
     *
     * @param next    the other thread's
     * @param hasWork asked on this thread
     */
    public void wakes(WakeableIdle next, BooleanSupplier hasWork) {
        Link[] before = links;
        Link[] after = new Link[before.length + 1];
        System.arraycopy(before, 0, after, 0, before.length);
        after[before.length] = new Link(next, hasWork);
        links = after;
    }

    /** Wakes another thread after each turn with work. */
    public void wakes(WakeableIdle next) {
        wakes(next, () -> true);
    }

    /**
     * Lets the thread rest when little happens to it.
     *
     * @param parkNs longest park then, nanoseconds; what comes without a wake waits so long
     */
    public void restsFor(long parkNs) {
        restNs = parkNs;
    }

    /** As the other, but only while something holds, which the idling thread asks before each rest. */
    public void restsFor(long parkNs, BooleanSupplier when) {
        mayRest = when;
        restsFor(parkNs);
    }

    /** Ends long parks for good, so that the thread notices soon that it is to end. */
    public void endRest() {
        restNs = WOKEN_NS;
        wake();
    }

    /**
     * Lets a thread that rests on its sockets wait for another time while nothing is due.
     *
     * @param parkNs longest wait then, nanoseconds
     * @param when asked by the idling thread before each rest
     */
    public void sleepsFor(long parkNs, BooleanSupplier when) {
        sleepNs = parkNs;
        maySleep = when;
    }

    /**
     * Says when work may come of which neither a wake tells nor a socket: through shared memory. Then the thread does not wait for its sockets,
     * and does not rest for longer than a millisecond.
     *
     * @param comes asked by the idling thread, seldom
     */
    public void unseenWork(BooleanSupplier comes) {
        unseen = comes;
    }

    /** Returns whether all that makes work for this thread wakes it, unless {@link #unseenWork} says otherwise. */
    public boolean isWokenBySockets() {
        return sockets != null && neverParks == null;
    }

    /** Ends the park of the thread that idles with this, or the next one if it is about to park. */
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
     * Makes what was published visible before it is asked who idles. Without it the answer may be older than the work, and a thread that looked for
     * the work in that moment parks with nobody to wake it (Dekker's problem).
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
            // One more look for work, after the thread has said that it parks, and then it does.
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

    /** Whether there was so little to do for a while that the thread may rest. */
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
