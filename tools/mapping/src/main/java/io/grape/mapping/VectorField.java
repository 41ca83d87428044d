package io.grape.mapping;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The source of one vector of a point.
 *
 * @param name vector name; empty for the default vector
 * @param kind kind of vector
 * @param dimension number of components; 0 for a sparse vector
 * @param path the column and the nested members that lead to the vector; empty if {@code components} is not
 * @param components scalar columns that hold one component each
 */
public record VectorField(String name, Kind kind, int dimension, List<String> path, List<String> components) {
    /** Kinds of vector. */
    public enum Kind {
        /** Read as {@code float[]}. */
        DENSE,
        /** Read as {@code float[][]}. */
        MULTI,
        /** Read as {@link Values.Sparse}. */
        SPARSE
    }

    VectorField named(String newName) {
        return new VectorField(newName, kind, dimension, path, components);
    }

    /** Returns the source columns, in the syntax of {@link MappingOptions#vectorColumns}. */
    public String source() {
        return path.isEmpty()
                ? components.get(0) + ".." + components.get(components.size() - 1)
                : String.join(".", path);
    }

    /** Describes the vector without its source. */
    public String describe() {
        return (name.isEmpty() ? "default vector" : "vector '" + name + "'") + " ("
                + kind.name().toLowerCase(Locale.ROOT) + (kind == Kind.SPARSE ? "" : ", " + dimension + " dimensions")
                + ")";
    }

    @Nullable
    Object read(Map<String, @Nullable Object> row) {
        String column = null;
        try {
            if (!path.isEmpty()) {
                Object value = lookUp(row, path);
                Object vector = value == null ? null : Values.vector(value);
                return kind == Kind.DENSE && vector instanceof float[][] rows && rows.length == 1 ? rows[0] : vector;
            }
            float[] vector = new float[components.size()];
            for (int i = 0; i < vector.length; i++) {
                column = components.get(i);
                vector[i] = Values.component(row.get(column));
            }
            return vector;
        } catch (MappingException invalid) {
            throw new MappingException(
                    "column '" + (column == null ? source() : column) + "': " + invalid.getMessage());
        }
    }

    /** A bare vector in place of a map of named vectors is the member with the empty name. */
    static @Nullable Object lookUp(Map<String, @Nullable Object> row, List<String> path) {
        Object value = row;
        for (String step : path) {
            value = unwrap(value) instanceof Map<?, ?> map ? map.get(step) : step.isEmpty() ? value : null;
        }
        return value;
    }

    /** A path leads through a list with one element, as in the response of an embedding service to one input. */
    static @Nullable Object unwrap(@Nullable Object value) {
        return value instanceof List<?> list && list.size() == 1 ? list.get(0) : value;
    }
}
