package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.TextEmbedder;
import io.grape.model.embedding.DefaultModels;
import io.grape.model.embedding.Documents;
import io.grape.model.filter.Filter;
import io.grape.model.json.Input;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code grape query}: runs a query given as JSON. */
@Command(
        name = "query",
        description = {
            "Runs a hybrid, recommendation, grouped or any other query.",
            "The syntax is that of Qdrant's Query API, except that with_payload defaults to true.",
            JsonArguments.HELP
        },
        footer = {
            "  grape query -c films '{\"query\": {\"recommend\": {\"positive\": [1, 2]}}}'",
            "  grape query -c films hybrid.json --where \"year < 2000\" --explain"
        })
final class QueryCommand extends ReadCommand {
    private static final List<String> STAGE_MEMBERS =
            List.of("query", "prefetch", "using", "filter", "params", "score_threshold", "limit", "lookup_from");
    private static final List<String> RESULT_MEMBERS =
            List.of("offset", "with_payload", "with_vector", "with_prefetch_scores", "shard_key");
    private static final List<String> GROUP_MEMBERS = List.of("group_by", "group_size", "with_lookup");

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Parameters(paramLabel = "JSON", description = "The query")
    private String json = "";

    @Option(names = "--explain", description = "Show the strategy and the indexes that each Raft group used")
    private boolean explain;

    @Override
    public Integer call() {
        JsonNode body = JsonArguments.one("query", json, tree -> tree);
        Filter condition = filter.parse();
        QueryRequest decoded =
                ArgumentException.parsing("query", () -> decode(body)).where(condition);
        boolean isGrouped = grouping(body, decoded) != null;
        OptionRules.of(spec).noEffectIf(isGrouped, "with group_by", "--explain");
        shardKeys.requireSame(decoded.shardKey());
        try (GrapeClient client = options.connect()) {
            CollectionClient collection = open(client);
            CollectionSchema schema = collection.info().schema();
            QueryRequest request = new DefaultModels(() -> schema, () -> schema).apply(decoded);
            if (!Documents.inQueries(List.of(request)).isEmpty()) {
                TextEmbedder embedder = collection.embedder();
                request = embedder.resolve(request);
                collection = embedder.collection();
            }
            GroupsRequest grouped = grouping(body, request);
            if (grouped == null) {
                printer.hits(request, collection.query(request), explain);
            } else {
                printer.groups(grouped, collection.queryGroups(grouped));
            }
        }
        return ExitCode.OK;
    }

    private static @Nullable GroupsRequest grouping(JsonNode body, QueryRequest request) {
        return GROUP_MEMBERS.stream().anyMatch(body::hasNonNull)
                ? ArgumentException.parsing("query", () -> ReadCodec.decodeGroups(body, _ -> request))
                : null;
    }

    private static QueryRequest decode(JsonNode body) {
        checkMembers(Input.of(body), Stream.concat(RESULT_MEMBERS.stream(), GROUP_MEMBERS.stream()));
        QueryRequest request = QueryCodec.decode(ReadCodec.withoutGrouping(body));
        return body.hasNonNull("with_payload") ? request : request.withPayload(PayloadSelector.ALL);
    }

    /** The codec ignores members that cannot restrict a query, but a person who types one expects an effect. */
    private static void checkMembers(Input stage, Stream<String> extraMembers) {
        stage.allowOnly(Stream.concat(STAGE_MEMBERS.stream(), extraMembers).toArray(String[]::new));
        if (stage.has("params")) {
            stage.get("params").allowOnly("hnsw_ef", "exact", "idf", "max_sparse_dims");
        }
        stage.get("prefetch").oneOrMany(prefetch -> prefetch).forEach(prefetch -> checkMembers(prefetch, Stream.of()));
    }
}
