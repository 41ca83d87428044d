package io.grape.vectors.kernel;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * The incubator module of the Vector API: whether this process may have it, and a way to it that costs a start nothing.
 *
 * <p>Named with {@code --add-modules}, the module is part of the boot layer, and of a boot layer with an incubator module the JVM archives
 * neither the module graph nor linked classes nor lambdas. So a node is started without it, and loads it when the first searches
 * have been answered, in the way in which the JDK loads {@code java.instrument} for an agent that is attached: a layer of its own,
 * classes of the boot loader. That needs the two exports of {@code bin/jvm-flags}; without them, and without
 * {@code --add-modules}, there are no vectors. Any thread.
 */
final class VectorModule {
    static final String NAME = "jdk.incubator.vector";

    private static final String LOADER_PACKAGE = "jdk.internal.module";
    private static final String SUPPORT_PACKAGE = "jdk.internal.vm.vector";
    private static final int LEAST_BITS = 64;
    private static final int UNKNOWN = 0;

    /** Tests name a width that the machine lacks: the JDK then computes lane by lane, slowly and with the same results. */
    private static final int BITS = Integer.getInteger("grape.vector.bits", findBits());

    private VectorModule() {}

    /** Returns whether the JVM was started with it. */
    static boolean isInBootLayer() {
        return ModuleLayer.boot().findModule(NAME).isPresent();
    }

    /** Returns whether it is there, or {@link #load} may get it. */
    static boolean isAvailable() {
        return isInBootLayer() || (BITS != UNKNOWN && isExported(LOADER_PACKAGE));
    }

    /**
     * Returns the width in bits at which the Vector API works, or will work, on this machine: the least over all types of lanes. What
     * is laid out for vectors before the module is there depends on it.
     */
    static int preferredBits() {
        return BITS == UNKNOWN ? LEAST_BITS : BITS;
    }

    /** Loads it, unless it is there; returns whether it is there now. The first call takes tens of milliseconds. */
    static boolean load() {
        if (isInBootLayer()) {
            return true;
        }
        if (!isAvailable()) {
            return false;
        }
        try {
            MethodHandle load = MethodHandles.lookup()
                    .findStatic(
                            Class.forName(LOADER_PACKAGE + ".Modules"),
                            "loadModule",
                            MethodType.methodType(Module.class, String.class));
            return load.invoke(NAME) instanceof Module;
        } catch (Error failed) {
            throw failed;
        } catch (Throwable unknown) {
            // A JDK whose insides are others: as good as none.
            return false;
        }
    }

    private static int findBits() {
        if (!isExported(SUPPORT_PACKAGE)) {
            return isInBootLayer() ? Species.bitsOfMachine() : UNKNOWN;
        }
        try {
            MethodHandle lanes = MethodHandles.lookup()
                    .findStatic(
                            Class.forName(SUPPORT_PACKAGE + ".VectorSupport"),
                            "getMaxLaneCount",
                            MethodType.methodType(int.class, Class.class));
            int bits = Integer.MAX_VALUE;
            bits = Math.min(bits, (int) lanes.invoke(byte.class) * Byte.SIZE);
            bits = Math.min(bits, (int) lanes.invoke(short.class) * Short.SIZE);
            bits = Math.min(bits, (int) lanes.invoke(int.class) * Integer.SIZE);
            bits = Math.min(bits, (int) lanes.invoke(long.class) * Long.SIZE);
            bits = Math.min(bits, (int) lanes.invoke(float.class) * Float.SIZE);
            bits = Math.min(bits, (int) lanes.invoke(double.class) * Double.SIZE);
            return Math.max(LEAST_BITS, bits);
        } catch (Error failed) {
            throw failed;
        } catch (Throwable unknown) {
            return isInBootLayer() ? Species.bitsOfMachine() : UNKNOWN;
        }
    }

    private static boolean isExported(String packageName) {
        return Object.class.getModule().isExported(packageName, VectorModule.class.getModule());
    }
}
