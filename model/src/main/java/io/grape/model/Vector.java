package io.grape.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The value of one named vector. All components must be finite. Arrays are not copied and must not be modified. */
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

    /** Returns text that the server converts to a sparse vector of BM25 weights, with the options that the vector has recorded. */
    static Text text(String text) {
        return new Text(text, null);
    }

    /** A value for every dimension. The schema checks the number of dimensions. */
    record Dense(float[] values) implements Vector {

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
            if (indices.length == values.length) {
                long[] entries = sortedEntries(indices, values);
                indices = new int[entries.length];
                values = new float[entries.length];
                for (int i = 0; i < entries.length; i++) {
                    indices[i] = (int) (entries[i] >> 32) ^ Integer.MIN_VALUE;
                    values[i] = Float.intBitsToFloat((int) entries[i]);
                }
            }
        }

        private static long[] sortedEntries(int[] indices, float[] values) {
            // Flipping the sign bit makes the signed sort order the indices as unsigned.
            long[] entries = new long[indices.length];
            for (int i = 0; i < entries.length; i++) {
                entries[i] = ((long) (indices[i] ^ Integer.MIN_VALUE) << 32)
                        | Integer.toUnsignedLong(Float.floatToRawIntBits(values[i]));
            }
            Arrays.sort(entries);
            return entries;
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

    /**
     * Text that stands for a sparse vector. The first write records its options in the schema, after which the vector rejects
     * another analysis.
     *
     * @param text the text
     * @param options null for the recorded ones, or {@link Bm25#DEFAULT} if there are none
     */
    record Text(String text, @Nullable Bm25 options) implements Vector {
        /** Returns the options, regardless of any record. */
        public Bm25 optionsOrDefault() {
            return options == null ? Bm25.DEFAULT : options;
        }
    }

    /**
     * Text that stands for the dense vector that a node's embedding model gives it. An embedder must replace it before the request
     * is sent. It has no encoding, because replicas that each called the model could get different vectors.
     *
     * @param text the text
     * @param model name of the model, or empty for the one that the vector has recorded
     */
    record Document(String text, String model) implements Vector {
        /** Returns the error for a document that no embedder has replaced. */
        public ModelException rejection() {
            return ModelException.badRequest("a document with "
                    + (model.isEmpty() ? "no model" : "the model " + Checks.quote(model))
                    + " cannot be embedded here; send it through REST or gRPC, or use 'grape ingest --text-column'"
                    + " or CollectionClient.embedder()");
        }
    }
}
