package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.model.filter.Filter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermInSetQuery;
import org.apache.lucene.util.BytesRef;

/** Adds generated payloads to a data set, and defines filters on them with their exact answers. Not thread-safe. */
final class FilteredWorkload {

    static final int K = VectorSet.GROUND_TRUTH_K;

    /** Field with a random permutation of the row numbers, which is independent of the vectors. */
    static final String RANK = "rank";

    /** Field with the nearest of the first {@link #TOPICS} rows. */
    static final String TOPIC = "topic";

    private static final int TOPICS = 100;
    private static final float TIE_TOLERANCE = 1e-6f;

    private final Corpus corpus;
    private final VectorSimilarityFunction similarity;
    private final float[] vector;
    private final int[] ranks;
    private final int[] topics;

    /**
     * A query with the same filter in three forms.
     *
     * @param matches number of rows that pass the filter
     * @param minScore lowest similarity of a correct hit
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    record Search(float[] query, Filter grape, Query lucene, IntPredicate accepts, int matches, double minScore) {}

    FilteredWorkload(Corpus corpus) {
        this.corpus = corpus;
        this.similarity =
                corpus.set().isAngular() ? VectorSimilarityFunction.DOT_PRODUCT : VectorSimilarityFunction.EUCLIDEAN;
        this.vector = new float[corpus.set().dimension()];
        List<Integer> order = new ArrayList<>(rows().boxed().toList());
        Collections.shuffle(order, new SplittableRandom(1));
        this.ranks = order.stream().mapToInt(Integer::intValue).toArray();
        this.topics = rows().map(row -> topicDistances(vector(row))
                        .min(Comparator.comparingDouble(Map.Entry::getValue))
                        .orElseThrow()
                        .getKey())
                .toArray();
    }

    VectorSet set() {
        return corpus.set();
    }

    VectorSimilarityFunction similarity() {
        return similarity;
    }

    float[] vector(int row) {
        corpus.read(row, vector);
        return vector.clone();
    }

    int rank(int row) {
        return ranks[row];
    }

    String topic(int row) {
        return Integer.toString(topics[row]);
    }

    /** Returns a search among a random share of the rows. */
    Search random(int query, double percent) {
        int count = (int) Math.max(1, Math.round(ranks.length * percent / 100));
        return search(
                query,
                Filter.field(RANK).lt(count),
                IntPoint.newRangeQuery(RANK, 0, count - 1),
                row -> ranks[row] < count);
    }

    /** Returns a search that excludes the topics nearest to the query. */
    Search distant(int query, int excludedTopics) {
        BitSet allowed = new BitSet();
        topicDistances(corpus.query(query))
                .sorted(Map.Entry.comparingByValue())
                .skip(excludedTopics)
                .forEach(topic -> allowed.set(topic.getKey()));
        List<String> names = allowed.stream().mapToObj(Integer::toString).toList();
        return search(
                query,
                Filter.field(TOPIC).in(names),
                new TermInSetQuery(TOPIC, names.stream().map(BytesRef::new).toList()),
                row -> allowed.get(topics[row]));
    }

    /** Returns the share of the exact answer that was found. A row that ties with the last correct one is correct. */
    double recall(Search search, int[] hits) {
        long correct = IntStream.of(hits)
                .distinct()
                .filter(search.accepts())
                .filter(row -> score(search.query(), row) >= search.minScore())
                .count();
        return (double) correct / Math.min(K, search.matches());
    }

    private Search search(int number, Filter grape, Query lucene, IntPredicate accepts) {
        float[] query = corpus.query(number);
        double[] scores = rows().filter(accepts)
                .mapToDouble(row -> score(query, row))
                .sorted()
                .toArray();
        return new Search(
                query,
                grape,
                lucene,
                accepts,
                scores.length,
                scores[Math.max(0, scores.length - K)] * (1 - TIE_TOLERANCE));
    }

    private Stream<Map.Entry<Integer, Float>> topicDistances(float[] from) {
        return IntStream.range(0, TOPICS).mapToObj(topic -> Map.entry(topic, -score(from, topic)));
    }

    private float score(float[] query, int row) {
        corpus.read(row, vector);
        return similarity.compare(query, vector);
    }

    private IntStream rows() {
        return IntStream.range(0, corpus.rowCount());
    }
}
