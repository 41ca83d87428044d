package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.KeyedId;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape search}: finds the best matches for a vector, a stored point or a text. */
@Command(
        name = "search",
        description = {
            "Finds the best matches for a vector, a stored point or a text.",
            "For hybrid search and other rankings, see 'grape query'."
        },
        footer = {
            "  grape search -c words --id 42 -k 5",
            "  grape search -c films --vector 1,0,0.1 --where \"year < 2000\" --json",
            "  grape search -c films --text \"space horror\" --fields title"
        })
final class SearchCommand extends ReadCommand {

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Mixin
    private final ProjectionOptions projection = new ProjectionOptions();

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Target target = new Target();

    @Option(
            names = "--using",
            paramLabel = "NAME",
            description = "Named vector to search, or for --text a field whose text index has scoring. "
                    + "Default: the unnamed or only dense vector; for --text the only vector with an embedding model, "
                    + "or else the only sparse vector, or else the only such field")
    private @Nullable String using;

    @Option(
            names = "--model",
            description = "Embedding model of the node for --text. Default: the one that the vector has recorded")
    private @Nullable String model;

    @Option(
            names = "--text-options",
            paramLabel = "JSON",
            description = "BM25 options with which the texts were stored, such as {\"tokenizer\": \"multilingual\"}")
    private @Nullable String textOptions;

    @Option(names = "-k", defaultValue = "10", description = "Number of results. Default: ${DEFAULT-VALUE}")
    private int k;

    @Option(names = "--offset", paramLabel = "HITS", description = "Skip this many of the best results")
    private int offset;

    @Option(
            names = "--ef",
            description = "Candidate list size for graph search; higher values improve recall but are slower. "
                    + "Default: the collection's setting")
    private int ef;

    @Option(names = "--exact", description = "Run an exact search over all points instead of using the graph index")
    private boolean exact;

    @Option(
            names = "--min-score",
            paramLabel = "S",
            description = "Return only hits with a higher score, or with a lower euclidean or manhattan distance")
    private @Nullable Float minScore;

    @Option(names = "--filter-ids", split = ",", paramLabel = "ID", description = "Restrict results to these ids")
    private @Nullable List<PointId> includedIds;

    @Option(names = "--exclude-ids", split = ",", paramLabel = "ID", description = "Exclude these ids from the results")
    private @Nullable List<PointId> excludedIds;

    @Option(names = "--explain", description = "Show the strategy and the indexes that each Raft group used")
    private boolean explain;

    /** What to search for. Exactly one option is required. */
    static final class Target {
        @Option(
                names = "--vector",
                split = ",",
                paramLabel = "X",
                description = "Query vector, as comma-separated numbers")
        private float @Nullable [] vector;

        @Option(
                names = "--id",
                description = "Use the vector of this stored point as the query (integer, UUID or text id)")
        private @Nullable PointId id;

        @Option(names = "--text", description = "Text to embed, or keywords to rank by with BM25")
        private @Nullable String text;
    }

    @Override
    public Integer call() {
        OptionRules rules = OptionRules.of(spec)
                .excludes("--exact", "--ef")
                .notNegative("--offset", "--ef")
                .noEffectIf(target.text == null, "without --text", "--text-options", "--model")
                .noEffectIf(minScore != null && minScore.isNaN(), "when it is NaN", "--min-score");
        if (k < 1) {
            throw new GrapeException(ErrorCode.INVALID_K, "-k is " + k + ", but must be at least 1");
        }
        if (model != null && PointCodec.isBm25(model)) {
            throw new ArgumentException(
                    "--model names an embedding model; for BM25, choose a sparse vector with --using");
        }
        Filter condition = condition();
        PointFormat format = projection.format();
        try (GrapeClient client = options.connect()) {
            CollectionClient named = open(client);
            // An alias must not move to a collection with another model between the steps of the search.
            boolean mayEmbed = target.text != null
                    && !modelledVectors(named.info().schema()).isEmpty();
            CollectionClient collection = mayEmbed ? named.embedder().collection() : named;
            QueryRequest ranking = ranking(collection, rules);
            if (ranking == null) {
                return ExitCode.CHECK_FAILED;
            }
            QueryRequest request = ranking.where(condition)
                    .limit(k)
                    .offset(offset)
                    .exact(exact)
                    .ef(ef)
                    .scoreThreshold(minScore)
                    .withPayload(format.payload())
                    .withVectors(format.vectors());
            printer.hits(request, collection.query(request), explain);
        }
        return ExitCode.OK;
    }

