package io.grape.benchmarks.vectors.data;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** An open dataset: base vectors, queries and ground-truth neighbours. Thread-safe. */
public final class Corpus {
    private final VectorSet set;
    private final FloatRows rows;
    private final float[][] queries;
    private final IntBuffer groundTruth;

    /** The filters of some queries. */
    @FunctionalInterface
    public interface Eligibility {
        /** Returns whether a query may return a row. */
        boolean test(int query, int row);
    }

    private Corpus(VectorSet set, FloatRows rows, float[][] queries, byte[] groundTruth) {
        this.set = set;
        this.rows = rows;
        this.queries = queries;
        this.groundTruth =
                ByteBuffer.wrap(groundTruth).order(ByteOrder.LITTLE_ENDIAN).asIntBuffer();
    }

    /**
     * Opens a prepared dataset.
     *
     * @throws IOException if its files cannot be read
     */
    public static Corpus open(VectorSet set) throws IOException {
        FloatRows queryRows = FloatRows.map(set.queryFile(), set.dimension());
        float[][] queries = new float[set.queries()][set.dimension()];
        for (int i = 0; i < queries.length; i++) {
            queryRows.read(i, queries[i]);
        }
        byte[] groundTruth = Files.readAllBytes(set.groundTruthFile());
        return new Corpus(set, FloatRows.map(set.baseFile(), set.dimension()), queries, groundTruth);
    }

    /**
     * Returns a view for filtered searches, whose true neighbours are found among at least ten eligible rows.
     *
     * @throws IOException if the dataset's files cannot be read
     */
    public Corpus filteredBy(IntPredicate isEligible) throws IOException {
        return filteredBy(queries.length, (_, row) -> isEligible.test(row));
    }

    /** Like {@link #filteredBy(IntPredicate)}, for the first queries, each of which has a filter of its own. */
    public Corpus filteredBy(int count, Eligibility isEligible) throws IOException {
        VectorSet fewer = new VectorSet(set.name(), set.dimension(), set.metric(), set.rows(), count, set.directory());
        return new Corpus(fewer, rows, Arrays.copyOf(queries, count), GroundTruth.compute(fewer, isEligible));
    }

    /** Returns the dataset descriptor. */
    public VectorSet set() {
        return set;
    }

    /** Returns the number of rows. */
    public int rowCount() {
        return set.rows();
    }

    /** Returns a copy of the row with the given number, wrapping around after the last. */
    public float[] row(long number) {
        float[] vector = new float[set.dimension()];
        rows.read((int) (number % set.rows()), vector);
        return vector;
    }

    /** Copies a row. */
    public void read(int row, float[] target) {
        rows.read(row, target);
    }

    /** Returns the query with the given sequence number, wrapping around after the last. */
    public float[] query(long number) {
        return queries[(int) (number % queries.length)];
    }

    /** Returns the number of queries. */
    public int queryCount() {
        return queries.length;
    }

    /**
     * Returns how many of the first {@code count} results are among the query's {@code count} true nearest
     * neighbours.
     */
    public int countHits(int query, int[] resultIds, int count) {
        int hits = 0;
        for (int i = 0; i < count; i++) {
            for (int j = 0; j < count; j++) {
                hits += groundTruth.get(query * VectorSet.GROUND_TRUTH_K + j) == resultIds[i] ? 1 : 0;
            }
        }
        return hits;
    }

    /** Returns the mean recall@10 of a search, which maps a query to row numbers and is called from several threads. */
    public double recall(Function<float[], int[]> search) {
        int hits = IntStream.range(0, queries.length)
                .parallel()
                .map(query -> {
                    int[] found = search.apply(queries[query]);
                    return countHits(query, found, found.length);
                })
                .sum();
        return (double) hits / (VectorSet.GROUND_TRUTH_K * queries.length);
    }
}
