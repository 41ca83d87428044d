package io.grape.spark;

import io.grape.common.BoundedBatch;
import io.grape.mapping.MappingException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.qdrant.client.grpc.Points.PointStruct;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of one task in batches. Only one batch is in flight, which keeps the rows in order and makes the task
 * wait when the cluster is slow. Not thread-safe.
 */
final class PartitionWriter implements DataWriter<InternalRow> {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionWriter.class);
    private static final int MAX_BATCH_BYTES = 2 << 20;
    private static final int SAMPLE_ROWS = 100;

    /** The outcome of a task, in rows. */
    record Counts(long written, long rejected) implements WriterCommitMessage {}

    /** A point with what identifies its row to the user. */
    private record Pending(
            PointStruct point,
            @Nullable Object shardKey,
            long rowNumber,
            @Nullable Object rowId) {}

    private final WriteOptions options;
    private final int partition;
    private final TableMapping mapping;
    private final Connection connection;
    private final Destination destination;
    private final BoundedBatch<Pending> batch;
    private final Set<Object> existingKeys = new HashSet<>();
    private @Nullable List<Map<String, @Nullable Object>> sample;
    private boolean collectionExists;
    private long rows;
    private long rejected;

    PartitionWriter(
            StructType schema, WriteOptions options, int partition, boolean collectionExists, boolean checksSample) {
        this.options = options;
        this.partition = partition;
        this.collectionExists = collectionExists;
        batch = new BoundedBatch<>(options.batchPoints, MAX_BATCH_BYTES);
        mapping = new TableMapping(schema, options.columns());
        connection = new Connection(options, partition);
        destination = new Destination(connection, options, mapping.columns().vectorFields());
        sample = checksSample ? new ArrayList<>() : null;
    }

    @Override
    public void write(InternalRow input) {
        Map<String, @Nullable Object> row = mapping.read(input);
        Object rowId = row.get(mapping.columns().idColumn());
        rows++;
        Pending pending;
        try {
            PointStruct point = PointEncoder.encode(mapping.columns(), row);
            Object key = mapping.columns().shardKey(row);
            pending = new Pending(point, key == null ? options.shardKey() : key, rows, rowId);
        } catch (MappingException invalid) {
            reject(rows, rowId, invalid.getMessage());
            return;
        }
        if (sample != null && sample.size() < SAMPLE_ROWS) {
            sample.add(row);
        }
        int bytes = pending.point().getSerializedSize();
        if (!batch.fits(bytes)) {
            flush();
        }
        batch.add(pending, bytes);
        if (batch.isFull()) {
            flush();
        }
    }

    private void flush() {
        if (sample != null) {
            mapping.checkAgainst(sample);
            sample = null;
        }
        if (!collectionExists) {
            destination.createFor(points(batch.items()));
            collectionExists = true;
        }
        send(batch.items());
        batch.clear();
    }

    /** One invalid point fails a whole request, so the request is halved until that point is alone. */
    private void send(List<Pending> part) {
        try {
            if (options.hasShardKeys()) {
                upsertUnderKeys(part);
            } else {
                destination.upsert(points(part));
            }
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.INVALID_ARGUMENT) {
                throw failure;
            }
            if (part.size() == 1) {
                reject(
                        part.get(0).rowNumber(),
                        part.get(0).rowId(),
                        failure.getStatus().getDescription());
            } else {
                send(part.subList(0, part.size() / 2));
                send(part.subList(part.size() / 2, part.size()));
            }
        }
    }

    private void upsertUnderKeys(List<Pending> part) {
        Map<Object, List<PointStruct>> byKey = new LinkedHashMap<>();
        for (Pending pending : part) {
            Object key = Objects.requireNonNull(pending.shardKey());
            if (!existingKeys.contains(key)) {
                destination.createShardKey(key);
                existingKeys.add(key);
            }
            byKey.computeIfAbsent(key, absent -> new ArrayList<>()).add(pending.point());
        }
        destination.upsert(byKey);
    }

    private static List<PointStruct> points(List<Pending> part) {
        return part.stream().map(Pending::point).toList();
    }

    private void reject(long rowNumber, @Nullable Object rowId, @Nullable String reason) {
        String detail = "row " + rowNumber + " of partition " + partition
                + (rowId == null ? "" : " with id '" + rowId + "'") + ": " + reason;
        options.checkRejected(++rejected, detail);
        LOG.warn("Rejected {}", detail);
    }

    @Override
    public WriterCommitMessage commit() {
        if (!batch.items().isEmpty()) {
            flush();
        }
        return new Counts(rows - rejected, rejected);
    }

    @Override
    public void abort() {
        batch.clear();
    }

    @Override
    public void close() {
        connection.close();
    }
}
