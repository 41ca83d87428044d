package io.grape.vectors.kernel;

import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/** The one width of all vector loops of this process, {@link Kernels#vectorBytes}. Any thread, once the Vector API is loaded. */
public final class Species {
    private Species() {}

    /** Returns the species of a primitive type. The compiler needs it in a {@code static final} field. */
    public static <E> VectorSpecies<E> of(Class<E> lane) {
        return VectorSpecies.of(lane, VectorShape.forBitSize(Kernels.vectorBytes() * Byte.SIZE));
    }

    /** Returns the width that the Vector API prefers on this machine. */
    static int bitsOfMachine() {
        return VectorShape.preferredShape().vectorBitSize();
    }
}
