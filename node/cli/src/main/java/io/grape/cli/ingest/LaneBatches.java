package io.grape.cli.ingest;

import io.grape.cli.ingest.format.InputRow;
import io.grape.client.CollectionInfo;
import io.grape.client.PointBatch;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the current batch, partitioned into lanes. Batch boundaries depend only on the plan, the lanes and the
 * starting row, so rows that are already committed still count towards the limits. Not thread-safe.
 */
final class LaneBatches {
    private final CollectionInfo collection;
    private final IngestPlan plan;
    private final IngestLanes lanes;
    private final PointBatch[] points;
    private final BitSet[] rows;
    private final int[] counts;
    private final long[] payloadBytes;
    private int size;

    LaneBatches(CollectionInfo collection, IngestPlan plan, IngestLanes lanes) {
        this.collection = collection;
        this.plan = plan;
        this.lanes = lanes;
        this.points = new PointBatch[lanes.count()];
        this.rows = new BitSet[lanes.count()];
        this.counts = new int[lanes.count()];
        this.payloadBytes = new long[lanes.count()];
        for (int lane = 0; lane < points.length; lane++) {
            points[lane] = new PointBatch(collection.dimension());
            rows[lane] = new BitSet();
        }
    }

    /** Returns the lane of a point. */
    int laneOf(long idHigh, long idLow) {
        return lanes.laneOf(collection.id(), idHigh, idLow);
    }

    /** Returns whether a lane has capacity for another point with the given payload size. */
    boolean fits(int lane, int payloadLength) {
        long bytes =
                PointBatch.encodedLength(counts[lane] + 1, collection.dimension(), payloadBytes[lane] + payloadLength);
        return counts[lane] == 0 || (counts[lane] < plan.maxBatchPoints() && bytes <= plan.maxBatchBytes());
    }

    /**
     * Adds a point.
     *
     * @param row row number relative to the start of the batch
     * @param alreadyCommitted if true, the point counts towards the limits but is not sent
     */
    void add(int lane, int row, boolean alreadyCommitted, InputRow point) {
        byte[] payload = point.payload();
        counts[lane]++;
        payloadBytes[lane] += payload == null ? 0 : payload.length;
        size++;
        if (!alreadyCommitted) {
            points[lane].add(point.idHigh(), point.idLow(), point.vector(), payload);
            rows[lane].set(row);
        }
    }

    /** Returns whether a lane has reached the maximum number of points. */
    boolean isFull(int lane) {
        return counts[lane] == plan.maxBatchPoints();
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of points, including those already committed. */
    int size() {
        return size;
    }

    /** Returns the points to send for a lane. */
    PointBatch points(int lane) {
        return points[lane];
    }

    /** Returns the number of points to send across all lanes. */
    int pendingPoints() {
        int sum = 0;
        for (PointBatch batch : points) {
            sum += batch.size();
        }
        return sum;
    }

    /** Returns a copy of each lane's set of rows to send, with null for empty lanes. */
    @Nullable
    BitSet[] rows() {
        @Nullable BitSet[] copies = new BitSet[rows.length];
        for (int lane = 0; lane < rows.length; lane++) {
            copies[lane] = rows[lane].isEmpty() ? null : (BitSet) rows[lane].clone();
        }
        return copies;
    }

    void clear() {
        size = 0;
        for (int lane = 0; lane < points.length; lane++) {
            points[lane].clear();
            rows[lane].clear();
            counts[lane] = 0;
            payloadBytes[lane] = 0;
        }
    }
}