    private Filter condition() {
        return Filter.allOf(
                filter.parse(),
                includedIds == null ? Filter.all() : Filter.hasId(includedIds),
                excludedIds == null ? Filter.all() : Filter.not(Filter.hasId(excludedIds)));
    }

    /** Returns null if {@link #queryVector} does. */
    private @Nullable QueryRequest ranking(CollectionClient collection, OptionRules rules) {
        CollectionSchema schema = collection.info().schema();
        String source = using;
        if (source == null) {
            source = target.text == null ? VectorSpecs.usualDense(schema) : textSource(schema);
        }
        if (target.text != null
                && schema.findColumn(source) == null
                && !scoringFields(schema).isEmpty()) {
            rules.noEffectIf(true, "on a text index", "--ef", "--text-options", "--model");
            return QueryRequest.fullText(source, target.text);
        }
        VectorColumn column = schema.column(source);
        rules.noEffectIf(column.spec().kind() != VectorSpec.Kind.DENSE, "on sparse and multi-vectors", "--ef");
        if (target.text != null && (model != null || column.spec().kind() != VectorSpec.Kind.SPARSE)) {
            rules.noEffectIf(true, "with an embedding model", "--text-options");
            return QueryRequest.nearest(collection.embedder().query(source, modelOf(column), target.text))
                    .using(source);
        }
        Vector vector = queryVector(collection, source);
        return vector == null ? null : QueryRequest.nearest(vector).using(source);
    }

    private String modelOf(VectorColumn column) {
        String chosen = model != null ? model : RecordedModel.name(RecordedModel.of(column.spec()));
        if (chosen.isEmpty()) {
            throw new ArgumentException(
                    "vector '" + column.name() + "' has no recorded embedding model; give one with --model");
        }
        return chosen;
    }

    /** Returns the dense vectors for which a model is known. */
    private List<String> modelledVectors(CollectionSchema schema) {
        return schema.columns().stream()
                .filter(column -> column.spec().kind() != VectorSpec.Kind.SPARSE)
                .filter(column ->
                        model != null || !RecordedModel.of(column.spec()).isEmpty())
                .map(VectorColumn::name)
                .toList();
    }

    private String textSource(CollectionSchema schema) {
        List<String> modelled = textOptions == null ? modelledVectors(schema) : List.of();
        List<String> sparse = schema.columns().stream()
                .filter(column -> column.spec().kind() == VectorSpec.Kind.SPARSE)
                .map(VectorColumn::name)
                .toList();
        List<String> sources = !modelled.isEmpty() ? modelled : !sparse.isEmpty() ? sparse : scoringFields(schema);
        if (sources.size() != 1) {
            throw new ArgumentException(
                    "--text needs one sparse vector or text index with scoring, but collection '" + name + "' has "
                            + (sources.isEmpty()
                                    ? "none; give --model for a dense vector, or add one with 'grape collection alter -c NAME --vector words=bm25'"
                                    : sources + "; choose one with --using"));
        }
        return sources.getFirst();
    }

    private static List<String> scoringFields(CollectionSchema schema) {
        return schema.indexes().entrySet().stream()
                .filter(index -> index.getValue().scoring())
                .map(index -> index.getKey().toString())
                .toList();
    }

    /** Returns null, after printing the reason, if {@code --id} has no stored vector. */
    private @Nullable Vector queryVector(CollectionClient collection, String vectorName) {
        if (target.id == null) {
            return target.text != null ? textVector(target.text) : Vector.dense(Objects.requireNonNull(target.vector));
        }
        List<Hit> found = collection.retrieve(RetrieveRequest.of(List.of(target.id))
                .withPayload(PayloadSelector.NONE)
                .withVectors(VectorSelector.of(vectorName)));
        if (found.size() > 1) {
            throw KeyedId.ambiguous(found.getFirst().id(), "select one with --shard-key");
        }
        Vector stored = found.isEmpty() ? null : found.getFirst().vectors().get(vectorName);
        if (stored == null) {
            String reason = found.isEmpty() ? " not found" : " has no vector '" + vectorName + "'";
            err().println("grape: point " + target.id + reason + " in collection '" + name + "'");
        }
        return stored;
    }

    private Vector textVector(String text) {
        if (textOptions == null) {
            return Vector.text(text);
        }
        return JsonArguments.one(
                "--text-options",
                textOptions,
                given -> PointCodec.decodeVector(
                        Trees.object("options", given).put("text", text).put("model", "bm25")));
    }
}
