package io.grape.model;

import io.grape.codecs.sbe.ErrorCode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The value of one named vector. All components are finite. Arrays are not copied and must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // Boxed components would take five times the memory.
public sealed interface Vector extends VectorInput {
    /** Name of a collection's default vector. */
    String DEFAULT_NAME = "";
    /** Maximum number of dimensions of a dense vector or of a row of a multi-vector. */
    int MAX_DIMENSION = 65_536;
    /** Maximum total number of components of a sparse vector or multi-vector. */
    int MAX_COMPONENTS = 1 << 20;

    /** Returns a dense vector. */
    static Dense dense(float... values) {
        return new Dense(values);
    }

    /** Returns a sparse vector. The indices are unsigned, distinct and in any order. */
    static Sparse sparse(int[] indices, float[] values) {
        return new Sparse(indices, values);
    }

    /** Returns a multi-vector with the given rows. */
    static Multi multi(float[]... rows) {
        return new Multi(rows);
    }

    /** Returns text that the server converts to a sparse vector of BM25 weights. */
    static Text text(String text) {
        return new Text(text, Bm25.DEFAULT);
    }

    private static void checkFinite(float[] values) {
        for (int i = 0; i < values.length; i++) {
            if (!Float.isFinite(values[i])) {
                throw new ModelException(
                        ErrorCode.NOT_FINITE,
                        "vector component " + i + " is " + values[i] + ", but must be a finite float32");
            }
        }
    }

    /** A value for every dimension. The schema checks the number of dimensions. */
    record Dense(float[] values) implements Vector {
        public Dense {
            if (Validation.isEnabled()) {
                checkFinite(values);
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Dense that && Arrays.equals(values, that.values);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(values);
        }

        @Override
        public String toString() {
            return Arrays.toString(values);
        }
    }

    /** Values for some dimensions. Construction sorts them by unsigned index. */
    record Sparse(int[] indices, float[] values) implements Vector {
        public Sparse {
            if (indices.length != values.length) {
                throw ModelException.invalid("sparse vector has " + indices.length + " indices and " + values.length
                        + " values; give one value per index");
            }
            if (Validation.isEnabled()) {
                Checks.range("number of sparse vector components", values.length, 0, MAX_COMPONENTS);
                checkFinite(values);
            }
            // Flipping the sign bit makes the signed sort order the indices as unsigned.
            long[] entries = new long[indices.length];
            for (int i = 0; i < entries.length; i++) {
                entries[i] = ((long) (indices[i] ^ Integer.MIN_VALUE) << 32)
                        | Integer.toUnsignedLong(Float.floatToRawIntBits(values[i]));
            }
            Arrays.sort(entries);
            indices = new int[entries.length];
            values = new float[entries.length];
            for (int i = 0; i < entries.length; i++) {
                indices[i] = (int) (entries[i] >> 32) ^ Integer.MIN_VALUE;
                values[i] = Float.intBitsToFloat((int) entries[i]);
                if (i > 0 && indices[i] == indices[i - 1] && Validation.isEnabled()) {
                    throw ModelException.invalid("sparse vector repeats index " + Integer.toUnsignedString(indices[i])
                            + "; indices must be unique");
                }
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Sparse that
                    && Arrays.equals(indices, that.indices)
                    && Arrays.equals(values, that.values);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(indices) + Arrays.hashCode(values);
        }

        @Override
        public String toString() {
            return Arrays.toString(indices) + "=" + Arrays.toString(values);
        }
    }

    /** One or more rows of equal length, compared by MaxSim; see Khattab and Zaharia (2020). */
    record Multi(float[][] rows) implements Vector {
        public Multi {
            if (Validation.isEnabled()) {
                Checks.range(
                        "number of multi-vector components",
                        rows.length == 0 ? 0 : (long) rows.length * rows[0].length,
                        1,
                        MAX_COMPONENTS);
                for (float[] row : rows) {
                    if (row.length != rows[0].length) {
                        throw ModelException.invalid("multi-vector has rows of " + rows[0].length + " and " + row.length
                                + " dimensions; all rows must have the same length");
                    }
                    checkFinite(row);
                }
            }
        }
        /** Returns the length of each row. */
        public int dimension() {
            return rows[0].length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Multi that && Arrays.deepEquals(rows, that.rows);
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(rows);
        }

        @Override
        public String toString() {
            return Arrays.deepToString(rows);
        }
    }

    /** Text that stands for a sparse vector. Use the same options for points and queries. */
    record Text(String text, Bm25 options) implements Vector {
        public Text {
            if (Validation.isEnabled()) {
                Checks.range("length of the text to embed", text.length(), 0, TextAnalysis.MAX_TEXT_LENGTH);
            }
        }
    }
}
