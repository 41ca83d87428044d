package io.grape.cli.demo;

import io.grape.client.CollectionInfo;
import io.grape.client.NodeClient;
import io.grape.client.StoredPoint;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Verifies acknowledged writes by reading them from one node's local replicas and comparing vectors and payloads.
 *
 * <p>Point {@code i} must contain word {@code i % count}, as written by {@link WordLoader} and {@link WriteStream}. Not
 * thread-safe.
 */
public final class WriteVerifier {
    private static final int BATCH_SIZE = 200;

    private final WordVectors words;
    private final IntFunction<byte[]> payloads;

    /**
     * Verification result for one node.
     *
     * @param checked number of ids read
     * @param missing ids that were not found
     * @param mismatched ids whose vector or payload differs from what was written
     */
    public record Result(int checked, List<Long> missing, List<Long> mismatched) {
        /** Returns whether every point was found with the expected content. */
        public boolean isComplete() {
            return missing.isEmpty() && mismatched.isEmpty();
        }
    }

    /** @param words vectors that were written */
    public WriteVerifier(WordVectors words) {
        this(words, words::payload);
    }

    /** Creates a verifier that expects the given payload for each word number. */
    public WriteVerifier(WordVectors words, IntFunction<byte[]> payloads) {
        this.words = words;
        this.payloads = payloads;
    }

    /** Reads every id of {@code acknowledged} from {@code node}. */
    public Result check(NodeClient node, CollectionInfo collection, BitSet acknowledged) {
        List<Long> missing = new ArrayList<>();
        List<Long> mismatched = new ArrayList<>();
        long[] ids = acknowledged.stream().asLongStream().toArray();
        for (int from = 0; from < ids.length; from += BATCH_SIZE) {
            long[] batch = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + BATCH_SIZE));
            List<StoredPoint> points = node.get(collection, batch, true).points();
            for (int i = 0; i < batch.length; i++) {
                StoredPoint point = points.get(i);
                if (!point.isPresent()) {
                    missing.add(batch[i]);
                } else if (!matchesExpected(batch[i], point)) {
                    mismatched.add(batch[i]);
                }
            }
        }
        return new Result(ids.length, missing, mismatched);
    }

    private boolean matchesExpected(long id, StoredPoint point) {
        int word = (int) (id % words.count());
        return point.id() == id
                && Arrays.equals(point.vector(), normalized(words.vector(word)))
                && Arrays.equals(point.payload(), payloads.apply(word));
    }

    /** Returns a vector as a cosine collection stores it. */
    private static float[] normalized(float[] vector) {
        Column column = Column.dense(0, vector.length, Metric.COSINE);
        return new Row().putDense(column, vector).dense(column);
    }
}
