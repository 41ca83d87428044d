package io.grape.cli;

import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointIds;
import io.grape.client.StoredPoint;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;

/** {@code grape collection scroll}: lists a collection's points, in ascending id order within each group. */
@Command(
        name = "scroll",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the points in a collection, one per line.",
            "Each Raft group is read from a consistent snapshot in ascending id order. "
                    + "With --json, the output is JSON Lines."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape collection scroll words --limit 20",
            "  grape collection scroll words --vectors --json > words.jsonl"
        })
final class ScrollCommand implements Callable<Integer> {
    private static final int MAX_PAGE_SIZE = 100;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "NAME", description = "Collection name")
    private String name = "";

    @Option(
            names = "--limit",
            paramLabel = "POINTS",
            description = "Maximum number of points to print. Default: no limit")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--vectors", description = "Include vectors in the output")
    private boolean withVectors;

    @Option(
            names = "--consistency",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "Read consistency: linearizable, local or at-least:INDEX. Default: ${DEFAULT-VALUE}")
    private Consistency consistency = Consistency.LINEARIZABLE;

    @Override
    public Integer call() {
        OptionRules.of(spec).positive("--limit");
        PrintWriter out = spec.commandLine().getOut();
        try (GrapeClient client = options.connect()) {
            int pageSize = Math.clamp(limit, 1, MAX_PAGE_SIZE);
            long remaining = limit;
            for (StoredPoint point : client.on(client.collection(name)).scroll(pageSize, true, consistency)) {
                if (remaining-- <= 0) {
                    break;
                }
                if (output.isJson()) {
                    OutputOptions.print(out, json -> write(json, point));
                } else {
                    out.println(describe(point));
                }
            }
        }
        out.flush();
        return ExitCode.OK;
    }

    private void write(JsonGenerator json, StoredPoint point) {
        json.writeStartObject();
        json.writeStringProperty("id", PointIds.format(point.idHigh(), point.idLow()));
        json.writeNumberProperty("version", point.version());
        json.writeName("payload").writeRawValue(Payloads.json(point.payload()));
        float[] vector = point.vector();
        if (withVectors && vector != null) {
            json.writeArrayPropertyStart("vector");
            for (float component : vector) {
                json.writeNumber(component);
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private String describe(StoredPoint point) {
        return PointIds.format(point.idHigh(), point.idLow()) + "  version " + point.version() + "  "
                + Payloads.text(point.payload()) + (withVectors ? "  " + Arrays.toString(point.vector()) : "");
    }
}
