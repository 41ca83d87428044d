package io.grape.vectors.kernel;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import jdk.incubator.vector.VectorShape;
import org.jspecify.annotations.Nullable;

/** What this CPU and JVM offer to the kernels. Thread-safe. */
final class SimdSupport {
    private static final String MODULE = "jdk.incubator.vector";
    private static final int MIN_BITS = 128;
    private static final int MAX_BITS = 512;
    private static final boolean HAS_MODULE =
            ModuleLayer.boot().findModule(MODULE).isPresent();

    /** Tests set the property to cover widths that the machine lacks. */
    private static final int PREFERRED_BITS = HAS_MODULE
            ? Integer.getInteger(
                    "grape.vector.bits", VectorShape.preferredShape().vectorBitSize())
            : 0;

    /** The SIMD width. It determines memory layouts and the order of summation, also for the array loops. */
    static final int VECTOR_BYTES = Integer.highestOneBit(Math.clamp(PREFERRED_BITS, MIN_BITS, MAX_BITS)) / Byte.SIZE;

    /** Without the instruction, the JDK computes a fused multiply-add with {@code BigDecimal}. */
    static final boolean HAS_FMA = hasOption("UseFMA", "true");

    /** Why no SIMD kernel can be used, or null. */
    static final @Nullable String UNSUPPORTED_REASON = unsupportedReason();

    private SimdSupport() {}

    private static @Nullable String unsupportedReason() {
        if (!HAS_MODULE) {
            return "start the JVM with --add-modules=" + MODULE + " to enable SIMD";
        }
        if (!hasOption("UseCompiler", "true")
                || !hasOption("TieredStopAtLevel", "4")
                || hasOption("CompilationMode", "quick-only")) {
            return "the C2 compiler is disabled";
        }
        return PREFERRED_BITS < MIN_BITS ? "a SIMD width of " + PREFERRED_BITS + " bits is not supported" : null;
    }

    private static boolean hasOption(String name, String value) {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm != null && jvm.getVMOption(name).getValue().equals(value);
        } catch (IllegalArgumentException | LinkageError _) {
            // This JVM has no such option, or was linked without the management modules.
            return false;
        }
    }
}
