package io.grape.ingest;

import io.grape.client.SequencedWrites;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.MessageLimits;
import io.grape.common.BoundedBatch;
import io.grape.ingest.format.InputRow;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Update;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the current batch, partitioned into lanes. Batch boundaries depend only on the plan, the lanes and the
 * starting row, so rows that are already committed still count towards the limits.
 *
 * <p>A {@link io.grape.client.BatchIngestor} fills its batches in the same way, but cannot send these. Its boundaries depend
 * on timing, and a resumed import must repeat each write exactly for the cluster to deduplicate it. Not thread-safe.
 */
final class LaneBatches {
    private final CollectionInfo collection;
    private final IngestLanes lanes;
    private final List<BoundedBatch<InputRow>> pending = new ArrayList<>();
    private final ArrayDeque<InputRow> spareRows = new ArrayDeque<>();
    private final int dimension;
    private final PointBatch plainPoints;
    private final BitSet[] rows;
    private int size;

    LaneBatches(CollectionInfo collection, RowPlan plan, IngestLanes lanes) {
        this.collection = collection;
        this.lanes = lanes;
        this.dimension = collection.schema().denseDefault() == null ? 0 : collection.dimension();
        this.plainPoints = new PointBatch(Math.max(1, dimension));
        this.rows = new BitSet[lanes.count()];
        long maxBytes = MessageLimits.PART_BYTES - PointBatch.encodedLength(0, dimension, 0);
        for (int lane = 0; lane < rows.length; lane++) {
            pending.add(new BoundedBatch<>(plan.maxBatchPoints(), maxBytes));
            rows[lane] = new BitSet();
        }
    }

    /** Returns a holder for the next row, reusing those of earlier batches. */
    InputRow spareRow() {
        return spareRows.isEmpty() ? new InputRow() : spareRows.pop();
    }

    /** Returns the lane of a point. */
    int laneOf(InputRow row) {
        ShardKey key = row.shardKey();
        if (key == null) {
            return lanes.laneOf(collection.id(), row.idHigh(), row.idLow());
        }
        PointId keyRecord = new StoredIds(key).keyRecord();
        return lanes.laneOf(collection.id(), keyRecord.high(), keyRecord.low());
    }

    /** Returns whether a row can be sent in a {@link PointBatch}, which the server applies fastest. */
    boolean isPlain(InputRow row) {
        return dimension > 0 && row.isPlain() && row.shardKey() == null;
    }

    /** Returns the bytes that a valid row adds to a write. */
    long encodedLength(InputRow row) {
        ShardKey key = row.shardKey();
        if (key != null) {
            // At worst, every row of a write has another key.
            return UpdateBatches.maxSize(Update.KeyChange.CREATE_IF_ABSENT.shardKey(key))
                    + UpdateBatches.maxSize(Update.upsert(row.point()).shardKey(key));
        }
        byte[] payload = row.payload();
        return isPlain(row)
                ? PointBatch.encodedLength(1, dimension, payload == null ? 0 : payload.length)
                        - PointBatch.encodedLength(0, dimension, 0)
                : UpdateBatches.maxSize(Update.upsert(row.point()));
    }

    /** Returns whether a lane has capacity for another point of the given encoded length. */
    boolean fits(int lane, long length) {
        return pending.get(lane).fits(length);
    }

    /**
     * Adds a point, which is retained until {@link #clear}.
     *
     * @param row row number relative to the start of the batch
     * @param alreadyCommitted if true, the point counts towards the limits but is not sent
     */
    void add(int lane, int row, boolean alreadyCommitted, InputRow point, long length) {
        size++;
        if (alreadyCommitted) {
            pending.get(lane).skip(length);
        } else {
            pending.get(lane).add(point, length);
            rows[lane].set(row);
        }
    }

    /** Returns whether a lane has reached the maximum number of points. */
    boolean isFull(int lane) {
        return pending.get(lane).isFull();
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of points, including those already committed. */
    int size() {
        return size;
    }

    /** Returns the number of points to send for a lane. */
    int pendingPointsIn(int lane) {
        return pending.get(lane).items().size();
    }

    /** Sends the points of a lane as one write. */
    CompletableFuture<WriteResult> send(int lane, SequencedWrites writes, long sequence) {
        List<InputRow> points = pending.get(lane).items();
        if (collection.schema().sharding() == Sharding.BY_KEY) {
            Map<ShardKey, List<Point>> byKey = new LinkedHashMap<>();
            for (InputRow row : points) {
                byKey.computeIfAbsent(Objects.requireNonNull(row.shardKey()), _ -> new ArrayList<>())
                        .add(row.point());
            }
            return writes.upsertAsync(collection, byKey, sequence);
        }
        if (!points.stream().allMatch(this::isPlain)) {
            return writes.upsertAsync(
                    collection, points.stream().map(InputRow::point).toList(), sequence);
        }
        plainPoints.clear();
        points.forEach(point -> plainPoints.add(point.idHigh(), point.idLow(), point.vector(), point.payload()));
        return writes.upsertAsync(collection, plainPoints, sequence);
    }

    /** Returns the number of points to send across all lanes. */
    int pendingPoints() {
        return pending.stream().mapToInt(lane -> lane.items().size()).sum();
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
        for (int lane = 0; lane < rows.length; lane++) {
            pending.get(lane).items().forEach(InputRow::clear);
            spareRows.addAll(pending.get(lane).items());
            pending.get(lane).clear();
            rows[lane].clear();
        }
    }
}
