package io.grape.cli;

import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.RowSource;
import io.grape.model.ModelException;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/** Prints the result of {@code grape ingest --dry-run}. */
final class IngestPreview {
    private static final int ROWS = 5;
    private static final int MAX_VALUE_LENGTH = 160;

    private IngestPreview() {}

    static void print(Inputs inputs, PrintWriter out, boolean asJson) throws IOException {
        List<JsonNode> sample = new ArrayList<>();
        try (RowSource rows =
                inputs.open(Objects.requireNonNullElse(inputs.options().firstId(), 0L))) {
            // An encoded point refers to the vector buffer of its row, so rows cannot be reused.
            for (InputRow row = new InputRow(); sample.size() < ROWS && rows.next(row); row = new InputRow()) {
                sample.add(encode(row));
            }
        }
        if (asJson) {
            out.println(Trees.toJson(Trees.object("mapping", Trees.array(inputs.describe(), Trees::scalar))
                    .set("sample", Trees.array(sample, point -> point))));
        } else {
            inputs.describe().forEach(out::println);
            out.println(
                    inputs.hasIds() ? "First rows:" : "First rows, with the ids they would have in a new collection:");
            for (JsonNode point : sample) {
                point.properties()
                        .forEach(member ->
                                out.print("  " + member.getKey() + " " + abbreviate(Trees.toJson(member.getValue()))));
                out.println();
            }
            out.println("Dry run: nothing was written.");
        }
        out.flush();
    }

    private static JsonNode encode(InputRow row) {
        try {
            return row.isValid()
                    ? PointCodec.encodePoint(row.point())
                    : Trees.object().put("rejected", row.reason());
        } catch (ModelException invalid) {
            return Trees.object().put("rejected", invalid.getMessage());
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "...";
    }
}
