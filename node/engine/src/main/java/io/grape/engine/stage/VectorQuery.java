package io.grape.engine.stage;

import io.grape.engine.index.PreparedQuery;
import io.grape.engine.text.Bm25Embedder;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.json.RecordedBm25;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.rules.ValueRules;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.Similarity;
import io.grape.model.stage.StageResult;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.RowScorer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The inputs of a query by vectors, prepared for comparison with one named vector. */
final class VectorQuery implements PreparedQuery {
    /** The number of rows that a stored multi-vector is assumed to have when charging the work meter. */
    private static final int ASSUMED_MULTI_ROWS = 64;

    /** A sum or difference of examples is far from all points, many of which are then almost equally near. */
    private static final int COMBINED_EF_FACTOR = 3;

    private final StageContext context;
    private final Query query;
    private final VectorSpec spec;
    private final Column column;
    private final @Nullable Filter idfCorpus;
    private final int maxSparseDims;
    private final @Nullable FeedbackScore feedback;
    private final Row stored = new Row();

    /** In the order of {@link Query#inputs}. */
    private final List<Vector> inputs = new ArrayList<>();

    private VectorQuery(StageContext context, QueryRequest request, VectorColumn vector) {
        this.context = context;
        this.query = request.query();
        this.spec = vector.spec();
        this.column = context.columnOf(vector);
        this.idfCorpus = request.idfCorpus();
        this.maxSparseDims = request.maxSparseDims();
        if (idfCorpus != null && !spec.idf()) {
            throw ModelException.badRequest("params.idf needs a sparse vector with the idf modifier, but vector "
                    + Checks.quote(vector.name()) + " is not one; remove the parameter or search another vector");
        }
        this.feedback =
                query instanceof Query.RelevanceFeedback given ? new FeedbackScore(given, context.meter()) : null;
        for (VectorInput input : query.inputs()) {
            if (!(input instanceof Vector value)) {
                throw ModelException.badRequest(
                        "a group cannot resolve point id " + input + "; send the point's vector");
            }
            Vector checked = vector.check("the query", value);
            inputs.add(
                    checked instanceof Vector.Text text
                            ? embed(new Vector.Text(text.text(), RecordedBm25.resolve(vector, text.options())))
                            : checked);
        }
    }

    private Vector embed(Vector.Text text) {
        Bm25Tokens tokens = Bm25Tokens.of(spec);
        return tokens == Bm25Tokens.LEGACY
                ? Bm25Embedder.query(text, Bm25Tokens.LEGACY, Bm25Tokens.QDRANT)
                : Bm25Embedder.query(text, tokens);
    }

    /** Returns null if the request compares no vectors. */
    static @Nullable VectorQuery of(StageContext context, QueryRequest request) {
        Query query = request.query();
        return query.inputs().isEmpty() && !(query instanceof Query.Context)
                ? null
                : new VectorQuery(context, request, context.schema().column(request.using()));
    }

    Column column() {
        return column;
    }

    Metric metric() {
        return spec.metric();
    }

    @Override
    public boolean needsStatistics() {
        return spec.idf();
    }

    @Override
    public StageResult.Statistics localStatistics() {
        int[] indices =
                Arrays.stream(sparseIndices()).mapToInt(index -> (int) index).toArray();
        var statistics =
                context.searcher().sparseStatistics(column.id(), indices, idfCorpus == null ? Filter.all() : idfCorpus);
        return new StageResult.Statistics(
                statistics.points(),
                Arrays.stream(statistics.frequencies()).boxed().toList());
    }

    @Override
    public void applyIdf(StageResult.Statistics statistics) {
        long[] indices = sparseIndices();
        statistics.requireCount(indices.length);
        inputs.replaceAll(input -> {
            Vector.Sparse sparse = (Vector.Sparse) input;
            float[] weights = sparse.values().clone();
            for (int i = 0; i < weights.length; i++) {
                weights[i] *= (float)
                        statistics.idf(Arrays.binarySearch(indices, Integer.toUnsignedLong(sparse.indices()[i])));
            }
            return ValueRules.check(Vector.sparse(sparse.indices(), weights));
        });
    }

    private long[] sparseIndices() {
        return inputs.stream()
                .flatMapToInt(input -> Arrays.stream(((Vector.Sparse) input).indices()))
                .mapToLong(Integer::toUnsignedLong)
                .sorted()
                .distinct()
                .toArray();
    }

    /** Returns the vector to search for, or null if the query needs {@link #exampleScorer}. */
    @Nullable
    Vector target() {
        if (query instanceof Query.Recommend recommend && recommend.strategy() == Query.Strategy.AVERAGE_VECTOR) {
            return truncate(Examples.average(inputs, recommend.positive().size()));
        }
        return query instanceof Query.Nearest ? truncate(inputs.getFirst()) : null;
    }

    private Vector truncate(Vector vector) {
        if (maxSparseDims == 0
                || !(vector instanceof Vector.Sparse(int[] indices, float[] weights))
                || indices.length <= maxSparseDims) {
            return vector;
        }
        int[] kept = IntStream.range(0, indices.length)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -Math.abs(weights[i])))
                .limit(maxSparseDims)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
        float[] keptWeights = new float[kept.length];
        for (int i = 0; i < kept.length; i++) {
            keptWeights[i] = weights[kept[i]];
        }
        return Vector.sparse(Arrays.stream(kept).map(i -> indices[i]).toArray(), keptWeights);
    }

    /** Returns the score of a row against all inputs, or NaN if it lacks the vector. */
    IntToDoubleFunction exampleScorer() {
        List<RowScorer> scorers = inputs.stream().map(this::scorer).toList();
        ExampleQuery.Score score = feedback != null ? feedback : Examples.score(query);
        return row -> context.view().hasVector(row, column.id()) ? score.of(scorers, row) : Double.NaN;
    }

    /** Returns the equivalent of {@link #exampleScorer} that can use the graph, or null unless the inputs are dense. */
    @Nullable
    ExampleQuery denseExamples() {
        if (column.kind() != Column.Kind.DENSE || inputs.isEmpty()) {
            return null;
        }
        List<float[]> examples =
                inputs.stream().map(input -> ((Vector.Dense) input).values()).toList();
        return feedback != null
                ? Examples.feedbackQuery(feedback, metric(), examples)
                : Examples.denseQuery(query, metric(), examples);
    }

    /** Returns the multiple of the default {@code ef} that the query needs for the recall of a nearest search. */
    int efFactor() {
        boolean combinesExamples = query instanceof Query.Recommend recommend
                && recommend.strategy() != Query.Strategy.BEST_SCORE
                && inputs.size() > 1;
        return combinesExamples || feedback != null ? COMBINED_EF_FACTOR : 1;
    }

    /** Returns a scorer that charges the work meter. */
    RowScorer scorer(Vector input) {
        if (input instanceof Vector.Sparse sparse) {
            return row -> {
                context.view().read(row, column.id(), stored);
                context.meter()
                        .charge(StageContext.ROW_COST + 8L * (stored.length(column.id()) + sparse.indices().length));
                return (float) Similarity.dot(sparse, stored.sparseIndices(column), stored.sparseWeights(column));
            };
        }
        float[][] rows = Similarity.rows(input);
        RowScorer scorer = context.view().scorer(column, rows);
        long cost =
                (long) column.vectorBytes() * rows.length * (input instanceof Vector.Multi ? ASSUMED_MULTI_ROWS : 1);
        return row -> {
            context.meter().charge(cost);
            return scorer.similarity(row);
        };
    }
}
