package io.grape.ingest.format;

import io.grape.mapping.Suggestions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Presents arrays of equal length as the columns of a table. */
final class ArrayTable implements Table {
    /** Reads the rows of an array, which must be requested in order. */
    interface Cursor {
        @Nullable
        Object read(long row) throws IOException;
    }

    /** An array in a file. */
    record NamedArray(String name, List<Long> shape, Cursor cursor) {
        long rows() {
            return shape.isEmpty() ? -1 : shape.getFirst();
        }
    }

    private final List<NamedArray> columns;
    private final List<String> unread;
    private long row;

    ArrayTable(List<NamedArray> columns, List<String> unread) {
        this.columns = columns;
        this.unread = unread;
    }

    /** Selects the requested matrix, or that of ann-benchmarks, or all matrices; and the lists of the same length. */
    static Table select(OpenFile file, List<NamedArray> arrays, ReadOptions options) {
        String wanted = Objects.requireNonNullElse(options.dataset(), "train").replaceFirst("^/", "");
        List<NamedArray> named =
                arrays.stream().filter(array -> array.name().equals(wanted)).toList();
        List<NamedArray> all =
                arrays.stream().filter(array -> array.shape().size() > 1).toList();
        if (all.isEmpty()) {
            throw file.unsupported("there is no matrix among the arrays "
                    + arrays.stream().map(NamedArray::name).toList()
                    + "; save the vectors as an array with two dimensions");
        }
        List<NamedArray> matrices = named.isEmpty() && options.dataset() == null ? all : named;
        if (matrices.stream().map(NamedArray::rows).distinct().count() != 1) {
            throw file.needsOption(
                    (matrices.isEmpty() ? "there is no dataset '" + wanted + "'" : "the matrices differ in length")
                            + "; add one of "
                            + all.stream()
                                    .map(array -> Suggestions.option("--dataset", array.name()))
                                    .toList());
        }
        requireMatrix(file, matrices.getFirst());
        List<NamedArray> columns = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (NamedArray array : arrays) {
            if (array.rows() != matrices.getFirst().rows() || (array.shape().size() > 1 && !matrices.contains(array))) {
                unread.add(array.name());
            } else {
                // An array of an unsupported type can be dropped.
                columns.add(
                        options.columns().droppedColumns().contains(array.name())
                                ? new NamedArray(array.name(), array.shape(), _ -> null)
                                : array);
            }
        }
        return new ArrayTable(columns, unread);
    }

    static void requireMatrix(OpenFile file, NamedArray array) {
        if (array.shape().size() < 2) {
            throw file.unsupported("unsupported shape " + array.shape()
                    + "; save an array with two dimensions and one row per vector");
        }
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        if (row >= rowCount()) {
            return null;
        }
        Map<String, @Nullable Object> values = LinkedHashMap.newLinkedHashMap(columns.size());
        for (NamedArray column : columns) {
            values.put(column.name(), column.cursor().read(row));
        }
        row++;
        return values;
    }

    @Override
    public @Nullable VectorReader vectorReader() {
        NamedArray only = columns.getFirst();
        if (columns.size() > 1
                || !only.name().equals(VECTOR)
                || !(only.cursor() instanceof BinaryCursor cursor && cursor.isMatrix())) {
            return null;
        }
        return vector -> {
            boolean hasRow = row < only.rows();
            if (hasRow) {
                cursor.readVector(row++, vector);
            }
            return hasRow;
        };
    }

    @Override
    public long rowCount() {
        return columns.getFirst().rows();
    }

    @Override
    public List<String> unread() {
        return unread;
    }
}
