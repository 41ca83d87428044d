package io.grape.benchmarks.queries;

import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.model.json.PackedArray;
import io.grape.model.json.Trees;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Short texts with a dense vector, a BM25 vector and five indexed fields. */
final class GlossWorkload extends Workload {
    /** Gives each tenant the ten points that a search returns. */
    static final int MIN_POINTS = 2_000;

    private static final int TENANTS = 200;
    private static final int STARS = 10;
    private static final int DOCUMENT_POINTS = 5;
    private static final int PAGE_POINTS = 256;
    private static final int QUERY_WORDS = 8;
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");

    private final List<String> texts;

    GlossWorkload(Corpus corpus, List<String> texts) {
        super(corpus);
        this.texts = texts;
    }

    @Override
    String name() {
        return set().name() + "-" + points;
    }

    @Override
    String describe() {
        return "text and BM25";
    }

    @Override
    Map<String, Object> schema() {
        return Map.of(
                "vectors",
                Map.of("dense", denseVector()),
                "sparse_vectors",
                Map.of("words", Map.of("modifier", "idf")));
    }

    @Override
    Map<String, ?> indexes() {
        return Map.of(
                "tenant", "keyword", "document", "keyword", "time", "integer", "stars", "integer", "text", "text");
    }

    @Override
    JsonNode point(int id) {
        ObjectNode point = Trees.object().put("id", id);
        point.putObject("vector")
                .set("dense", new PackedArray.Components(corpus.row(id)))
                .putObject("words")
                .put("text", texts.get(id))
                .put("model", "qdrant/bm25");
        point.putObject("payload")
                .put("text", texts.get(id))
                .put("tenant", "t" + id % TENANTS)
                .put("document", "d" + id / DOCUMENT_POINTS)
                .put("time", id)
                .put("stars", id % STARS);
        return point;
    }

    @Override
    Corpus.@Nullable Eligibility tunedFilter(RequestKind kind) {
        Map<RequestKind, Corpus.Eligibility> filters = Map.of(
                GlossKinds.FILTER_TENANT, (number, id) -> id % TENANTS == number % TENANTS,
                GlossKinds.FILTER_STARS, (number, id) -> id % STARS == number % STARS,
                GlossKinds.FILTER_RANGE, (number, id) -> id > time(number));
        return filters.get(kind);
    }

    private long time(int number) {
        return number * 7919L % (points / 2);
    }

    @Override
    String variable(String name, Draw draw) {
        int id = draw.id();
        return switch (name) {
            case "offset" -> String.valueOf(id % (points - PAGE_POINTS));
            case "time" -> String.valueOf(time(draw.number()));
            case "stars" -> String.valueOf(draw.number() % STARS);
            case "tenant" -> quote("t" + draw.number() % TENANTS);
            case "document" -> quote("d" + id / DOCUMENT_POINTS);
            case "newText" -> quote(texts.get(draw.otherId()));
            case "words" -> quote(words(id).collect(Collectors.joining(" ")));
            case "word" ->
                quote(words(id).max(Comparator.comparingInt(String::length)).orElse("none"));
            default -> throw new IllegalArgumentException("unknown variable $" + name);
        };
    }

    private Stream<String> words(int id) {
        return WORD.matcher(texts.get(id)).results().map(MatchResult::group).limit(QUERY_WORDS);
    }
}
