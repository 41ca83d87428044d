package io.grape.client;

import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A copy of one upsert or delete, which a {@link BatchIngestor} holds until it has an outcome. Belongs to one thread at a
 * time, except for the fields that the {@link WriteQueue} guards.
 */
final class PendingWrite {
    /** Writes of different kinds go into different batches, so that each can use its plain message. */
    enum Kind {
        /** An upsert of only the default dense vector, without a shard key, which fits a {@code PointBatch}. */
        PLAIN,
        UPSERT,
        DELETE
    }

    /** An estimate of the heap for this object, its future, its arrays' headers and its places in the queue. */
    private static final int OVERHEAD_BYTES = 256;
    /** More than an id and the lengths of one vector and a payload take in any message. */
    private static final int FRAMING_BYTES = 96;

    private static final int MAX_UNUSED_PAYLOAD_BYTES = 1024;
    private static final float[] NO_VECTOR = {};
    private static final byte[] NO_PAYLOAD = {};

    Kind kind = Kind.DELETE;
    long idHigh;
    long idLow;

    @Nullable
    ShardKey key;

    int shard;
    /** The default vector of a write that was added as {@link Kind#PLAIN}. */
    float[] vector = NO_VECTOR;

    private Map<String, Vector> vectors = Map.of();
    byte[] payload = NO_PAYLOAD;
    int payloadLength;
    /** An upper bound on the bytes that the write adds to a message. */
    long messageBytes;
    /** Null if the outcome goes to the listener, in which case this object is reused. */
    @Nullable
    CompletableFuture<WriteResult> future;
    /** Set once the write has failed. It keeps its place in a batch, but is not sent. */
    @Nullable
    GrapeException error;
    /** The largest batch that may contain the write, which is lowered after a rejection. */
    int maxBatchPoints;

    // Guarded by the queue.
    long number;
    long addedNs;
    /** The next write with the same {@link #orderKey}. */
    @Nullable
    PendingWrite successor;

    /** Returns a delete, which {@link #copy} turns into an upsert. */
    static PendingWrite delete(@Nullable ShardKey key, PointId id, CompletableFuture<WriteResult> future) {
        PendingWrite write = new PendingWrite();
        write.idHigh = id.high();
        write.idLow = id.low();
        write.key = key;
        write.messageBytes = FRAMING_BYTES + (key == null ? 0L : key.toBytes().length);
        write.future = future;
        return write;
    }

    /** Copies a plain point, reusing the arrays of the previous one. */
    void copyPlain(float[] values, byte @Nullable [] json) {
        kind = Kind.PLAIN;
        if (vector.length != values.length) {
            vector = new float[values.length];
        }
        System.arraycopy(values, 0, vector, 0, values.length);
        payloadLength = json == null ? 0 : json.length;
        if (payload.length < payloadLength || payload.length > 2L * payloadLength + MAX_UNUSED_PAYLOAD_BYTES) {
            payload = new byte[payloadLength + payloadLength / 4];
        }
        System.arraycopy(json == null ? NO_PAYLOAD : json, 0, payload, 0, payloadLength);
        messageBytes = FRAMING_BYTES + (long) values.length * Float.BYTES + payloadLength;
    }

    /** Copies a point, or sets {@link #error} if it has no encoding. {@code dimension} is that of a plain point. */
    void copy(Point point, int dimension) {
        kind = Kind.UPSERT;
        try {
            byte[] json = Updates.storedForm("point " + point.id(), point.payload());
            if (key == null
                    && point.vectors().size() == 1
                    && point.vectors().get(Vector.DEFAULT_NAME) instanceof Vector.Dense dense
                    && dense.values().length == dimension
                    && dimension > 0) {
                copyPlain(dense.values(), json);
            } else {
                messageBytes = UpdateBatches.maxSize(underKey(Update.upsert(point)));
                payload = json;
                payloadLength = json.length;
                vectors = new HashMap<>(point.vectors());
                vectors.replaceAll((name, values) -> copyOf(values));
            }
        } catch (GrapeException invalid) {
            error = invalid;
        }
    }

    private static Vector copyOf(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> Vector.dense(dense.values().clone());
            case Vector.Sparse sparse -> Vector.sparse(sparse.indices(), sparse.values()); // Sorts a copy.
            case Vector.Multi multi ->
                Vector.multi(Arrays.stream(multi.rows()).map(float[]::clone).toArray(float[][]::new));
            default -> vector; // Texts are immutable.
        };
    }

    long heapBytes() {
        return OVERHEAD_BYTES + messageBytes + payload.length - payloadLength;
    }

    /** Returns a hash of the id and the key. Writes that share it are ordered, and are always in one shard. */
    long orderKey() {
        long rest = 31 * idHigh + (key == null ? 0 : key.hashCode());
        long hash = idLow + rest * 0x9E3779B97F4A7C15L;
        return (hash ^ (hash >>> Integer.SIZE)) << Short.SIZE | shard;
    }

    /** Returns one operation for writes that have the same key, and are all upserts or all deletes. */
    static Update toUpdate(List<PendingWrite> writes) {
        PendingWrite first = writes.getFirst();
        return first.underKey(
                first.kind == Kind.DELETE
                        ? Update.delete(Selector.ids(
                                writes.stream().map(PendingWrite::id).toList()))
                        : Update.upsert(
                                writes.stream().map(PendingWrite::toPoint).toList()));
    }

    private Update underKey(Update operation) {
        return key == null ? operation : operation.shardKey(key);
    }

    PointId id() {
        return new PointId(idHigh, idLow);
    }

    private Point toPoint() {
        byte[] json = Arrays.copyOf(payload, payloadLength);
        if (future == null && json.length > 0) {
            Payloads.checkText(json); // The caller gave bytes, which nothing has checked yet.
        }
        Map<String, Vector> all = vector.length == 0 ? vectors : Map.of(Vector.DEFAULT_NAME, Vector.dense(vector));
        return new Point(id(), all, Payloads.parse(json));
    }
}
