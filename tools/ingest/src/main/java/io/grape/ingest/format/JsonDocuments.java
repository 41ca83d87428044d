package io.grape.ingest.format;

import java.io.IOException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Finds the rows in a JSON file. They form an array or a sequence of values, or lie within one object. */
final class JsonDocuments {

    private JsonDocuments() {}

    static Table open(OpenFile file, ReadOptions options) throws IOException {
        Table table = find(file, options);
        if (options.dataset() != null && !(table instanceof JsonObjectTable)) {
            throw ReadOptions.noEffect(file, "--dataset", "the file has only one table");
        }
        return table;
    }

    private static Table find(OpenFile file, ReadOptions options) throws IOException {
        JsonParser probe = file.jsonAt(0);
        JsonToken first = probe.currentToken();
        if (first == JsonToken.START_ARRAY && !probe.nextToken().isScalarValue()) {
            JsonParser parser = file.jsonAt(0);
            return () -> {
                if (parser.nextToken() != JsonToken.END_ARRAY) {
                    return JsonValues.row(JsonValues.read(parser));
                }
                if (parser.nextToken() != null) {
                    throw file.needsOption(
                            "more values follow the first array; add --format jsonl if each line is a row");
                }
                return null;
            };
        }
        if (first != JsonToken.START_OBJECT) {
            return new JsonLinesTable(file);
        }
        Table matrix = Base64MatrixTable.tryOpen(file);
        if (matrix != null) {
            return matrix;
        }
        JsonOutline root = JsonOutline.read(probe);
        boolean isOneLine = probe.currentLocation().getLineNr() == 1;
        if (probe.nextToken() == null && !isRow(root)) {
            return new JsonObjectTable(file, root, options.dataset());
        }
        if (root.bytes() > LineReader.MAX_LENGTH) {
            throw file.unsupported(
                    "found no rows in an object of " + root.bytes() + " bytes; save them as an array or as JSON Lines");
        }
        JsonParser parser = file.own(JsonValues.JSON.createParser(file.text()));
        return isOneLine
                ? new JsonLinesTable(file)
                : () -> parser.nextToken() == null ? null : JsonValues.row(JsonValues.read(parser));
    }

    private static boolean isRow(JsonOutline root) {
        // In a map from words to vectors, "vector" is just another word.
        return root.tables().isEmpty()
                || (root.children().stream()
                                .anyMatch(member -> member.name().equals(Table.VECTOR)
                                        && (member.isVector() || (member.isObject() && !member.isIndexed())))
                        && (root.size() == 1 || !root.tables().getFirst().path().isEmpty()));
    }
}
