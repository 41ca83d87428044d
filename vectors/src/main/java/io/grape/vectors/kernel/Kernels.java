package io.grape.vectors.kernel;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.grape.platform.HotPath;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the SIMD or the scalar kernels, once per process. Thread-safe.
 *
 * <p>SIMD requires {@code --add-modules=jdk.incubator.vector} and the C2 compiler. Without C2, the Vector API is much
 * slower than scalar code.
 */
public final class Kernels {
    private static final Logger LOGGER = LoggerFactory.getLogger(Kernels.class);
    private static final String MODULE = "jdk.incubator.vector";
    private static final int MIN_VECTOR_BITS = 128;
    private static final boolean HAS_MODULE =
            ModuleLayer.boot().findModule(MODULE).isPresent();

    private static final int VECTOR_BITS = HAS_MODULE ? Species.BITS : Long.SIZE;

    private static final DistanceKernel DISTANCE_KERNEL = choose(HAS_MODULE);

    private static volatile boolean simdEnabled = !(DISTANCE_KERNEL instanceof ScalarKernel);

    private Kernels() {}

    /** Returns the distance kernel of this process. */
    public static DistanceKernel distanceKernel() {
        return DISTANCE_KERNEL;
    }

    /** Returns whether the graph and quantization loops use the Vector API. */
    @HotPath
    public static boolean isSimdEnabled() {
        return simdEnabled;
    }

    /**
     * Switches the graph and quantization loops to their scalar versions and back, so that tests can compare the two.
     */
    public static void useScalarLoops(boolean scalar) {
        simdEnabled = !scalar && !(DISTANCE_KERNEL instanceof ScalarKernel);
    }

    /** Returns the SIMD register width in bytes. */
    @HotPath
    public static int vectorBytes() {
        return VECTOR_BITS / Byte.SIZE;
    }

    /** Returns a scanner for binary codes. */
    public static FastScan fastScan() {
        return DISTANCE_KERNEL instanceof ScalarKernel ? new ScalarFastScan() : new PanamaFastScan();
    }

    static DistanceKernel choose(boolean hasModule) {
        if (!hasModule) {
            return scalar("start the JVM with --add-modules=" + MODULE + " to enable SIMD");
        }
        if (!isC2Enabled()) {
            return scalar("the C2 compiler is disabled");
        }
        if (VECTOR_BITS < MIN_VECTOR_BITS || vectorBytes() > DistanceKernel.ROW_ALIGNMENT_BYTES) {
            return scalar("a SIMD width of " + VECTOR_BITS + " bits is not supported");
        }
        LOGGER.info("Using SIMD kernels: bits={}", PanamaKernel.bits());
        return new PanamaKernel();
    }

    private static DistanceKernel scalar(String reason) {
        LOGGER.warn("Using scalar kernels: {}", reason);
        return new ScalarKernel();
    }

    private static boolean isC2Enabled() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm == null
                || (jvm.getVMOption("UseCompiler").getValue().equals("true")
                        && jvm.getVMOption("TieredStopAtLevel").getValue().equals("4"));
    }
}
