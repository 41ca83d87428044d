package io.grape.cli;

import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointIds;
import io.grape.client.QueryResult;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;

/** {@code grape search}: finds the nearest neighbours of a vector or a stored point. */
@Command(
        name = "search",
        mixinStandardHelpOptions = true,
        description = "Finds the nearest neighbours of a vector or stored point.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape search --collection words --id 42 -k 5",
            "  grape search --collection films --vector 1,0,0.1 --min-score 0.5 --json"
        })
final class SearchCommand implements Callable<Integer> {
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

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Query query = new Query();

    @Option(names = "-k", defaultValue = "10", description = "Number of results. Default: ${DEFAULT-VALUE}")
    private int k;

    @Option(
            names = "--consistency",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "Read consistency: linearizable, local or at-least:INDEX. Default: ${DEFAULT-VALUE}")
    private Consistency consistency = Consistency.LINEARIZABLE;

    @Option(
            names = "--ef",
            defaultValue = "0",
            description = "Candidate list size for graph search; higher values improve recall but are slower. "
                    + "Default: chosen by the server")
    private int ef;

    @Option(names = "--exact", description = "Run an exact search over all points instead of using the graph index")
    private boolean exact;

    @Option(
            names = "--min-score",
            paramLabel = "S",
            description = "Return only hits with a higher score, or with a lower euclidean or manhattan distance")
    private @Nullable Float minScore;

    @ArgGroup(exclusive = true)
    private IdLists filter = new IdLists();

    /** Mutually exclusive id filters. */
    static final class IdLists {
        @Option(
                names = "--filter-ids",
                split = ",",
                paramLabel = "ID",
                converter = PointIdConverter.class,
                description = "Restrict results to these ids")
        private UUID @Nullable [] includedIds;

        @Option(
                names = "--exclude-ids",
                split = ",",
                paramLabel = "ID",
                converter = PointIdConverter.class,
                description = "Exclude these ids from the results")
        private UUID @Nullable [] excludedIds;
    }

    /** Source of the query vector. Exactly one option is required. */
    static final class Query {
        @Option(
                names = "--vector",
                split = ",",
                paramLabel = "X",
                description = "Query vector, as comma-separated numbers")
        private float @Nullable [] vector;

        @Option(
                names = "--id",
                converter = PointIdConverter.class,
                description = "Use the vector of this stored point as the query (integer or UUID)")
        private @Nullable UUID id;
    }

    @Override
    public Integer call() {
        OptionRules.of(spec)
                .excludes("--exact", "--ef")
                .noEffectIf(minScore != null && minScore.isNaN(), "when it is NaN", "--min-score");
        PrintWriter out = spec.commandLine().getOut();
        try (GrapeClient client = options.connect()) {
            CollectionInfo collection = client.collection(collectionName);
            float[] vector = queryVector(client, collection);
            if (vector == null) {
                spec.commandLine()
                        .getErr()
                        .println("grape: point " + formatId(query.id) + " not found in collection '" + collectionName
                                + "'");
                return ExitCode.CHECK_FAILED;
            }
            QueryResult result =
                    client.on(collection).withConsistency(consistency).query(request(vector));
            if (output.isJson()) {
                OutputOptions.print(out, json -> write(json, result));
            } else {
                print(out, result);
            }
        }
        out.flush();
        return ExitCode.OK;
    }

    private static void print(PrintWriter out, QueryResult result) {
        for (Hit hit : result) {
            out.printf(Locale.ROOT, "%20s  %10.6f  %s%n", hit.id().toString(), hit.score(), hit.payload());
        }
        out.printf(
                Locale.ROOT,
                "%d hits, %s, %,d points scanned, read at %s%n",
                result.hits().size(),
                result.exact()
                        ? "exact"
                        : "approximate (ef="
                                + result.plans().stream()
                                        .mapToInt(group -> group.plan().ef())
                                        .max()
                                        .orElse(0) + ")",
                scanned(result),
                result.positions().stream()
                        .map(position -> "group " + position.groupId() + " index " + position.index())
                        .collect(Collectors.joining(", ")));
    }

    private static void write(JsonGenerator json, QueryResult result) {
        json.writeStartObject();
        json.writeBooleanProperty("exact", result.exact());
        json.writeNumberProperty("scanned", scanned(result));
        json.writeArrayPropertyStart("positions");
        result.positions().forEach(position -> {
            json.writeStartObject();
            json.writeNumberProperty("group", position.groupId());
            json.writeNumberProperty("index", position.index());
            json.writeEndObject();
        });
        json.writeEndArray();
        json.writeArrayPropertyStart("hits");
        for (Hit hit : result) {
            json.writeStartObject();
            json.writeStringProperty("id", hit.id().toString());
            json.writeNumberProperty("score", hit.score());
            json.writeName("payload").writeRawValue(hit.payload().toString());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static String formatId(@Nullable UUID id) {
        return id == null ? "" : PointIds.format(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    private static long scanned(QueryResult result) {
        return result.plans().stream()
                .mapToLong(group -> group.plan().scanned())
                .sum();
    }

    private QueryRequest request(float[] vector) {
        QueryRequest request =
                QueryRequest.nearest(vector).limit(k).exact(exact).ef(ef).scoreThreshold(minScore);
        if (filter.includedIds != null) {
            return request.where(hasId(filter.includedIds));
        }
        return filter.excludedIds == null ? request : request.where(Filter.not(hasId(filter.excludedIds)));
    }

    private static Filter hasId(UUID[] ids) {
        return Filter.hasId(
                Arrays.stream(ids).map(id -> PointId.parse(formatId(id))).toList());
    }

    private float @Nullable [] queryVector(GrapeClient client, CollectionInfo collection) {
        if (query.vector != null || query.id == null) {
            return query.vector;
        }
        return client.on(collection)
                .get(PointIds.of(query.id), true, consistency)
                .points()
                .getFirst()
                .vector();
    }
}
