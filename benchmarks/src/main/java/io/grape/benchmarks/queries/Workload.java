package io.grape.benchmarks.queries;

import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The points and the requests. Every server receives the same ones. Thread-safe. */
abstract sealed class Workload permits GlossWorkload, DocumentWorkload {
    static final int TUNING_QUERIES = 200;

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    final Corpus corpus;
    final int points;

    /** The random choices of one request, which all its steps share. */
    record Draw(int number, int id, int otherId, Protocol protocol) {}

    Workload(Corpus corpus) {
        this.corpus = corpus;
        this.points = corpus.rowCount();
    }

    VectorSet set() {
        return corpus.set();
    }

    /** Returns a name that identifies the points, so that a later run can recognize them. */
    abstract String name();

    /** Says what each point holds. */
    abstract String describe();

    /** Returns the members of the request that creates the collection. */
    abstract Map<String, Object> schema();

    /** Returns the {@code field_schema} of each payload index. */
    abstract Map<String, ?> indexes();

    abstract JsonNode point(int id);

    /** Returns the filter of the first requests of a kind, or null if its {@code ef} is not tuned. */
    abstract Corpus.@Nullable Eligibility tunedFilter(RequestKind kind);

    /** Returns the text for a variable that is particular to this workload. */
    abstract String variable(String name, Draw draw);

    /** Returns the definition of the vector that holds the corpus. */
    final Map<String, ?> denseVector() {
        return Map.of("size", set().dimension(), "distance", set().isAngular() ? "Cosine" : "Euclid");
    }

    /** Encodes the upserts of all points outside the heap, which is too small for them. */
    final List<MemorySegment> encodeLoad(Arena arena) {
        int size = BenchCollection.BATCH_POINTS;
        return IntStream.range(0, Math.ceilDiv(points, size))
                .parallel()
                .mapToObj(batch -> IntStream.range(batch * size, Math.min(points, (batch + 1) * size))
                        .boxed()
                        .toList())
                .map(ids -> Trees.toJsonBytes(Trees.object("points", Trees.array(ids, this::point))))
                .map(body -> arena.allocateFrom(ValueLayout.JAVA_BYTE, body))
                .toList();
    }

    /** Returns the true neighbours of the first requests of a kind, or null if its {@code ef} is not tuned. */
    final @Nullable Corpus truth(RequestKind kind) throws IOException {
        Corpus.Eligibility filter = kind.equals(RequestKind.NEAREST) ? (_, _) -> true : tunedFilter(kind);
        return filter == null ? null : corpus.filteredBy(TUNING_QUERIES, filter);
    }

    /** Encodes the steps of a request, which depend only on the arguments. */
    final List<Call> encode(RequestKind kind, Protocol protocol, int number, String loaded, String params) {
        SplittableRandom random = new SplittableRandom(number);
        Draw draw = new Draw(number, random.nextInt(points), random.nextInt(points), protocol);
        return kind.steps().stream()
                .map(step -> {
                    String collection = step.isScratch() ? loaded + "-scratch-" + number : loaded;
                    UnaryOperator<String> values = name -> switch (name) {
                        case "collection" -> quote(collection);
                        case "params" -> params;
                        case "number" -> String.valueOf(number);
                        case "id" -> String.valueOf(draw.id());
                        case "vector" -> Arrays.toString(corpus.query(number));
                        case "anyVector" -> Arrays.toString(corpus.query(random.nextInt(corpus.queryCount())));
                        case "newVector" -> Arrays.toString(corpus.row(draw.otherId()));
                        default -> variable(name, draw);
                    };
                    return protocol.encode(step, collection, template -> fill(template, values));
                })
                .toList();
    }

    private static String fill(String template, UnaryOperator<String> values) {
        return VARIABLE.matcher(template)
                .replaceAll(variable -> Matcher.quoteReplacement(values.apply(variable.group(1))));
    }

    static String quote(String text) {
        return Trees.toJson(Trees.scalar(text));
    }
}
