package io.grape.cli;

import io.grape.model.PayloadPath;
import io.grape.model.json.Input;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.SchemaChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The options that add to a schema, shared by {@code collection create} and {@code collection alter}. */
final class SchemaOptions {
    @Option(names = "--vector", paramLabel = "NAME=TYPE", description = "Add a named vector: " + VectorSpecs.SYNTAX)
    private List<Assignment> vectors = new ArrayList<>();

    @Option(
            names = "--index",
            paramLabel = "PATH=TYPE",
            description = "Index a payload field: keyword, integer, float, bool, datetime, uuid, geo, text, "
                    + "or a JSON object with the type and its options")
    private List<Assignment> indexes = new ArrayList<>();

    @Option(
            names = "--expiry-field",
            paramLabel = "PATH",
            description = "Delete each point once the datetime in this payload field has passed")
    private @Nullable String expiryField;

    @Option(
            names = "--default-ef",
            paramLabel = "EF",
            description = "Candidate list size for searches that set none; 0 lets the server choose")
    private @Nullable Integer defaultEf;

    @Option(
            names = "--recall-target",
            paramLabel = "RECALL",
            description =
                    "The recall to which the server tunes searches without an ef, from 0.5 to 0.999; at first 0.99")
    private @Nullable Double recallTarget;

    @Option(
            names = "--metadata",
            paramLabel = "JSON",
            description = "Merge these fields into the collection's metadata")
    private @Nullable String metadata;

    List<SchemaChange> changes() {
        List<SchemaChange> changes = new ArrayList<>();
        for (Assignment vector : vectors) {
            changes.add(ArgumentException.parsing(
                    "--vector " + vector.name(),
                    () -> SchemaRules.check(
                            new SchemaChange.AddVector(vector.name(), VectorSpecs.parse(vector.value())))));
        }
        for (Assignment index : indexes) {
            changes.add(ArgumentException.parsing("--index " + index.name(), () -> createIndex(index)));
        }
        if (expiryField != null) {
            String path = expiryField;
            changes.add(ArgumentException.parsing(
                    "--expiry-field", () -> SchemaRules.check(new SchemaChange.SetExpiry(PayloadPath.parse(path)))));
        }
        if (defaultEf != null) {
            changes.add(new SchemaChange.SetDefaultEf(defaultEf));
        }
        if (recallTarget != null) {
            double target = recallTarget;
            changes.add(ArgumentException.parsing("--recall-target", () -> RecallTarget.change(target)));
        }
        if (metadata != null) {
            changes.add(JsonArguments.one(
                    "--metadata",
                    metadata,
                    tree -> SchemaRules.check(
                            new SchemaChange.SetMetadata(Input.of(tree).payload()))));
        }
        return changes;
    }

    private static SchemaChange createIndex(Assignment index) {
        JsonNode type = index.value().startsWith("{") ? Trees.fromJson(index.value()) : Trees.scalar(index.value());
        SchemaChange.CreateIndex change =
                SchemaCodec.decodeCreateIndex(Trees.object("field_type", type).put("field_name", index.name()));
        JsonArguments.rejectIgnored(type, SchemaCodec.encodeIndex(change.index()));
        return change;
    }
}
