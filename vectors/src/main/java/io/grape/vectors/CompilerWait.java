package io.grape.vectors;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Calls loops of the Vector API until the JVM's second compiler (C2) has compiled them, which shows in that they make no objects any more.
 *
 * <p>No number of calls makes sure of it: the longer the compiler's queue is, the more calls it wants to see, and it drops a method from the queue that has not been
 * called for 50 ms. Owned by one thread.
 */
final class CompilerWait {
    /** Between two pauses, or one call if that takes longer: the first ones take milliseconds each. */
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Leaves the compiler two thirds of the core. */
    private static final long PAUSE_NS = 2 * TURN_NS;

    /** A compiler that has nothing else to do has come after so many. */
    private static final int USUAL_CALLS = 10_000;

    /** After those: the compiler is behind, and the calls are mainly to keep the place in its queue. */
    private static final long LONG_PAUSE_NS = 8 * TURN_NS;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final BooleanSupplier isStopped;
    private final long endNs;
    private int givenUp;

    /**
     * @param patienceNs for all loops together; behind it each gets the usual number of calls. On some processors some make objects for good
     * @param isStopped  ends every wait at once
     */
    CompilerWait(long patienceNs, BooleanSupplier isStopped) {
        this.isStopped = isStopped;
        this.endNs = System.nanoTime() + patienceNs;
    }

    /** Returns whether this JVM has a second compiler, as far as it says. */
    static boolean hasCompiler() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm == null
                || (jvm.getVMOption("UseCompiler").getValue().equals("true")
                        && jvm.getVMOption("TieredStopAtLevel").getValue().equals("4"));
    }

    /** Calls again and again, with pauses. */
    void untilCompiled(Runnable call) {
        int calls = 0;
        while (!isStopped.getAsBoolean()) {
            long beganNs = System.nanoTime();
            long allocated = threads.getCurrentThreadAllocatedBytes();
            do {
                call.run();
                calls++;
            } while (System.nanoTime() - beganNs < TURN_NS);
            // Below zero where the JVM does not count.
            if (allocated >= 0 && allocated == threads.getCurrentThreadAllocatedBytes()) {
                return;
            }
            if (calls >= USUAL_CALLS && (allocated < 0 || beganNs - endNs >= 0)) {
                givenUp++;
                return;
            }
            LockSupport.parkNanos(calls < USUAL_CALLS ? PAUSE_NS : LONG_PAUSE_NS);
        }
    }

    /** Returns how many loops were not seen to be compiled when patience was at an end. */
    int givenUp() {
        return givenUp;
    }
}
