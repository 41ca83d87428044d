package io.grape.cli;

import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.CountResult;
import io.grape.client.GrapeClient;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorColumn;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;

/** {@code grape collection}: creates, inspects, renames and drops collections. */
@Command(
        name = "collection",
        mixinStandardHelpOptions = true,
        subcommands = {ScrollCommand.class, ChangesCommand.class},
        description = "Creates, inspects and drops collections.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape collection create words --dimension 100 --metric cosine",
            "  grape collection list --json",
            "  grape collection drop words --yes"
        })
final class CollectionCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing subcommand: create, list, describe, count, scroll, changes, rename or drop");
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Creates a collection. Succeeds if an identical collection already exists.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection create words --dimension 100 --metric cosine")
    int create(
            @Parameters(paramLabel = "NAME", description = "Collection name: 1 to 255 characters") String name,
            @Option(names = "--dimension", required = true, description = "Number of dimensions per vector")
                    int dimension,
            @Option(
                            names = "--metric",
                            required = true,
                            converter = MetricConverter.class,
                            completionCandidates = MetricConverter.class,
                            description = "Distance metric: dot, cosine, euclidean or manhattan")
                    Metric metric,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output) {
        return show(options, output, client -> List.of(client.createCollection(name, dimension, metric)), false);
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Lists all collections.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection list --json")
    int list(@Mixin ClientOptions options, @Mixin OutputOptions output) {
        return show(options, output, client -> client.listCollections(), true);
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Shows a collection's dimension, metric and point count.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection describe words")
    int describe(
            @Parameters(paramLabel = "NAME", description = "Collection name") String name,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output) {
        return show(options, output, client -> List.of(client.collection(name)), false);
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Counts the points in a collection.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection count words --consistency local")
    int count(
            @Parameters(paramLabel = "NAME", description = "Collection name") String name,
            @Option(
                            names = "--consistency",
                            defaultValue = "linearizable",
                            converter = ConsistencyConverter.class,
                            description =
                                    "Read consistency: linearizable, local or at-least:INDEX. Default: ${DEFAULT-VALUE}")
                    Consistency consistency,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output) {
        return withClient(options, client -> count(client, name, consistency, output));
    }

    private void count(GrapeClient client, String name, Consistency consistency, OutputOptions output) {
        CountResult result = client.on(client.collection(name)).count(consistency);
        PrintWriter out = spec.commandLine().getOut();
        if (!output.isJson()) {
            out.println(result.points());
            return;
        }
        OutputOptions.print(out, json -> {
            json.writeStartObject();
            json.writeNumberProperty("points", result.points());
            json.writeArrayPropertyStart("positions");
            result.positions().forEach(position -> {
                json.writeStartObject();
                json.writeNumberProperty("group", position.groupId());
                json.writeNumberProperty("index", position.index());
                json.writeEndObject();
            });
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Renames a collection.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection rename words vocabulary")
    int rename(
            @Parameters(paramLabel = "NAME", description = "Current name") String name,
            @Parameters(paramLabel = "NEW", description = "New name: 1 to 255 characters") String newName,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output) {
        return show(
                options,
                output,
                client -> List.of(client.on(client.collection(name)).rename(newName)),
                false);
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Permanently deletes a collection and all its points.",
            footerHeading = "%nExamples:%n",
            footer = "  grape collection drop words --yes")
    int drop(
            @Parameters(paramLabel = "NAME", description = "Collection name") String name,
            @Option(names = "--yes", required = true, description = "Confirm the deletion, which cannot be undone")
                    boolean confirmed,
            @Mixin ClientOptions options) {
        if (!confirmed) {
            throw new ParameterException(
                    spec.commandLine(), "Dropping a collection cannot be undone; pass --yes to confirm");
        }
        int exitCode = withClient(options, client -> client.dropCollection(name));
        spec.commandLine().getOut().println("Dropped collection " + name);
        return exitCode;
    }

    /** Runs a request and prints the collections that it returns. */
    private int show(
            ClientOptions options,
            OutputOptions output,
            Function<GrapeClient, List<CollectionInfo>> request,
            boolean isList) {
        return withClient(options, client -> show(output, request.apply(client), isList));
    }

    /** Connects, runs the task and closes the client. */
    private static int withClient(ClientOptions options, Consumer<GrapeClient> task) {
        try (GrapeClient client = options.connect()) {
            task.accept(client);
        }
        return ExitCode.OK;
    }

    private void show(OutputOptions output, List<CollectionInfo> collections, boolean isList) {
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            OutputOptions.print(out, json -> write(json, collections, isList));
        } else {
            collections.forEach(collection -> out.println(formatRow(collection)));
            out.flush();
        }
    }

    static void write(JsonGenerator json, List<CollectionInfo> collections, boolean isList) {
        if (isList) {
            json.writeStartArray();
        }
        for (CollectionInfo collection : collections) {
            json.writeStartObject();
            json.writeStringProperty("name", collection.name());
            VectorColumn vector = collection.schema().denseDefault();
            if (vector != null) {
                json.writeNumberProperty("dimension", collection.dimension());
                json.writeStringProperty("metric", collection.metric().name().toLowerCase(Locale.ROOT));
                json.writeStringProperty(
                        "elementType", vector.spec().datatype().name().toLowerCase(Locale.ROOT));
            }
            json.writeNumberProperty("points", collection.points());
            json.writeEndObject();
        }
        if (isList) {
            json.writeEndArray();
        }
    }

    static String formatRow(CollectionInfo collection) {
        VectorColumn vector = collection.schema().denseDefault();
        if (vector == null) {
            return String.format(
                    Locale.ROOT,
                    "%-24s vectors %-25s  %,d points",
                    collection.name(),
                    collection.schema().columns().stream()
                            .map(VectorColumn::name)
                            .toList(),
                    collection.points());
        }
        return String.format(
                Locale.ROOT,
                "%-24s dimension %4d  %-9s %-7s  %,d points",
                collection.name(),
                collection.dimension(),
                collection.metric(),
                vector.spec().datatype(),
                collection.points());
    }
}
