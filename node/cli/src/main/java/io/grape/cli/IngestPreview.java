package io.grape.cli;

import io.grape.ingest.ImportFiles;
import io.grape.model.Checks;
import io.grape.model.json.PointCodec;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Prints the result of {@code grape ingest --dry-run}. */
final class IngestPreview {
    private static final int ROWS = 5;
    private static final int MAX_VALUE_LENGTH = 160;

    private IngestPreview() {}

    static void print(ImportFiles inputs, PrintWriter out, boolean asJson) throws IOException {
        List<JsonNode> sample =
                inputs.sample(ROWS).stream().map(IngestPreview::encode).toList();
        if (asJson) {
            out.println(Trees.toJson(Trees.object("mapping", Trees.array(inputs.describe(), Trees::scalar))
                    .set("sample", Trees.array(sample, point -> point))));
        } else {
            inputs.describe().forEach(out::println);
            out.println(
                    inputs.hasIds() ? "First rows:" : "First rows, with the ids they would have in a new collection:");
            for (JsonNode point : sample) {
                out.println(point.propertyStream()
                        .map(member -> "  " + member.getKey() + " "
                                + Checks.abbreviate(Trees.toJson(member.getValue()), MAX_VALUE_LENGTH))
                        .collect(Collectors.joining()));
            }
            out.println("Dry run: nothing was written.");
        }
    }

    private static JsonNode encode(ImportFiles.SampleRow row) {
        ObjectNode json = row.point() == null
                ? Trees.object().put("rejected", row.rejection())
                : PointCodec.encodePoint(row.point());
        return row.shardKey() == null ? json : json.set("shardKey", ShardKeyCodec.encodeKey(row.shardKey()));
    }
}
