package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Scalars;
import io.grape.model.TextAnalysis;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** How a {@link QueryRequest} ranks points. */
public sealed interface Query {
    /** Maximum number of examples, or of context pairs. */
    int MAX_EXAMPLES = 1024;

    /** Returns the vectors and point ids that this query refers to. */
    default List<VectorInput> inputs() {
        return switch (this) {
            case Nearest nearest -> List.of(nearest.vector());
            case Recommend recommend ->
                Stream.concat(recommend.positive().stream(), recommend.negative().stream())
                        .toList();
            case Discover discover ->
                Stream.concat(Stream.of(discover.target()), examples(discover.context()))
                        .toList();
            case Context context -> examples(context.pairs()).toList();
            case RelevanceFeedback query ->
                Stream.concat(
                                Stream.of(query.target()),
                                query.feedback().stream().map(ScoredExample::example))
                        .toList();
            default -> List.of();
        };
    }

    /** Returns this query with each of its {@link #inputs} replaced. */
    default Query mapInputs(UnaryOperator<VectorInput> mapper) {
        return switch (this) {
            case Nearest nearest -> new Nearest(mapper.apply(nearest.vector()), nearest.mmr());
            case Recommend recommend ->
                new Recommend(
                        recommend.positive().stream().map(mapper).toList(),
                        recommend.negative().stream().map(mapper).toList(),
                        recommend.strategy(),
                        recommend.skipsMissing());
            case Discover discover ->
                new Discover(mapper.apply(discover.target()), mapPairs(discover.context(), mapper));
            case Context context -> new Context(mapPairs(context.pairs(), mapper));
            case RelevanceFeedback query -> {
                VectorInput target = mapper.apply(query.target());
                List<ScoredExample> feedback = query.feedback().stream()
                        .map(item -> new ScoredExample(mapper.apply(item.example()), item.score()))
                        .toList();
                yield new RelevanceFeedback(target, feedback, query.a(), query.b(), query.c());
            }
            default -> this;
        };
    }

    private static List<Pair> mapPairs(List<Pair> pairs, UnaryOperator<VectorInput> mapper) {
        return pairs.stream()
                .map(pair -> new Pair(mapper.apply(pair.positive()), mapper.apply(pair.negative())))
                .toList();
    }

    private static Stream<VectorInput> examples(List<Pair> pairs) {
        return pairs.stream().flatMap(pair -> Stream.of(pair.positive(), pair.negative()));
    }

    /** By ascending id. */
    record IdOrder() implements Query {}
    /** By distance to a vector; diversified if {@code mmr} is present. */
    record Nearest(VectorInput vector, @Nullable Mmr mmr) implements Query {}
    /**
     * Maximal marginal relevance; see Carbonell and Goldstein (1998).
     *
     * @param diversity from 0 (relevance only) to 1 (diversity only)
     * @param candidatesLimit number of nearest points to choose from, or null for the request's limit
     */
    record Mmr(float diversity, @Nullable Integer candidatesLimit) {
        public Mmr {
            if (!(diversity >= 0 && diversity <= 1)) {
                throw ModelException.invalid("diversity is " + diversity + ", but must be from 0 to 1");
            }
            if (candidatesLimit != null) {
                Checks.range("candidates_limit", candidatesLimit, 0, 16_384);
            }
        }
    }

    /**
     * By BM25 in the payload field that the request is {@code using}, which needs a text index with scoring. Hits contain at
     * least one token of the text. See Robertson and Zaragoza (2009).
     *
     * @param k term frequency saturation; not negative
     * @param b strength of length normalisation, from 0 to 1
     */
    record Text(String text, float k, float b) implements Query {
        /** The usual term frequency saturation. */
        public static final float DEFAULT_K = 1.2f;

        /** The usual strength of length normalisation. */
        public static final float DEFAULT_B = 0.75f;

        public Text {
            Checks.range("length of the query text", text.length(), 0, TextAnalysis.MAX_TEXT_LENGTH);
            if (!(k >= 0 && Float.isFinite(k))) {
                throw ModelException.invalid("BM25 k is " + k + ", but must be finite and not negative");
            }
            if (!(b >= 0 && b <= 1)) {
                throw ModelException.invalid("BM25 b is " + b + ", but must be from 0 to 1");
            }
        }

        /** Creates a query with the usual parameters. */
        public Text(String text) {
            this(text, DEFAULT_K, DEFAULT_B);
        }
    }

    /** Near the positive examples and far from the negative ones. A point that lacks the vector is skipped or is an error. */
    record Recommend(List<VectorInput> positive, List<VectorInput> negative, Strategy strategy, boolean skipsMissing)
            implements Query {
        /** Creates a recommendation that fails if an example lacks the vector. */
        public Recommend(List<VectorInput> positive, List<VectorInput> negative, Strategy strategy) {
            this(positive, negative, strategy, false);
        }

        public Recommend {
            positive = List.copyOf(positive);
            negative = List.copyOf(negative);
            Checks.range("number of examples", (long) positive.size() + negative.size(), 1, MAX_EXAMPLES);
            if (strategy == Strategy.AVERAGE_VECTOR && positive.isEmpty()) {
                throw ModelException.badRequest(
                        "the average_vector strategy needs a positive example; add one or use best_score");
            }
        }
    }
    /** How a recommendation combines its examples. */
    enum Strategy {
        /** Searches for twice the mean of the positives minus the mean of the negatives. */
        AVERAGE_VECTOR,
        /** Scores by the nearest example, negated if that is a negative one. */
        BEST_SCORE,
        /** Adds the similarities to the positives and subtracts those to the negatives. */
        SUM_SCORES
    }
    /** Prefers points that are nearer to {@code positive} than to {@code negative}. */
    record Pair(VectorInput positive, VectorInput negative) {}
    /** By the number of satisfied pairs, then by distance to the target. */
    record Discover(VectorInput target, List<Pair> context) implements Query {
        public Discover {
            context = List.copyOf(context);
            Checks.range("number of context pairs", context.size(), 0, MAX_EXAMPLES);
        }
    }
    /** By how little the pairs are violated; the best score is 0. */
    record Context(List<Pair> pairs) implements Query {
        public Context {
            pairs = List.copyOf(pairs);
            Checks.range("number of context pairs", pairs.size(), 0, MAX_EXAMPLES);
        }
    }
    /** An example with the relevance that a user or another model gave it; larger is more relevant. */
    record ScoredExample(VectorInput example, float score) {
        public ScoredExample {
            Checks.finite("feedback score", score);
        }
    }

