package io.grape.ingest.format;

import io.grape.mapping.SchemaInference;
import io.grape.mapping.Suggestions;
import io.grape.mapping.Values;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Streams the rows within one JSON object, from an array or from a map whose keys are ids. Parallel arrays or maps are
 * further columns, each with its own parser. Other small members are repeated in every row.
 */
final class JsonObjectTable implements Table {
    private static final int MAX_CONSTANT_BYTES = 4096;

    private record Source(String name, JsonParser parser) {}

    private final OpenFile file;
    private final JsonOutline rows;
    private final List<Source> sources = new ArrayList<>();
    private final Map<String, @Nullable Object> constants = new LinkedHashMap<>();
    private final List<String> unread = new ArrayList<>();
    private final boolean hasIndex;
    private List<?> cellNames = List.of();
    private long row;

    JsonObjectTable(OpenFile file, JsonOutline root, @Nullable String dataset) throws IOException {
        this.file = file;
        List<JsonOutline> tables = root.tables();
        String choices = "; add one of "
                + tables.stream()
                        .limit(20)
                        .map(table -> Suggestions.option("--dataset", table.location()))
                        .toList();
        rows = tables.stream()
                .filter(table -> dataset == null || table.location().equals(dataset))
                .max(Comparator.comparingLong(JsonOutline::bytes))
                .orElseThrow(() -> file.needsOption("there is no dataset '" + dataset + "'" + choices));
        collect(root);
        if (dataset == null && !unread.isEmpty()) {
            throw file.needsOption("member '" + unread.getFirst() + "' does not belong to the " + rows.size()
                    + " rows of '" + rows.location() + "'" + choices);
        }
        hasIndex = sources.size() > 1 && rows.isIndexed();
    }

    private void collect(JsonOutline node) throws IOException {
        int depth = node.path().size();
        if (node.location().equals("columns")
                && rows.location().equals("data")
                && !holdsRecords(rows)
                && JsonValues.read(file.jsonAt(node.offset())) instanceof List<?> names) {
            // The split orientation of pandas.
            cellNames = names;
        } else if (node.path().equals(rows.path())
                || (depth == rows.path().size() && node.isParallelTo(rows) && !holdsRecords(node))) {
            sources.add(new Source(holdsRecords(node) ? "" : node.name(), file.jsonAt(node.offset())));
        } else if (node.path().equals(rows.path().subList(0, depth))) {
            for (JsonOutline child : node.children()) {
                collect(child);
            }
            if (node.size() > node.children().size()) {
                unread.add(node.location() + "/...");
            }
        } else if (node.bytes() <= MAX_CONSTANT_BYTES
                && (node.isObject() || node.tables().isEmpty())) {
            try (InputStream text = file.textAt(node.offset())) {
                put(
                        constants,
                        node.name(),
                        JsonValues.JSON.readValue(text.readNBytes((int) node.bytes()), Object.class));
            }
        } else {
            unread.add(node.location());
        }
    }

    /** Returns whether the children are whole rows. Two such lists are separate tables, even if equally long. */
    private boolean holdsRecords(JsonOutline node) {
        return node.children().stream().anyMatch(child -> child.isObject() && child.hasVector())
                && rows.children().stream().anyMatch(JsonOutline::isObject);
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() {
        if (row == rows.size()) {
            return null;
        }
        row++;
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        String key = "";
        for (Source source : sources) {
            source.parser().nextValue();
            key = source.parser().currentName();
            Object value = JsonValues.read(source.parser());
            if (source.name().equals("data") && value instanceof List<?> cells && cells.size() == cellNames.size()) {
                IntStream.range(0, cells.size())
                        .forEach(i -> put(values, String.valueOf(cellNames.get(i)), cells.get(i)));
            } else if (!source.name().isEmpty()) {
                put(values, source.name(), value);
            } else {
                (value instanceof Map ? JsonValues.row(value) : Table.row(VECTOR, value))
                        .forEach((name, member) -> put(values, name, member));
            }
        }
        if (hasIndex) {
            put(values, "", Values.isNumeric(key) ? new BigDecimal(key.strip()) : key);
        } else if (rows.isObject() && !key.equals(values.get("id"))) {
            put(values, "id", key);
        }
        // The id of the whole document is not that of a row.
        constants.forEach((name, value) -> put(values, SchemaInference.isIdName(name) ? name + "_" : name, value));
        return values;
    }

    private static void put(Map<String, @Nullable Object> values, String name, @Nullable Object value) {
        if (values.containsKey(name)) {
            put(values, name + "_", value);
        } else {
            values.put(name, value);
        }
    }

    @Override
    public long rowCount() {
        return rows.size();
    }

    @Override
    public List<String> unread() {
        return unread;
    }
}
