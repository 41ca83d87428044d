package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of a file as named columns. Repeated reads produce identical rows. Not thread-safe. */
interface Table {
    /** Column name for formats that hold only vectors. */
    String VECTOR = "vector";

    /** Reads the rows of a matrix without allocating. */
    interface VectorReader {
        /** Fills {@code vector} with the next row. Returns false at the end. */
        boolean next(float[] vector) throws IOException;
    }

    /**
     * Returns the next row, which the caller may modify, or null at the end.
     *
     * @throws MappingException if only this row is malformed
     */
    @Nullable
    Map<String, @Nullable Object> next() throws IOException;

    /** Like {@link #next}, but need not parse the row. Returns false at the end. */
    default boolean skip() throws IOException {
        return next() != null;
    }

    /** Like {@link #skip}, but also passes a malformed row. */
    default boolean trySkip() throws IOException {
        try {
            return skip();
        } catch (MappingException malformed) {
            return true;
        }
    }

    /** Returns an alternative to {@link #next} if every row is only a {@link #VECTOR} of one length, or else null. */
    default @Nullable VectorReader vectorReader() {
        return null;
    }

    /** Returns the 1-based line of the last row, or 0 if unknown. */
    default long line() {
        return 0;
    }

    /** Returns the number of rows, or -1 if progress must be measured in bytes. */
    default long rowCount() {
        return -1;
    }

    /** Returns the JSON schema that an export recorded, or null. Valid after the first call of {@link #next}. */
    default @Nullable String schema() {
        return null;
    }

    /** Returns the names of the arrays in the file that are not part of this table. */
    default List<String> unread() {
        return List.of();
    }

    /** Returns lines for the description of the mapping, about what the reader leaves out. */
    default List<String> notes() {
        return unread().isEmpty() ? List.of() : List.of("other datasets, not read: " + String.join(", ", unread()));
    }

    /** Returns whether the file is saved as in countries that write a decimal comma. */
    default boolean suggestsDecimalComma() {
        return false;
    }

    /** Returns a row with one column. */
    static Map<String, @Nullable Object> row(String column, @Nullable Object value) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>(4);
        row.put(column, value);
        return row;
    }
}