    /**
     * By {@code a sim(target)}, plus {@code c d^b (sim(better) - sim(worse))} for each pair of examples whose scores differ by
     * {@code d > 0}. This is Qdrant's naive strategy.
     *
     * @param target the original query
     * @param feedback at least one example
     * @param a weight of the target
     * @param b exponent of the difference between two scores; not negative
     * @param c weight of the feedback
     */
    record RelevanceFeedback(VectorInput target, List<ScoredExample> feedback, float a, float b, float c)
            implements Query {
        public RelevanceFeedback {
            feedback = List.copyOf(feedback);
            Checks.range("number of feedback examples", feedback.size(), 1, MAX_EXAMPLES);
            Checks.finite("feedback coefficient a", a);
            Checks.finite("feedback coefficient b", b);
            Checks.finite("feedback coefficient c", c);
            if (b < 0) {
                throw ModelException.invalid("feedback coefficient b is " + b + ", but must not be negative");
            }
        }
    }

    /**
     * By a payload field that has an integer, float or datetime index. Points without a value are skipped.
     *
     * @param key path of the field
     * @param descending whether the largest value comes first
     * @param startFrom inclusive first value, compared exactly; in epoch microseconds for a datetime; or null
     */
    record OrderBy(
            PayloadPath key, boolean descending, @Nullable Number startFrom) implements Query {
        public OrderBy {
            Checks.finite("start_from", startFrom);
            startFrom = startFrom == null ? null : Scalars.canonical(startFrom);
        }
        /** Orders by ascending value. */
        public static OrderBy asc(String path) {
            return new OrderBy(PayloadPath.parse(path), false, null);
        }
        /** Orders by descending value. */
        public static OrderBy desc(String path) {
            return new OrderBy(PayloadPath.parse(path), true, null);
        }
        /** Returns a copy that starts at the given datetime, inclusive. */
        public OrderBy startFrom(Instant start) {
            Datetimes.check(start);
            return startFrom(Datetimes.toMicros(start));
        }
        /** Returns a copy that starts at the given value, inclusive. */
        public OrderBy startFrom(@Nullable Number startFrom) {
            return new OrderBy(key, descending, startFrom);
        }
    }
    /** By a weighted sum over the results of the prefetches. */
    sealed interface Fusion extends Query {
        /** Returns one weight per prefetch, or none for equal weights. */
        List<Float> weights();
    }

    /**
     * Reciprocal rank fusion of the prefetches; see Cormack, Clarke and Buettcher (2009).
     *
     * @param k added to each rank, which counts from 0
     * @param weights one weight per prefetch, or none for equal weights
     */
    record Rrf(int k, List<Float> weights) implements Fusion {
        /** Equal weights and k = 2, as in Qdrant. */
        public static final Rrf DEFAULT = new Rrf(2, List.of());

        public Rrf {
            Checks.range("RRF k", k, 1, Integer.MAX_VALUE);
            weights = List.copyOf(weights);
            weights.forEach(weight -> Checks.finite("RRF weight", weight));
        }
    }
    /** Distribution-based score fusion: the sum of each prefetch's standardised scores, times its weight. */
    record Dbsf(List<Float> weights) implements Fusion {
        /** Equal weights. */
        public static final Dbsf DEFAULT = new Dbsf(List.of());

        /** Keeps the sum of the scores finite. */
        private static final float MAX_WEIGHT = 1e30f;

        public Dbsf {
            weights = List.copyOf(weights);
            for (float weight : weights) {
                if (!(weight >= 0 && weight <= MAX_WEIGHT)) {
                    throw ModelException.invalid(
                            "a DBSF weight is " + weight + ", but must be from 0 to " + MAX_WEIGHT);
                }
            }
        }
    }
    /** In random order. */
    record Sample() implements Query {}
    /**
     * The prefetched points by descending value of an expression.
     *
     * @param expression the score
     * @param defaults values for missing variables; keys are normalised to {@code $score[i]} or a path's string form
     */
    record Formula(Expression expression, Map<String, JsonNode> defaults) implements Query {
        public Formula {
            Map<String, JsonNode> normalised = new HashMap<>();
            defaults.forEach(
                    (name, value) -> normalised.put(Expression.variable(name).toString(), value));
            defaults = Checks.sorted(normalised);
            defaults.values().forEach(Payloads::check);
            count(expression, 1);
        }

        private static int count(Expression expression, int depth) {
            Checks.range("formula depth", depth, 1, Filter.MAX_DEPTH);
            int terms = 1;
            for (Expression operand : expression.operands()) {
                terms += count(operand, depth + 1);
                Checks.range("number of formula terms", terms, 1, Filter.MAX_CONDITIONS);
            }
            return terms;
        }
    }
}
