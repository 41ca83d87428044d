package io.grape.ingest.remote;

import io.grape.ingest.format.RowSource;
import io.grape.mapping.Ids;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** Maps the columns of a table, which has the alias {@code t}, to points by the rules of a file import. Immutable. */
final class PostgresMapping {
    private static final String PAYLOAD_COLUMN = "payload";

    private final List<PostgresColumn> key;
    private final Map<String, PostgresColumn> vectors = new LinkedHashMap<>();
    private final List<PostgresColumn> fields = new ArrayList<>();

    PostgresMapping(List<PostgresColumn> columns, List<PostgresColumn> key) {
        this.key = key;
        boolean hasDefault = columns.stream().filter(PostgresColumn::isDense).count() == 1;
        for (PostgresColumn column : columns) {
            if (column.vectorType().isEmpty()) {
                fields.add(column);
            } else {
                vectors.put(hasDefault && column.isDense() ? Vector.DEFAULT_NAME : column.name(), column);
            }
        }
    }

    /** Returns the column of each vector, by the vector's name. */
    Map<String, PostgresColumn> vectors() {
        return vectors;
    }

    int keyLength() {
        return key.size();
    }

    String keySql() {
        return join(key, column -> "t." + column.sql());
    }

    /** Returns a condition with one text parameter for each column of the key. */
    String afterKeySql() {
        return "(" + keySql() + ") > (" + join(key, column -> "?::text::" + column.type()) + ")";
    }

    /** Selects the id, the other columns as JSON, each column of the key as text, and each vector in binary form. */
    String selectSql() {
        return "SELECT (" + keySql() + ")::text, (SELECT row_to_json(p.*)::text FROM (SELECT "
                + join(fields, column -> "t." + column.sql()) + ") p), "
                + join(key, column -> "t." + column.sql() + "::text") + ", "
                + join(vectors.values(), column -> column.sendFunction() + "(t." + column.sql() + ")");
    }

    /** Converts a row of {@link #selectSql}. An empty array stands for a null vector. */
    Point point(String idText, String json, List<byte[]> binaryVectors) {
        Map<String, Vector> decoded = new HashMap<>();
        Iterator<byte[]> values = binaryVectors.iterator();
        vectors.forEach((name, column) -> {
            byte[] bytes = values.next();
            if (bytes.length > 0) {
                decoded.put(name, PgVectorType.valueOf(column.vectorType()).decode(bytes));
            }
        });
        PointId id = RowSource.pointId(Ids.of(idText));
        ObjectNode payload = Payloads.parse(json);
        if (id.toString().equals(idText)) {
            payload.remove(key.getFirst().name());
        }
        if (payload.get(PAYLOAD_COLUMN) instanceof ObjectNode members
                && members.propertyNames().stream().noneMatch(payload::has)) {
            payload.remove(PAYLOAD_COLUMN);
            payload.setAll(members);
        }
        return new Point(id, decoded, payload);
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add("id       " + join(key, PostgresColumn::name));
        vectors.forEach((name, column) -> lines.add(
                "vector   " + column.name() + " -> " + (name.isEmpty() ? "default vector" : "vector '" + name + "'")));
        List<PostgresColumn> rest =
                fields.stream().filter(column -> !key.equals(List.of(column))).toList();
        lines.add("payload  " + (rest.isEmpty() ? "none" : join(rest, PostgresColumn::name)));
        return lines;
    }

    private static String join(Collection<PostgresColumn> columns, Function<PostgresColumn, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }
}
