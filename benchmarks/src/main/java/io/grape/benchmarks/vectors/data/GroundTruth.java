package io.grape.benchmarks.vectors.data;

import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.Arrays;

/**
 * Computes the exact nearest neighbours of all queries with Grape's distance kernel, and verifies a sample against a
 * scalar float64 scan. The two rankings may differ only where distances are equal within a small tolerance.
 */
final class GroundTruth {
    private static final int BLOCK_ROWS = 1024;
    private static final int VERIFY_INTERVAL = 50;
    private static final double TOLERANCE = 1e-5;

    private final VectorSet set;
    private final FloatRows base;
    private final FloatRows queries;
    private final Corpus.Eligibility isEligible;
    private final int stride;

    private GroundTruth(VectorSet set, Corpus.Eligibility isEligible) throws IOException {
        this.set = set;
        this.isEligible = isEligible;
        this.base = FloatRows.map(set.baseFile(), set.dimension());
        this.queries = FloatRows.map(set.queryFile(), set.dimension());
        this.stride = Kernels.strideBytes(set.dimension());
    }

    /** Computes and writes the ground-truth file. */
    static void write(VectorSet set) throws IOException {
        Files.write(set.groundTruthFile(), compute(set, (_, _) -> true));
    }

    /** Returns the contents of a ground-truth file for a subset of the rows. */
    static byte[] compute(VectorSet set, Corpus.Eligibility isEligible) throws IOException {
        GroundTruth truth = new GroundTruth(set, isEligible);
        float[][] topDistances = new float[set.queries()][VectorSet.GROUND_TRUTH_K];
        int[][] nearest = new int[set.queries()][VectorSet.GROUND_TRUTH_K];
        truth.scan(topDistances, nearest);
        ByteBuffer bytes = ByteBuffer.allocate(set.queries() * VectorSet.GROUND_TRUTH_K * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int query = 0; query < set.queries(); query++) {
            if (query % VERIFY_INTERVAL == 0) {
                truth.verify(query, nearest[query]);
            }
            for (int row : nearest[query]) {
                bytes.putInt(row);
            }
        }
        return bytes.array();
    }

    private void scan(float[][] topDistances, int[][] nearest) {
        var _ = Kernels.startProbe();
        float[] scores = new float[BLOCK_ROWS];
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate((long) BLOCK_ROWS * stride, Kernels.ROW_ALIGNMENT_BYTES);
            MemorySegment query = arena.allocate((long) set.queries() * stride, Kernels.ROW_ALIGNMENT_BYTES);
            for (int i = 0; i < set.queries(); i++) {
                Arrays.fill(topDistances[i], Float.POSITIVE_INFINITY);
                queries.read(i, query, (long) i * stride);
            }
            for (int first = 0; first < set.rows(); first += BLOCK_ROWS) {
                int count = Math.min(BLOCK_ROWS, set.rows() - first);
                for (int i = 0; i < count; i++) {
                    base.read(first + i, block, (long) i * stride);
                }
                for (int i = 0; i < set.queries(); i++) {
                    score(query.asSlice((long) i * stride, stride), block, scores);
                    offerAll(i, scores, first, count, topDistances[i], nearest[i]);
                }
            }
        }
    }

    private void score(MemorySegment query, MemorySegment block, float[] scores) {
        if (set.metric() != Metric.EUCLIDEAN) {
            Kernels.dots(query.address(), block.address(), stride, BLOCK_ROWS, scores);
            for (int i = 0; i < BLOCK_ROWS; i++) {
                scores[i] = -scores[i];
            }
        } else {
            Kernels.squaredDistances(query.address(), block.address(), stride, BLOCK_ROWS, scores);
        }
    }

    private void offerAll(int query, float[] scores, int first, int count, float[] topDistances, int[] nearest) {
        int last = VectorSet.GROUND_TRUTH_K - 1;
        for (int i = 0; i < count; i++) {
            if (scores[i] < topDistances[last] && isEligible.test(query, first + i)) {
                int slot = last;
                while (slot > 0 && scores[i] < topDistances[slot - 1]) {
                    topDistances[slot] = topDistances[slot - 1];
                    nearest[slot] = nearest[slot - 1];
                    slot--;
                }
                topDistances[slot] = scores[i];
                nearest[slot] = first + i;
            }
        }
    }

    private void verify(int query, int[] nearest) {
        float[] queryVector = new float[set.dimension()];
        float[] row = new float[set.dimension()];
        queries.read(query, queryVector);
        double[] distances = new double[set.rows()];
        for (int i = 0; i < set.rows(); i++) {
            base.read(i, row);
            double sum = 0;
            for (int j = 0; j < queryVector.length; j++) {
                double difference = (double) queryVector[j] - row[j];
                sum += set.metric() == Metric.DOT ? -(double) queryVector[j] * row[j] : difference * difference;
            }
            distances[i] = isEligible.test(query, i) ? sum : Double.POSITIVE_INFINITY;
        }
        double[] sorted = distances.clone();
        Arrays.sort(sorted);
        for (int i = 0; i < VectorSet.GROUND_TRUTH_K; i++) {
            double actual = distances[nearest[i]];
            if (Math.abs(actual - sorted[i]) > TOLERANCE * Math.max(1, Math.abs(sorted[i]))) {
                throw new IllegalStateException("ground truth mismatch for query " + query + ": neighbour " + i
                        + " has distance " + actual + ", but the float64 scan found " + sorted[i]);
            }
        }
    }
}
