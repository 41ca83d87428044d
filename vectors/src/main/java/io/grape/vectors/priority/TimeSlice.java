package io.grape.vectors.priority;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How long the calling thread asks to keep a processor at a time ({@code sched_setattr(2)}, Linux 6.12 and later, on x86-64 and AArch64).
 *
 * <p>Whatever its nice value, a thread that is woken lets the one that runs use up its slice, and the kernel sees that end at its next tick, up to 4 ms
 * later. Only one with a shorter slice may take over at once ({@code Documentation/scheduler/sched-eevdf.rst}). It gets no more of the processor for that, so
 * anybody may ask. New threads inherit the slice. Elsewhere nothing is done.
 *
 * <table>
 *   <caption>What is used of {@code struct sched_attr}, version 0, 48 bytes</caption>
 *   <tr><th>offset</th><th>type</th><th>field</th></tr>
 *   <tr><td>4</td><td>u32</td><td>policy</td></tr>
 *   <tr><td>24</td><td>u64</td><td>runtime, ns; 0 asks for the system's</td></tr>
 * </table>
 */
public final class TimeSlice {
    private static final Logger LOGGER = LoggerFactory.getLogger(TimeSlice.class);

    /** Below the system's, which is 0.7 ms with one processor and longer with more. */
    static final long SHORT_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final int ATTRIBUTE_BYTES = 48;
    private static final long POLICY = 4;
    private static final long RUNTIME = 24;
    private static final int SCHED_OTHER = 0;

    /** The number of {@code sched_setattr}, for which older C libraries have no function; that of {@code sched_getattr} follows it. */
    private static final long SET_ATTRIBUTES = switch (System.getProperty("os.arch", "")) {
        case "amd64" -> 314;
        case "aarch64" -> 274;
        default -> 0;
    };

    private TimeSlice() {}

    /** Lets the calling thread go before those with the usual slice whenever it is woken. Returns whether this system has such a thing. */
    public static boolean shorten() {
        return set(SHORT_NS) == SHORT_NS;
    }

    /** Gives the calling thread the usual slice. */
    public static void reset() {
        set(0);
    }

    /** Returns the slice that the thread has afterwards, or 0 if it is not known. */
    private static long set(long sliceNs) {
        if (!ThreadPriority.isOfThreads() || SET_ATTRIBUTES == 0) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MethodHandle call = systemCall();
            MemorySegment attributes = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
            // A policy that an operator has chosen stays as it is, and with any other the field has another meaning.
            if (!get(call, attributes) || attributes.get(ValueLayout.JAVA_INT, POLICY) != SCHED_OTHER) {
                return 0;
            }
            attributes.set(ValueLayout.JAVA_LONG, RUNTIME, sliceNs);
            boolean isSet = (long) call.invokeExact(SET_ATTRIBUTES, 0L, attributes.address(), 0L, 0L) == 0;
            return isSet && get(call, attributes) ? attributes.get(ValueLayout.JAVA_LONG, RUNTIME) : 0;
        } catch (Throwable e) {
            // Native access may be forbidden to this module.
            LOGGER.info(
                    "thread={} keeps its time slice: {}", Thread.currentThread().getName(), e.toString());
            return 0;
        }
    }

    private static boolean get(MethodHandle call, MemorySegment attributes) throws Throwable {
        return (long) call.invokeExact(SET_ATTRIBUTES + 1, 0L, attributes.address(), (long) ATTRIBUTE_BYTES, 0L) == 0;
    }

    /** {@code syscall(2)} with four arguments. */
    private static MethodHandle systemCall() {
        ValueLayout word = ValueLayout.JAVA_LONG;
        return SystemLibrary.function(
                "syscall",
                FunctionDescriptor.of(word, word, word, word, word, word),
                Linker.Option.firstVariadicArg(1));
    }
}
