package io.grape.vectors.kernel;

import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * Provides vector species of the process-wide SIMD width, {@link Kernels#vectorBytes}. Requires the Vector API
 * module. Thread-safe.
 */
public final class Species {
    /**
     * The SIMD width. Tests set the property to cover widths that the machine lacks. It is defined here because
     * {@link Kernels} initializes the SIMD kernels, whose own initialization must therefore not depend on it.
     */
    static final int BITS =
            Integer.getInteger("grape.vector.bits", VectorShape.preferredShape().vectorBitSize());

    private Species() {}

    /**
     * Returns the species for a primitive type. Store it in a {@code static final} field so that C2 treats it as a
     * constant.
     */
    public static <E> VectorSpecies<E> of(Class<E> elementType) {
        return VectorSpecies.of(elementType, VectorShape.forBitSize(BITS));
    }
}
