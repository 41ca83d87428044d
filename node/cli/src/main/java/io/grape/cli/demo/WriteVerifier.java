package io.grape.cli.demo;

import io.grape.client.CollectionClient;
import io.grape.model.Payloads;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Verifies acknowledged writes by reading them from one node's local replicas and comparing vectors and payloads.
 *
 * <p>Point {@code i} must contain word {@code i % count}, as written by {@link WordLoader} and {@link WriteStream}. Not
 * thread-safe.
 *
 * @param payloads returns the expected payload for each word number
 */
public record WriteVerifier(WordVectors words, IntFunction<byte[]> payloads) {
    private static final int BATCH_SIZE = 200;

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

    /** Reads every id of {@code acknowledged} from {@code node}. */
    public Result check(CollectionClient node, BitSet acknowledged) {
        List<Long> missing = new ArrayList<>();
        List<Long> mismatched = new ArrayList<>();
        long[] ids = acknowledged.stream().asLongStream().toArray();
        for (int from = 0; from < ids.length; from += BATCH_SIZE) {
            long[] batch = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + BATCH_SIZE));
            Map<Long, Hit> points = new HashMap<>();
            node.retrieve(RetrieveRequest.of(batch).withVectors(VectorSelector.ALL))
                    .forEach(point -> points.put(point.id().number(), point));
            for (long id : batch) {
                Hit point = points.get(id);
                if (point == null) {
                    missing.add(id);
                } else if (!matchesExpected(id, point)) {
                    mismatched.add(id);
                }
            }
        }
        return new Result(ids.length, missing, mismatched);
    }

    private boolean matchesExpected(long id, Hit point) {
        int word = (int) (id % words.count());
        return Arrays.equals(point.vector(), normalized(words.vector(word)))
                && Payloads.parse(payloads.apply(word)).equals(point.payload());
    }

    /** Returns a vector as a cosine collection stores it. */
    private static float[] normalized(float[] vector) {
        Column column = Column.dense(0, vector.length, Metric.COSINE);
        return new Row().putDense(column, vector).dense(column);
    }
}
