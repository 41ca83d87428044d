package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.codecs.FeatureVersion;
import io.grape.model.Payloads;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.stage.StageResult;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares BM25 on a text index with the formula and with a search of the payloads, under writes, deletes and lag. */
class TextRankingProperty {
    private static final String PATH = "o[].t";
    private static final PayloadIndex PLAIN = PayloadIndex.of(IndexType.TEXT).scoring(true);

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    /** By id, the words of each object. */
    private final Map<Integer, List<List<String>>> points = new TreeMap<>();

    private PayloadIndex index = PLAIN;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scoresFollowTheFormulaWhateverIsIndexed(boolean isNested) throws IOException {
        run(isNested, 600, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void pruningChangesNeitherScoresNorTies(boolean isNested) throws IOException {
        run(isNested, 16_000, 4);
    }

    @Test
    void mostPostingsOfACommonTokenAreSkippedAndNoPayloadIsRead() throws IOException {
        try (IndexFixture fixture = load(8_000)) {
            long[] work = {0};
            try (StoreView view = fixture.store.newView().begin();
                    PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, cost -> work[0] += cost)) {
                TextSearch search = new TextSearch(searcher, QueryRequest.fullText(PATH, "w1 w50"));
                StageResult.Statistics statistics = search.localStatistics();
                search.applyIdf(statistics);
                work[0] = 0;
                search.topK(10, searcher.select(Filter.all()));

                assertThat(work[0] / IndexSegment.DOCUMENT_COST)
                        .isLessThan(statistics.frequencies().getFirst() / 3);
                assertThat(view.rowsRead()).isZero();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void textOfAnySizeIsIndexedWhole(boolean isNested) throws IOException {
        index = isNested ? PLAIN.nested("o") : PLAIN;
        try (IndexFixture fixture = load(20)) {
            List<String> distinct = IntStream.range(0, 140_000)
                    .mapToObj(i -> i % 1_000 == 0 ? "w2" : "u" + i)
                    .toList();
            put(fixture, 1, List.of(Collections.nCopies(ScoredField.MAX_COUNT + 5, "w1")));
            put(fixture, 2, List.of(List.of("w1", "x".repeat(5_000))));
            put(fixture, 3, List.of(Collections.nCopies(9_001, "w2")));
            put(fixture, 4, List.of(distinct, List.of("w1", "w2")));
            fixture.store.publish();
            fixture.task.indexBatch(10);

            compare(fixture, new Query.Text("w1 w2 u139999"), 20, 1, 1, false);
            compare(fixture, new Query.Text("w1 w2 u1"), 3, 2, 2, false);
            compare(fixture, new Query.Text("w1 w2 " + "x".repeat(5_000)), 20, 1, 1, false);
            long rowsRead = fixture.search(searcher -> {
                TextSearch search =
                        new TextSearch(searcher, QueryRequest.fullText(PATH, isNested ? "absent" : "w1 w2"));
                search.applyIdf(search.localStatistics());
                search.topK(10, searcher.select(Filter.all()));
                assertThat(searcher.select(Filter.field(PATH).text("absent")).rows())
                        .isEmpty();
                return searcher.view().store().rowsRead();
            });
            assertThat(rowsRead).isZero();

            put(fixture, 4, List.of(List.of("u7")));
            fixture.store.publish();
            compare(fixture, new Query.Text("w2 u7 u8"), 20, 1, 1, false);
            fixture.task.indexBatch(10);
            compare(fixture, new Query.Text("w2 u7 u8"), 20, 1, 1, false);
        }
    }

    @Test
    void sparseVectorWithoutIndicesIsNoDocument() throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA)) {
            fixture.store.put(IndexFixture.row(1, "{}").putSparse(IndexFixture.SPARSE, new int[0], new float[0]));
            fixture.store.put(
                    IndexFixture.row(2, "{}").putSparse(IndexFixture.SPARSE, new int[] {1}, new float[] {-1}));
            fixture.store.put(IndexFixture.row(3, "{}").putSparse(IndexFixture.SPARSE, new int[] {1}, new float[] {0}));
            fixture.store.put(IndexFixture.row(4, "{}"));
            fixture.store.publish();
            for (int indexed = 0; indexed <= 4; indexed++) {
                assertThat(fixture.search(searcher -> searcher.sparseStatistics(0, new int[] {1}, Filter.all()))
                                .points())
                        .isEqualTo(2);
                fixture.task.indexBatch(1);
            }
        }
    }

    private void run(boolean isNested, int count, int rounds) throws IOException {
        index = isNested ? PLAIN.nested("o") : PLAIN;
        try (IndexFixture fixture = load(count)) {
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < 8; i++) {
                    Query.Text query = new Query.Text(
                            String.join(" ", words(6)), pick(1.2f, 1.2f, 0f, 30f), pick(0.75f, 0.75f, 0f, 1f));
                    compare(
                            fixture,
                            query,
                            1 << random.nextInt(7),
                            pick(1, 1, 7, 400),
                            pick(1, 1, 7, 400),
                            random.nextInt(4) == 0);
                }
                fixture.task.indexBatch(count);
                for (int id : random.ints(count / 20, 0, count).toArray()) {
                    if (random.nextBoolean()) {
                        put(fixture, id, objects());
                    } else if (points.remove(id) != null) {
                        fixture.store.delete(0, id);
                    }
                }
                fixture.store.publish();
            }
        }
    }

    private IndexFixture load(int count) throws IOException {
        IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex(PATH, index));
        // With descending ids, later documents win ties.
        for (int id = count - 1; id >= 0; id--) {
            put(fixture, id, objects());
        }
        fixture.store.publish();
        fixture.task.indexBatch(count / 10);
        fixture.task.indexBatch(count);
        return fixture;
    }

    private void put(IndexFixture fixture, int id, List<List<String>> objects) {
        points.put(id, objects);
        Object array = objects.stream()
                .map(words -> Map.of("t", String.join(" ", words)))
                .toList();
        fixture.store.put(IndexFixture.row(id, Payloads.of(Map.of("o", array)).toString()));
    }

    /** The hits and the corpus are the multiples of a step each. A shard may be hidden. */
    private void compare(IndexFixture fixture, Query.Text text, int limit, int hitStep, int corpusStep, boolean hides) {
        HiddenShards hidden = hides ? new HiddenShards(1, 4, BitSet.valueOf(new long[] {1})) : HiddenShards.NONE;
        IntPredicate isVisible = id -> !hidden.contains(0, id);
        Map<Integer, Double> expected = scores(text, id -> isVisible.test(id) && id % corpusStep == 0);
        expected.keySet().removeIf(id -> !isVisible.test(id) || id % hitStep != 0);
        QueryRequest request = QueryRequest.of(text).using(PATH).idfCorpus(multiplesOf(corpusStep));
        List<List<ScoredRow>> results = new ArrayList<>();
        try (StoreView view = fixture.store.newView().begin()) {
            for (StoreIndex source : List.of(fixture.index, StoreIndex.NONE)) {
                try (PayloadSearcher searcher =
                        source.searcher(view, fixture.schema, FeatureVersion.LATEST, hidden, _ -> {})) {
                    TextSearch search = new TextSearch(searcher, request);
                    search.applyIdf(search.localStatistics());
                    results.add(search.topK(limit, searcher.select(multiplesOf(hitStep))));
                }
            }
            assertThat(results.getFirst())
                    .as("seed %d: %s", seed, text)
                    .isEqualTo(results.getLast())
                    .hasSize(Math.min(limit, expected.size()));
            List<Double> best =
                    expected.values().stream().sorted(Comparator.reverseOrder()).toList();
            for (int rank = 0; rank < results.getFirst().size(); rank++) {
                ScoredRow hit = results.getFirst().get(rank);
                assertThat((double) hit.score())
                        .as("seed %d: %s", seed, text)
                        .isCloseTo(best.get(rank), within(1e-4))
                        .isCloseTo(expected.get((int) view.idLow(hit.row())), within(1e-4));
            }
        }
    }

    private Filter multiplesOf(int step) {
        return step == 1
                ? Filter.all()
                : Filter.hasId(points.keySet().stream()
                        .mapToLong(id -> id)
                        .filter(id -> id % step == 0)
                        .toArray());
    }

    private Map<Integer, Double> scores(Query.Text text, IntPredicate inCorpus) {
        List<List<String>> corpus = points.keySet().stream()
                .filter(inCorpus::test)
                .flatMap(this::documents)
                .toList();
        double average = corpus.stream()
                .mapToInt(words -> ScoredField.round(words.size()))
                .average()
                .orElse(Double.NaN);
        Map<String, Double> weights = new TreeMap<>();
        for (String token : text.text().split(" ")) {
            long frequency =
                    corpus.stream().filter(words -> words.contains(token)).count();
            weights.put(token, Math.log(1 + (corpus.size() - frequency + 0.5) / (frequency + 0.5)));
        }
        Map<Integer, Double> scores = new TreeMap<>();
        points.keySet()
                .forEach(id -> documents(id).forEach(words -> {
                    double relativeLength = corpus.isEmpty() ? 1 : ScoredField.round(words.size()) / average;
                    weights.keySet().stream()
                            .filter(words::contains)
                            .map(token -> {
                                int count = Collections.frequency(words, token);
                                return weights.get(token)
                                        * count
                                        * (text.k() + 1)
                                        / (count + text.k() * (1 - text.b() + text.b() * relativeLength));
                            })
                            .reduce(Double::sum)
                            .ifPresent(score -> scores.merge(id, score, Math::max));
                }));
        return scores;
    }

    private Stream<List<String>> documents(int id) {
        List<List<String>> objects = points.get(id);
        return (index.nested() == null
                        ? Stream.of(objects.stream().flatMap(List::stream).toList())
                        : objects.stream())
                .filter(words -> !words.isEmpty());
    }

    private List<List<String>> objects() {
        return Stream.generate(() -> words(pick(4, 12, 60)))
                .limit(random.nextInt(4))
                .toList();
    }

    private List<String> words(int bound) {
        return Stream.generate(() -> "w" + (int) Math.pow(500, Math.pow(random.nextDouble(), 2)))
                .limit(random.nextInt(bound))
                .toList();
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }

    @Test
    void lengthsKeepThirteenLeadingBits() {
        assertThat(Stream.of(1, 8191, 8193, 16_387, (1 << 27) - 1).map(ScoredField::round))
                .containsExactly(1, 8191, 8192, 16_384, (1 << 27) - (1 << 14));
    }
}
