package io.grape.model.schema;

/** How the components of a dense vector or multi-vector are stored. Input and output are always float32. */
public enum Datatype {
    /** Four bytes per component. */
    FLOAT32,
    /** Two bytes per component, in IEEE 754 half precision. */
    FLOAT16,
    /** One byte per component; values must be from 0 to 255, and fractions are truncated. */
    UINT8,
    /** Qdrant's name for its four-bit format. Reported under this name, but stored as {@link #FLOAT16}. */
    TURBO4,
    /** Like {@link #TURBO4}, for its eight-bit format. */
    TURBO8,
    /** Like {@link #TURBO4}, for its sixteen-bit format. */
    TURBO16;

    /** Returns the datatype that determines size and precision. */
    public Datatype stored() {
        return this == FLOAT32 || this == UINT8 ? this : FLOAT16;
    }
}
