package io.grape.vectors.model;

import io.grape.platform.HotPath;

/** How the components of a vector are stored. The ordinals are part of the file format. */
public enum Datatype {
    /** IEEE 754 single precision. */
    FLOAT32(Float.BYTES),
    /** IEEE 754 half precision. Input is rounded, and clamped to the finite range of +-65,504. */
    FLOAT16(Short.BYTES),
    /** An unsigned byte. Input is truncated, and clamped to 0 to 255. */
    UINT8(Byte.BYTES);

    private final int bytes;

    Datatype(int bytes) {
        this.bytes = bytes;
    }

    /** Returns the size of one component. */
    @HotPath
    public int bytes() {
        return bytes;
    }
}
