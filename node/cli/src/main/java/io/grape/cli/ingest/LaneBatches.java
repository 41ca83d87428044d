package io.grape.cli.ingest;

import io.grape.cli.ingest.format.InputRow;
import io.grape.client.CollectionInfo;
import io.grape.client.PointBatch;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The batch that is being filled, divided into lanes. How rows are cut into batches depends on the plan, on the lanes and on the row with
 * which a batch begins, and on nothing else: a row that is done already takes its place too. One thread.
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
    int laneOf(long idMost, long idLeast) {
        return lanes.laneOf(collection.id(), idMost, idLeast);
    }

    /** Returns whether a lane has room for a point with a payload of so many bytes. */
    boolean fits(int lane, int payloadLength) {
        return counts[lane] < plan.batchPoints()
                && fits(counts[lane] + 1, collection.dimension(), payloadBytes[lane] + payloadLength, plan);
    }

    static boolean fits(int points, int dimension, long payloadBytes, IngestPlan plan) {
        return PointBatch.encodedLength(points, dimension, payloadBytes) <= plan.batchBytes();
    }

    /**
     * Adds a point.
     *
     * @param row    from the batch's first one
     * @param isDone it takes its place only
     */
    void add(int lane, int row, boolean isDone, InputRow point) {
        byte[] payload = point.payload();
        counts[lane]++;
        payloadBytes[lane] += payload == null ? 0 : payload.length;
        size++;
        if (!isDone) {
            points[lane].add(point.idMost(), point.idLeast(), point.vector(), payload);
            rows[lane].set(row);
        }
    }

    /** Returns whether a lane has as many points as a batch may have. */
    boolean isFull(int lane) {
        return counts[lane] == plan.batchPoints();
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the points, those that are done too. */
    int size() {
        return size;
    }

    /** Returns the points of a lane that are to be written. */
    PointBatch points(int lane) {
        return points[lane];
    }

    /** Returns the points of all lanes that are to be written. */
    int unwritten() {
        int sum = 0;
        for (PointBatch each : points) {
            sum += each.size();
        }
        return sum;
    }

    /** Returns for each lane a copy of the rows that are to be written, or null if there are none. */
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
