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
 * Controls thread CPU affinity through {@code sched_setaffinity(2)}. CPUs are numbered as for {@code taskset}. On
 * systems other than Linux, no CPUs are reported and binding has no effect.
 *
 * <p>A new thread inherits the affinity of the thread that starts it. On a bound thread,
 * {@link Runtime#availableProcessors} returns 1.
 */
public final class CpuAffinity {
    private static final Logger LOGGER = LoggerFactory.getLogger(CpuAffinity.class);

    /** One bit per CPU, up to the kernel's maximum of 8,192. */
    private static final int MASK_WORDS = 8_192 / Long.SIZE;

    private static final int CALLING_THREAD = 0;

    private CpuAffinity() {}

    /**
     * Returns the CPUs available to the process in ascending order, regardless of the calling thread's affinity. The
     * list is empty if affinity is unsupported.
     */
    public static List<Integer> allowedCpus() {
        return processMask().stream().boxed().toList();
    }

    /**
     * Binds the calling thread to one of the {@linkplain #allowedCpus allowed} CPUs and returns whether that
     * succeeded.
     */
    public static boolean bind(int processor) {
        if (processor < 0 || !processMask().get(processor)) {
            // The kernel would accept a processor outside the mask that taskset gave the process.
            return false;
        }
        BitSet mask = new BitSet();
        mask.set(processor);
        return setThreadMask(mask);
    }

    /** Returns a factory of daemon threads that do not inherit the CPU affinity of the thread that starts them. */
    public static ThreadFactory unboundThreads(String name) {
        return task -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            BitSet mask = processMask();
            boolean _ = !mask.isEmpty() && setThreadMask(mask);
            task.run();
        });
    }

    /** Returns the mask of the process's initial thread, which is never bound. */
    private static BitSet processMask() {
        long[] words = new long[MASK_WORDS];
        boolean succeeded =
                invokeNative("sched_getaffinity", (int) ProcessHandle.current().pid(), words);
        return succeeded ? BitSet.valueOf(words) : new BitSet();
    }

    private static boolean setThreadMask(BitSet processors) {
        return invokeNative("sched_setaffinity", CALLING_THREAD, processors.toLongArray());
    }

    /**
     * Calls a libc affinity function, copies the resulting mask into {@code words}, and returns whether it succeeded.
     */
    @SuppressWarnings("restricted")
    private static boolean invokeNative(String name, int id, long[] words) {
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
            // Native access may be disabled for this module.
            LOGGER.info("CPU affinity is unavailable: function={} error={}", name, e.toString());
            return false;
        }
    }
}
