package io.grape.mapping;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts rows to the parts of a point. Every column without another role becomes a payload field. Immutable. */
public final class ColumnMapping {
    private final List<String> columns;
    private final @Nullable String idColumn;
    private final @Nullable String shardKeyColumn;
    private final @Nullable String textColumn;
    private final List<VectorField> vectors;
    private final String payloadColumn;
    private final List<String> dropped;
    private final boolean allowsNoVector;
    private final Set<String> consumed = new HashSet<>();
    private final List<List<String>> nestedPaths = new ArrayList<>();

    ColumnMapping(
            List<String> columns,
            @Nullable String idColumn,
            @Nullable String shardKeyColumn,
            @Nullable String textColumn,
            List<VectorField> vectors,
            String payloadColumn,
            List<String> dropped,
            boolean allowsNoVector) {
        this.columns = columns;
        this.idColumn = idColumn;
        this.shardKeyColumn = shardKeyColumn;
        this.textColumn = textColumn;
        this.vectors = vectors;
        this.payloadColumn = payloadColumn;
        this.dropped = dropped;
        this.allowsNoVector = allowsNoVector;
        consumed.addAll(dropped);
        if (shardKeyColumn != null) {
            consumed.add(shardKeyColumn);
        }
        for (VectorField vector : vectors) {
            consumed.addAll(vector.components());
            if (vector.path().size() > 1) {
                nestedPaths.add(vector.path());
            } else {
                consumed.addAll(vector.path());
            }
        }
    }

    /** Returns the id column, or null if ids must be generated. */
    public @Nullable String idColumn() {
        return idColumn;
    }

    /** Returns the shard key column, or null. */
    public @Nullable String shardKeyColumn() {
        return shardKeyColumn;
    }

    /**
     * Returns a row's shard key as {@link KeyValues#of} does, or null if there is no such column.
     *
     * @throws MappingException if the key is missing or invalid
     */
    public @Nullable Object shardKey(Map<String, @Nullable Object> row) {
        if (shardKeyColumn == null) {
            return null;
        }
        Object value = row.get(shardKeyColumn);
        if (value == null) {
            throw new MappingException("shard key column '" + shardKeyColumn + "' is null or missing");
        }
        return KeyValues.of(value);
    }

    /**
     * Returns a row's text to embed, or an empty string if there is no such column. The text also stays in the payload.
     *
     * @throws MappingException if the text is missing or blank
     */
    public String text(Map<String, @Nullable Object> row) {
        if (textColumn == null) {
            return "";
        }
        Object value = row.get(textColumn);
        if (value == null
                && textColumn.startsWith(payloadColumn + ".")
                && row.get(payloadColumn) instanceof Map<?, ?> members) {
            value = members.get(textColumn.substring(payloadColumn.length() + 1));
        }
        if (!(value instanceof String || value instanceof Number || value instanceof Boolean)
                || value.toString().isBlank()) {
            throw new MappingException("text column '" + textColumn + "' is missing, blank or not a text");
        }
        return value.toString();
    }

    /** Returns the column whose members become top-level payload fields. It need not exist. */
    public String payloadColumn() {
        return payloadColumn;
    }

    /** Returns the sources of the vectors. */
    public List<VectorField> vectorFields() {
        return vectors;
    }

    /** Returns a row's id as {@link Ids#of} does, or null if it has none. */
    public @Nullable Object id(Map<String, @Nullable Object> row) {
        Object value = idColumn == null ? null : row.get(idColumn);
        return value == null ? null : Ids.of(value);
    }

    /**
     * Returns a row's vectors by name, with the types listed at {@link VectorField.Kind}.
     *
     * @throws MappingException if a vector is malformed, or if the row has none
     */
    public Map<String, Object> vectors(Map<String, @Nullable Object> row) {
        Map<String, Object> result = new LinkedHashMap<>(4);
        for (VectorField field : vectors) {
            Object vector = field.read(row);
            if (vector != null) {
                result.put(field.name(), vector);
            }
        }
        if (result.isEmpty() && !allowsNoVector) {
            throw new MappingException("column '" + vectors.get(0).source() + "' is null or missing");
        }
        return result;
    }

    /**
     * Returns a row's payload, which includes the original of a text id.
     *
     * @param id the row's {@link #id}
     */
    public Map<String, @Nullable Object> payload(Map<String, @Nullable Object> row, @Nullable Object id) {
        Map<String, @Nullable Object> payload = new LinkedHashMap<>();
        row.forEach((column, value) -> {
            boolean isPlainId = column.equals(idColumn)
                    && !(id instanceof UUID && !id.toString().equals(value));
            if (!isPlainId && !consumed.contains(column)) {
                payload.put(column.isEmpty() && !row.containsKey("index") ? "index" : column, value);
            }
        });
        nestedPaths.forEach(path -> remove(payload, path));
        Object value = payload.remove(payloadColumn);
        if (value != null) {
            Map<?, ?> members = value instanceof Map<?, ?> map ? map : Map.of("text", value);
            if (Collections.disjoint(members.keySet(), payload.keySet())) {
                payload.putAll(copy(members));
            } else {
                payload.put(payloadColumn, value);
            }
        }
        return payload;
    }

    private static void remove(Map<String, @Nullable Object> parent, List<String> path) {
        String key = path.get(0);
        if (path.size() > 1 && VectorField.unwrap(parent.get(key)) instanceof Map<?, ?> child) {
            Map<String, @Nullable Object> rest = copy(child);
            remove(rest, path.subList(1, path.size()));
            if (rest.isEmpty()) {
                parent.remove(key);
            } else {
                parent.put(key, parent.get(key) instanceof List ? List.of(rest) : rest);
            }
        } else if (path.size() == 1 || path.get(1).isEmpty()) {
            parent.remove(key);
        }
    }

    private static Map<String, @Nullable Object> copy(Map<?, ?> map) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(String.valueOf(key), value));
        return copy;
    }

    /** Describes the role of every sampled column, one role per line. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add("id       " + (idColumn == null ? "generated" : label(idColumn)));
        if (shardKeyColumn != null) {
            lines.add("key      " + label(shardKeyColumn));
        }
        if (textColumn != null) {
            lines.add("text     " + label(textColumn));
        }
        vectors.forEach(vector -> lines.add("vector   " + vector.source() + " -> " + vector.describe()));
        List<String> rest = columns.stream()
                .filter(column -> !column.equals(idColumn) && !consumed.contains(column))
                .map(this::label)
                .toList();
        lines.add("payload  " + (rest.isEmpty() ? "none" : String.join(", ", rest)));
        if (!dropped.isEmpty()) {
            lines.add("dropped  " + String.join(", ", dropped));
        }
        return lines;
    }

    private String label(String column) {
        if (nestedPaths.stream().anyMatch(path -> path.get(0).equals(column))) {
            return "any other members of " + column;
        }
        return column.isEmpty() ? "index (the unnamed column)" : column;
    }
}
