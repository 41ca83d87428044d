package io.grape.vectors.kernel;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;

/**
 * Selects between the methods of the same name in {@link ArrayKernels} and {@link SimdKernels}. Thread-safe.
 *
 * <p>No compiler can inline through a method handle that is not a constant. Every caller therefore runs the machine
 * code that the probe has checked, whatever the JVM flags, and no caller is recompiled when the selection changes.
 */
final class Kernel {
    static final Kernel INT4_QUERY = new Kernel("int4Query", true);
    static final Kernel ROW = new Kernel("row", SimdSupport.HAS_FMA);
    static final Kernel FOUR_ROWS = new Kernel("fourRows", SimdSupport.HAS_FMA);
    static final Kernel INT4_WEIGHTS = new Kernel("int4Weights", true);
    static final Kernel BIT_PLANES = new Kernel("bitPlanes", true);
    static final Kernel HADAMARD = new Kernel("hadamard", true);
    static final Kernel FAST_SCAN = new Kernel("fastScan", true);
    static final Kernel COUNT_SLICES = new Kernel("countSlices", true);
    static final Kernel COMPARE_COUNTS = new Kernel("compareCounts", true);
    static final Kernel MAX_SIM = new Kernel("maxSim", SimdSupport.HAS_FMA);
    static final Kernel MAX_SIGNS = new Kernel("maxSigns", true);
    static final Kernel MAX_CENTROIDS = new Kernel("maxCentroids", true);
    static final Kernel FLETCHER = new Kernel("fletcher", true);
    static final Kernel GRID_SUMS = new Kernel("gridSums", true);
    static final Kernel UNPACK_LEVELS = new Kernel("unpackLevels", true);
    static final Kernel MULTIPLY_TILE = new Kernel("multiplyTile", SimdSupport.HAS_FMA);
    static final Kernel KEEP_NEAREST = new Kernel("keepNearest", true);

    static final List<Kernel> ALL = List.of(
            INT4_QUERY,
            ROW,
            FOUR_ROWS,
            INT4_WEIGHTS,
            BIT_PLANES,
            HADAMARD,
            FAST_SCAN,
            COUNT_SLICES,
            COMPARE_COUNTS,
            MAX_SIM,
            MAX_SIGNS,
            MAX_CENTROIDS,
            FLETCHER,
            GRID_SUMS,
            UNPACK_LEVELS,
            MULTIPLY_TILE,
            KEEP_NEAREST);

    private final String name;
    private final boolean isSupported;
    private volatile MethodHandle selected;

    private Kernel(String name, boolean isSupported) {
        this.name = name;
        this.isSupported = isSupported;
        this.selected = findIn(ArrayKernels.class);
    }

    /** Returns false if the CPU is known to lack an instruction that the SIMD implementation needs. */
    boolean isSupported() {
        return isSupported;
    }

    MethodHandle selected() {
        return selected;
    }

    /** Redirects later calls. A test holds the lock to keep its own selection. */
    void select(MethodHandle implementation) {
        synchronized (Kernel.class) {
            selected = implementation;
        }
    }

    MethodHandle findIn(Class<?> implementations) {
        Method method = Arrays.stream(implementations.getDeclaredMethods())
                .filter(candidate -> candidate.getName().equals(name))
                .findAny()
                .orElseThrow();
        try {
            MethodHandles.lookup().ensureInitialized(implementations);
            return MethodHandles.lookup().unreflect(method);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot access " + method, e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
