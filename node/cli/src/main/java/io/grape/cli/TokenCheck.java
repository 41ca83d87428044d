package io.grape.cli;

import io.grape.ingest.remote.RemoteCollection;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.TextAnalysis.Tokenizer;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Bm25Tokens;
import io.grape.query.text.Bm25Embedder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds out whether text queries can find copied sparse vectors. A vector does not record how it was computed, so this looks for
 * one analysis under which the strings in the payload of each sampled point yield all of its indices. Stateless.
 */
final class TokenCheck {
    private static final int SAMPLE_POINTS = 100;

    /** Smaller indices are positions in the vocabulary of a model such as SPLADE, and larger ones hashes. */
    private static final int MAX_VOCABULARY = 1 << 20;

    private record Example(String text, Vector.Sparse stored) {
        boolean isYieldedBy(TextAnalysis analysis) {
            int[] indices = Bm25Embedder.occurrences(text, analysis, Bm25Tokens.QDRANT);
            return IntStream.of(stored.indices()).allMatch(index -> Arrays.binarySearch(indices, index) >= 0);
        }
    }

    private TokenCheck() {}

    /** Returns the names of the sparse vectors that hold hashes for which there is no such analysis. */
    static List<String> unverifiedVectors(RemoteCollection source) {
        Map<String, List<Example>> examples = new TreeMap<>();
        if (source.description().schema().hasSparseVectors()) {
            source.sample(SAMPLE_POINTS, Filter.all(), sample -> addExamples(sample.point(), examples));
        }
        examples.values()
                .removeIf(all -> analyses()
                        .anyMatch(analysis -> all.stream().allMatch(example -> example.isYieldedBy(analysis))));
        return List.copyOf(examples.keySet());
    }

    private static void addExamples(@Nullable Point point, Map<String, List<Example>> examples) {
        if (point == null) {
            return;
        }
        String text = strings(point.payload()).collect(Collectors.joining(" "));
        point.vectors().forEach((name, vector) -> {
            if (vector instanceof Vector.Sparse sparse
                    && IntStream.of(sparse.indices()).anyMatch(index -> index > MAX_VOCABULARY)) {
                examples.computeIfAbsent(name, _ -> new ArrayList<>()).add(new Example(text, sparse));
            }
        });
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
