package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the kernel once, when one is first asked for, and logs which and why.
 *
 * <p>A process that warms its kernels up does without the Vector API until then: loading it, and running it interpreted, would stand
 * between a start and its first search. What is computed without it is the same to the last bit, where it becomes a score or a code.
 */
public final class Kernels {
    private static final Logger LOGGER = LoggerFactory.getLogger(Kernels.class);
    private static final int VECTOR_BYTES = VectorModule.preferredBits() / Byte.SIZE;

    private static volatile boolean warm = true;
    private static volatile boolean awaited;
    private static volatile boolean vectors = VectorModule.isInBootLayer();

    private Kernels() {}

    /** Made when it is first asked for. */
    private static final class Holder {
        static final DistanceKernel CHOSEN = choose(VectorModule.load());
    }

    /** The kernel of this process, for any thread. */
    public static DistanceKernel chosen() {
        DistanceKernel chosen = Holder.CHOSEN;
        if (warm && !awaited && !vectors && chosen instanceof PanamaKernel) {
            vectors = true;
        }
        return chosen;
    }

    /** The kernel for one searcher, which may be used before {@link #chosen} is fast. For one thread. */
    public static DistanceKernel forSearcher() {
        return !warm && VectorModule.isAvailable() ? new StartingKernel() : chosen();
    }

    /** Says that this process will have the kernel compiled before it is used. Before the first searcher is made. */
    public static void awaitWarmUp() {
        awaited = true;
        warm = false;
        vectors = false;
    }

    /** Says that what scores rows is compiled, and other loops are not yet. Any thread. */
    public static void distancesWarmedUp() {
        warm = true;
    }

    /** Says that all is compiled. Any thread. */
    public static void warmedUp() {
        DistanceKernel chosen = Holder.CHOSEN;
        vectors = chosen instanceof PanamaKernel;
        warm = true;
        awaited = false;
    }

    /** Ends a warm-up that was announced and cannot be: plain loops stay. Any thread. */
    public static void neverWarm() {
        awaited = false;
    }

    /** Whether a warm-up that was announced has yet to end. Any thread. */
    @HotPath
    public static boolean isAwaited() {
        return awaited;
    }

    @HotPath
    static boolean isWarm() {
        return warm;
    }

    /** Whether loops may use the Vector API once it is compiled. Any thread. */
    public static boolean willUseVectors() {
        return chosen() instanceof PanamaKernel;
    }

    /** Whether loops may use the Vector API now; once they may, they always may. Any thread. */
    @HotPath
    public static boolean usesVectors() {
        return vectors;
    }

    /** Bytes of a vector of this machine, whether or not loops use them yet. */
    @HotPath
    public static int vectorBytes() {
        return VECTOR_BYTES;
    }

    /** The scan of 1-bit codes of this process. */
    public static FastScan fastScan() {
        return chosen() instanceof ScalarKernel || !(warm || awaited) ? new ScalarFastScan() : new PanamaFastScan();
    }

    static DistanceKernel choose(boolean isLoaded) {
        if (!isLoaded) {
            LOGGER.warn(
                    "kernel=scalar reason=\"module {} is not there; start the JVM with the flags of bin/jvm-flags\"",
                    VectorModule.NAME);
            return new ScalarKernel();
        }
        int bits = PanamaKernel.bits();
        if (bits < 128 || bits > DistanceKernel.ROW_ALIGNMENT_BYTES * Byte.SIZE) {
            LOGGER.warn("kernel=scalar reason=\"vector width {} bits does not divide the row alignment\"", bits);
            return new ScalarKernel();
        }
        LOGGER.info("kernel=panama bits={} reason=\"preferred width of this machine\"", bits);
        return new PanamaKernel();
    }
}
