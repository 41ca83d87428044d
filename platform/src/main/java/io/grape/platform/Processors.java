package io.grape.platform;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadFactory;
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

    private static final int CALLING_THREAD = 0;

    private Processors() {}

    /** Returns those that this process may use, ascending, whatever the calling thread is bound to; none if the system cannot be asked. */
    public static List<Integer> allowed() {
        return ofProcess().stream().boxed().toList();
    }

    /** Has the calling thread run on one of the {@link #allowed} processors only; returns whether it does now. */
    public static boolean bind(int processor) {
        if (processor < 0 || !ofProcess().get(processor)) {
            // The kernel would accept a processor outside the mask that taskset gave the process.
            return false;
        }
        BitSet one = new BitSet();
        one.set(processor);
        return set(one);
    }

    /** Returns a factory of daemon threads that do not inherit the CPU affinity of the thread that starts them. */
    public static ThreadFactory unboundThreads(String name) {
        return work -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            BitSet all = ofProcess();
            boolean _ = !all.isEmpty() && set(all);
            work.run();
        });
    }

    /** Those of its first thread, which only waits for the others. */
    private static BitSet ofProcess() {
        long[] words = new long[MASK_WORDS];
        boolean isKnown =
                call("sched_getaffinity", (int) ProcessHandle.current().pid(), words);
        return isKnown ? BitSet.valueOf(words) : new BitSet();
    }

    private static boolean set(BitSet processors) {
        return call("sched_setaffinity", CALLING_THREAD, processors.toLongArray());
    }

    /** Calls a function of the C library that takes a thread and a mask, which it may change; returns whether it succeeded. */
    @SuppressWarnings("restricted")
    private static boolean call(String name, int id, long[] words) {
        if (!System.getProperty("os.name", "").startsWith("Linux")) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            Linker linker = Linker.nativeLinker();
            MethodHandle function = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name),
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
