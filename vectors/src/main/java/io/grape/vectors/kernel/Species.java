package io.grape.vectors.kernel;

import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * Provides vector species of the process-wide SIMD width, {@link Kernels#vectorBytes}. Requires the Vector API
 * module. Thread-safe.
 */
public final class Species {
    private Species() {}

    /**
     * Returns the species for a primitive type. Store it in a {@code static final} field so that C2 treats it as a
     * constant.
     */
    public static <E> VectorSpecies<E> of(Class<E> elementType) {
        return VectorSpecies.of(elementType, VectorShape.forBitSize(Kernels.vectorBytes() * Byte.SIZE));
    }

    /** Returns the width that the Vector API prefers on this machine. */
    static int preferredBits() {
        return VectorShape.preferredShape().vectorBitSize();
    }
}
