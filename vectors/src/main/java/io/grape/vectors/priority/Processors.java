package io.grape.vectors.priority;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.BitSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which processors a thread may run on ({@code sched_setaffinity(2)}). They have the system's numbers, as for {@code taskset}. Linux only: elsewhere none is
 * known, and nothing is done.
 *
 * <p>A new thread inherits the binding of the one that starts it, and a bound thread is told by {@link Runtime#availableProcessors} that there is one.
 */
public final class Processors {
    private static final Logger LOGGER = LoggerFactory.getLogger(Processors.class);

    /** A bit for each of as many processors as a kernel can be built for. */
    private static final int MASK_WORDS = 8_192 / Long.SIZE;

    private Processors() {}

    /** Returns those that this process may use, ascending, whatever the calling thread is bound to; none if the system cannot be asked. */
    public static List<Integer> allowed() {
        return ofProcess().stream().boxed().toList();
    }

    /** Has the calling thread run on one of the {@link #allowed} processors only; returns whether it does now. */
    public static boolean bind(int processor) {
        return bind(ThreadPriority.CALLER, processor);
    }

    /**
     * Binds other threads of this process.
     *
     * @param name how their names begin, of which the system knows 15 characters
     * @return how many are bound to the processor now
     * @throws IOException if the threads cannot be listed
     */
    public static int bindAll(String name, int processor) throws IOException {
        int bound = 0;
        for (int id : ThreadPriority.idsOf(name)) {
            bound += bind(id, processor) ? 1 : 0;
        }
        return bound;
    }

    /** Lets the calling thread run wherever its process may. */
    public static void release() {
        BitSet all = ofProcess();
        boolean _ = !all.isEmpty() && set(ThreadPriority.CALLER, all);
    }

    /** The system would let a thread out of what {@code taskset} has given to its process. */
    private static boolean bind(int id, int processor) {
        if (processor < 0 || !ofProcess().get(processor)) {
            return false;
        }
        BitSet one = new BitSet();
        one.set(processor);
        return set(id, one);
    }

    /** Those of its first thread, which only waits for the others. */
    private static BitSet ofProcess() {
        long[] words = new long[MASK_WORDS];
        boolean isKnown =
                call("sched_getaffinity", (int) ProcessHandle.current().pid(), words);
        return isKnown ? BitSet.valueOf(words) : new BitSet();
    }

    private static boolean set(int id, BitSet processors) {
        return call("sched_setaffinity", id, processors.toLongArray());
    }

    /** Calls a function of the C library that takes a thread and a mask, which it may change; returns whether it succeeded. */
    private static boolean call(String name, int id, long[] words) {
        if (!ThreadPriority.isOfThreads()) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MethodHandle function = SystemLibrary.function(
                    name,
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));
            MemorySegment mask = arena.allocateFrom(ValueLayout.JAVA_LONG, words);
            int result = (int) function.invokeExact(id, mask.byteSize(), mask.address());
            MemorySegment.copy(mask, ValueLayout.JAVA_LONG, 0, words, 0, words.length);
            return result == 0;
        } catch (Throwable e) {
            // Native access may be forbidden to this module.
            LOGGER.info("{} cannot be called: {}", name, e.toString());
            return false;
        }
    }
}
