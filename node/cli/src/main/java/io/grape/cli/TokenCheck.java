package io.grape.cli;

import io.grape.engine.text.Bm25Embedder;
import io.grape.ingest.remote.RemoteCollection;
import io.grape.ingest.remote.RemotePoint;
import io.grape.model.Bm25;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.TextAnalysis.Tokenizer;
import io.grape.model.Vector;
import io.grape.model.json.RecordedBm25;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds out whether text queries can find copied sparse vectors. A vector does not record how it was computed, so this looks for
 * an analysis under which the strings in each point's payload yield all of its indices. It reads every point, because a tokenizer
 * can differ only for a rare script. Not thread-safe.
 */
final class TokenCheck {
    /** Smaller indices are positions in the vocabulary of a model such as SPLADE, and larger ones hashes. */
    private static final int MAX_VOCABULARY = 1 << 20;

    /** A hash is that small once in 2,048 times, so this many small indices identify a vocabulary. */
    private static final int CONCLUSIVE_INDICES = 4;

    /** For each vector that holds hashes, the analyses that no point has refuted. */
    private final Map<String, List<TextAnalysis>> candidates = new TreeMap<>();

    private final Set<String> undecided;
    private final CollectionSchema schema;

    /** Reads the source until every sparse vector is decided. */
    TokenCheck(RemoteCollection source) {
        schema = source.description().schema();
        undecided = schema.columns().stream()
                .filter(column -> column.spec().kind() == VectorSpec.Kind.SPARSE)
                .map(VectorColumn::name)
                .collect(Collectors.toCollection(HashSet::new));
        if (undecided.isEmpty()) {
            return;
        }
        RemoteCollection.Scan scan = source.scan("");
        while (!undecided.isEmpty()) {
            List<RemotePoint> page = scan.nextPage();
            if (page.isEmpty()) {
                return;
            }
            page.stream().map(RemotePoint::point).filter(Objects::nonNull).forEach(this::check);
        }
    }

    /** Returns the names of the vectors that hold hashes which an analysis reproduces, or which none does. */
    List<String> vectors(boolean areReproduced) {
        return candidates.entrySet().stream()
                .filter(vector -> vector.getValue().isEmpty() != areReproduced)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void check(Point point) {
        point.vectors().forEach((name, vector) -> {
            if (vector instanceof Vector.Sparse sparse && undecided.contains(name)) {
                check(name, sparse.indices(), point.payload());
            }
        });
    }

    private void check(String name, int[] stored, JsonNode payload) {
        if (IntStream.of(stored).noneMatch(index -> index > MAX_VOCABULARY)) {
            if (stored.length >= CONCLUSIVE_INDICES && !candidates.containsKey(name)) {
                undecided.remove(name);
            }
            return;
        }
        String text = strings(payload).collect(Collectors.joining(" "));
        Predicate<TextAnalysis> fails = analysis -> {
            int[] indices = Bm25Embedder.occurrences(text, analysis, Bm25Tokens.QDRANT);
            return IntStream.of(stored).anyMatch(index -> Arrays.binarySearch(indices, index) < 0);
        };
        List<TextAnalysis> analyses = candidates.computeIfAbsent(
                name,
                _ -> new ArrayList<>(Stream.concat(
                                Stream.ofNullable(RecordedBm25.of(
                                                schema.column(name).spec()))
                                        .map(Bm25::analysis),
                                analyses())
                        .toList()));
        // There are hundreds, so the others are tried only when the first fails.
        if (fails.test(analyses.getFirst())) {
            analyses.removeIf(fails);
        }
        if (analyses.isEmpty()) {
            undecided.remove(name);
        }
    }

    private static Stream<String> strings(JsonNode value) {
        return value.isString()
                ? Stream.of(value.asString())
                : value.valueStream().flatMap(TokenCheck::strings);
    }

    /** Stop words and length limits only remove tokens. The multilingual tokenizer is not Qdrant's, but its pairs could cover Qdrant's words. */
    private static Stream<TextAnalysis> analyses() {
        return Stream.of(Tokenizer.values())
                .filter(tokenizer -> tokenizer != Tokenizer.MULTILINGUAL)
                .map(TextAnalysis.DEFAULT::tokenizer)
                .flatMap(analysis -> Stream.of(analysis, analysis.lowercase(false)))
                .flatMap(analysis -> Stream.of(analysis, analysis.asciiFolding(true)))
                .flatMap(analysis -> Stream.concat(
                        Stream.of(analysis), TextAnalysis.LANGUAGES.stream().map(analysis::stemmer)));
    }
}
