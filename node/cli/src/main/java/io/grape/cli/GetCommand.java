package io.grape.cli;

import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointIds;
import io.grape.client.StoredPoint;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;

/** {@code grape get}: retrieves points by id. Exits with 1 if any point is not found. */
@Command(
        name = "get",
        mixinStandardHelpOptions = true,
        description = {"Retrieves points by id.", "Exits with 1 if any point is not found."},
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape get --collection words 17 18 --vectors",
            "  grape get --collection words 6b1f8a0e-3c1d-4f53-9d61-5d0e8f3a9c22 --json"
        })
final class GetCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = {"-c", "--collection"},
            required = true,
            description = "Collection name")
    private String collectionName = "";

    @Option(names = "--vectors", description = "Include vectors in the output")
    private boolean withVectors;

    @Option(
            names = "--consistency",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "Read consistency: linearizable, local or at-least:INDEX. Default: ${DEFAULT-VALUE}")
    private Consistency consistency = Consistency.LINEARIZABLE;

    @Parameters(
            arity = "1..*",
            paramLabel = "ID",
            description = "Point ids: unsigned integers or UUIDs",
            converter = PointIdConverter.class)
    private UUID[] ids = {};

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        boolean allPresent = true;
        try (GrapeClient client = options.connect()) {
            CollectionInfo collection = client.collection(collectionName);
            List<StoredPoint> points = client.on(collection)
                    .get(PointIds.of(ids), true, consistency)
                    .points();
            allPresent = points.stream().allMatch(StoredPoint::isPresent);
            if (output.isJson()) {
                OutputOptions.print(out, json -> write(json, points));
            } else {
                points.forEach(point -> out.println(describe(point)));
            }
        }
        return allPresent ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private void write(JsonGenerator json, List<StoredPoint> points) {
        json.writeStartArray();
        for (StoredPoint point : points) {
            json.writeStartObject();
            json.writeStringProperty("id", PointIds.format(point.idHigh(), point.idLow()));
            json.writeBooleanProperty("present", point.isPresent());
            float[] vector = point.vector();
            if (point.isPresent()) {
                json.writeNumberProperty("version", point.version());
                json.writeName("payload").writeRawValue(Payloads.json(point.payload()));
            }
            if (withVectors && vector != null) {
                json.writeArrayPropertyStart("vector");
                for (float component : vector) {
                    json.writeNumber(component);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private String describe(StoredPoint point) {
        String id = PointIds.format(point.idHigh(), point.idLow());
        if (!point.isPresent()) {
            return id + "  not found";
        }
        String vector = withVectors ? "  " + Arrays.toString(point.vector()) : "";
        return id + "  version " + point.version() + "  " + Payloads.text(point.payload()) + vector;
    }
}
