package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.PayloadPath;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code grape collection alter}: changes a collection's schema. */
@Command(
        name = "alter",
        description = {
            "Changes a collection's vectors, indexes, expiry, recall target, default ef or metadata.",
            "All changes are applied as one step, removals first."
        },
        footer = {
            "  grape collection alter -c films --index year=integer --drop-index genre",
            "  grape collection alter -c films --default-ef 256"
        })
final class AlterCommand extends PointsCommand {
    @Mixin
    private final SchemaOptions additions = new SchemaOptions();

    @Option(names = "--drop-vector", paramLabel = "NAME", description = "Permanently remove a vector from every point")
    private List<String> droppedVectors = new ArrayList<>();

    @Option(names = "--drop-index", paramLabel = "PATH", description = "Remove a payload index")
    private String[] droppedIndexes = {};

    @Option(names = "--drop-expiry", description = "Stop deleting expired points; the field keeps its index")
    private boolean dropsExpiry;

    @Override
    public Integer call() {
        List<PayloadPath> paths = ArgumentException.parsing("--drop-index", () -> PayloadPath.list(droppedIndexes));
        List<SchemaChange> changes = new ArrayList<>();
        if (dropsExpiry) {
            changes.add(new SchemaChange.SetExpiry(null));
        }
        droppedVectors.forEach(vector -> changes.add(new SchemaChange.DropVector(vector)));
        paths.forEach(path -> changes.add(new SchemaChange.DropIndex(path)));
        changes.addAll(additions.changes());
        if (changes.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Missing a change, such as --index or --default-ef");
        }
        try (GrapeClient client = options.connect()) {
            CollectionInfo collection = client.fixedCollection(name).info();
            List<String> vectors = collection.schema().columns().stream()
                    .map(VectorColumn::name)
                    .toList();
            Set<PayloadPath> indexes = collection.schema().indexes().keySet();
            droppedVectors.forEach(vector -> ArgumentException.requireAmong("--drop-vector", vector, vectors));
            paths.forEach(path -> ArgumentException.requireAmong("--drop-index", path, indexes));
            CollectionReport.describe(printer, client.collection(collection).alter(changes));
        }
        return ExitCode.OK;
    }
}
