package io.grape.cli;

import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;

/** {@code grape collection scroll}: lists a collection's points, in ascending id order. */
@Command(
        name = "scroll",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the points in a collection, one per line.",
            "Points are listed in ascending id order. " + "With --json, the output is JSON Lines."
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
            ScrollRequest request = ScrollRequest.all()
                    .limit(pageSize)
                    .withVectors(withVectors ? VectorSelector.ALL : VectorSelector.NONE);
            for (Hit point : client.on(client.collection(name))
                    .withConsistency(consistency)
                    .scrollAll(request)) {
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

    private void write(JsonGenerator json, Hit point) {
        json.writeStartObject();
        json.writeStringProperty("id", point.id().toString());
        json.writeNumberProperty("version", point.version());
        json.writeName("payload").writeRawValue(point.payload().toString());
        if (withVectors) {
            json.writeName("vector").writeRawValue(Trees.toJson(PointCodec.encodeVectors(point.vectors())));
        }
        json.writeEndObject();
    }

    private String describe(Hit point) {
        return point.id() + "  version " + point.version() + "  " + point.payload()
                + (withVectors ? "  " + Trees.toJson(PointCodec.encodeVectors(point.vectors())) : "");
    }
}
