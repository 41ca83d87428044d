package io.grape.cli.demo;

import io.grape.client.CollectionInfo;
import io.grape.client.NodeClient;
import io.grape.client.StoredPoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Verifies acknowledged writes by reading them from one node's local replicas and comparing vectors and payloads.
 *
 * <p>Point {@code i} must contain word {@code i % count}, as written by {@link Ingest} and {@link WriteStream}. Not
 * thread-safe.
 */
public final class ReadBack {
    private static final int IDS_AT_ONCE = 200;

    private final WordVectors words;

    /**
     * Verification result for one node.
     *
     * @param checked number of ids read
     * @param absent ids that were not found
     * @param wrong ids whose vector or payload differs from what was written
     */
    public record Result(int checked, List<Long> absent, List<Long> wrong) {
        /** Returns whether every point was found with the expected content. */
        public boolean isComplete() {
            return absent.isEmpty() && wrong.isEmpty();
        }
    }

    /** @param words vectors that were written */
    public ReadBack(WordVectors words) {
        this.words = words;
    }

    /** Reads every id of {@code acknowledged} from {@code node}. */
    public Result check(NodeClient node, CollectionInfo collection, BitSet acknowledged) {
        List<Long> absent = new ArrayList<>();
        List<Long> wrong = new ArrayList<>();
        long[] ids = acknowledged.stream().asLongStream().toArray();
        for (int from = 0; from < ids.length; from += IDS_AT_ONCE) {
            long[] asked = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + IDS_AT_ONCE));
            List<StoredPoint> points = node.get(collection, asked, true).points();
            for (int i = 0; i < asked.length; i++) {
                StoredPoint point = points.get(i);
                if (!point.isPresent()) {
                    absent.add(asked[i]);
                } else if (!isAsWritten(asked[i], point)) {
                    wrong.add(asked[i]);
                }
            }
        }
        return new Result(ids.length, absent, wrong);
    }

    private boolean isAsWritten(long id, StoredPoint point) {
        int word = (int) (id % words.count());
        return point.id() == id
                && Arrays.equals(point.vector(), words.vector(word))
                && Arrays.equals(point.payload(), words.payload(word));
    }
}
