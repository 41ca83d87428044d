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

    /** Tests cover widths that the machine lacks. With 0, the class cache is recorded without the Vector API. */
    private static final int FORCED_BITS = Integer.getInteger("grape.vector.bits", -1);

    private static final boolean HAS_MODULE =
            FORCED_BITS != 0 && (ModuleLayer.boot().findModule(MODULE).isPresent() || loadModule());

    private static final int PREFERRED_BITS = preferredBits();

    /** The SIMD width. It determines memory layouts and the order of summation, also for the array loops. */
    static final int VECTOR_BYTES = Integer.highestOneBit(Math.clamp(PREFERRED_BITS, MIN_BITS, MAX_BITS)) / Byte.SIZE;

    /** Without the instruction, the JDK computes a fused multiply-add with {@code BigDecimal}. */
    static final boolean HAS_FMA = hasOption("UseFMA", "true");

    /** Why no SIMD kernel can be used, or null. */
    static final @Nullable String UNSUPPORTED_REASON = unsupportedReason();

    private SimdSupport() {}

    /**
     * Adds the Vector API to the running JVM, as the JDK does with the modules of an agent. The launcher does not pass {@code
     * --add-modules}, because an incubator module in the boot layer keeps the JVM from using a cache of linked classes.
     */
    private static boolean loadModule() {
        try {
            Class.forName("jdk.internal.module.Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, MODULE);
            return true;
        } catch (ReflectiveOperationException _) {
            // The package is not exported, or the runtime lacks the module. The probe reports the remedy.
            return false;
        }
    }

    private static int preferredBits() {
        if (!HAS_MODULE) {
            return 0;
        }
        return FORCED_BITS > 0 ? FORCED_BITS : VectorShape.preferredShape().vectorBitSize();
    }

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
