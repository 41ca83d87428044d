package io.grape.simulation.workload;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes client requests, leaving the session fields for the client core to fill in. Each method returns the encoded
 * length in bytes.
 */
final class RequestWriter {
    private static final int DIMENSION = 2;

    /** The schema of the collection that the plain requests use. */
    static final CollectionSchema SCHEMA = CollectionSchema.of(DIMENSION, Metric.EUCLIDEAN);

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[4096]);

    static int alter(MutableDirectBuffer buffer, int collectionId, SchemaChange change) {
        return new AlterCollectionEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .collectionId(collectionId)
                .changes(CatalogCodec.encodeChanges(List.of(change)))
                .limit();
    }

    static int create(MutableDirectBuffer buffer, String name, CollectionSchema schema) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        CreateCollectionEncoder create =
                new CreateCollectionEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        create.mustBeNew(BooleanType.FALSE).putName(bytes, 0, bytes.length).schema(CatalogCodec.encodeSchema(schema));
        return create.limit();
    }

    /**
     * Encodes an upsert in which every point has the payload {@code {"v":value}}.
     *
     * @param expectedVersion version precondition for every point
     */
    int upsert(MutableDirectBuffer buffer, int collectionId, long[] keys, long value, long expectedVersion) {
        byte[] payload = ("{\"v\":" + value + "}").getBytes(StandardCharsets.US_ASCII);
        UpsertEncoder upsert = new UpsertEncoder().wrapAndApplyHeader(buffer, 0, header);
        upsert.nameHash(RequestView.ANY_NAME).isChecked(BooleanType.FALSE);
        upsert.tableEpoch(ShardTable.FIRST_EPOCH).collectionId(collectionId).dimension(DIMENSION);
        upsert.isBulk(BooleanType.FALSE);
        UpsertEncoder.PointsEncoder points = upsert.pointsCount(keys.length);
        for (long key : keys) {
            points.next()
                    .payloadLength(payload.length)
                    .expectedVersion(expectedVersion)
                    .id()
                    .high(0)
                    .low(key);
        }
        int vectorBytes = keys.length * DIMENSION * Float.BYTES;
        for (int i = 0; i < keys.length; i++) {
            scratch.putFloat(i * DIMENSION * Float.BYTES, (float) keys[i], ByteOrder.LITTLE_ENDIAN);
            scratch.putFloat(i * DIMENSION * Float.BYTES + Float.BYTES, (float) value, ByteOrder.LITTLE_ENDIAN);
            scratch.putBytes(vectorBytes + i * payload.length, payload);
        }
        upsert.putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putVectors(scratch, 0, vectorBytes)
                .putPayloads(scratch, vectorBytes, keys.length * payload.length);
        return upsert.limit();
    }

    /** Returns the value in a payload that {@link #upsert} wrote. */
    static long valueOf(byte[] payload) {
        String json = new String(payload, StandardCharsets.US_ASCII);
        return Long.parseLong(json, json.indexOf(':') + 1, json.length() - 1, 10);
    }

    int delete(MutableDirectBuffer buffer, int collectionId, long[] keys, long expectedVersion) {
        DeleteEncoder delete = new DeleteEncoder().wrapAndApplyHeader(buffer, 0, header);
        delete.nameHash(RequestView.ANY_NAME).isChecked(BooleanType.FALSE);
        delete.tableEpoch(ShardTable.FIRST_EPOCH).collectionId(collectionId);
        DeleteEncoder.PointsEncoder points = delete.pointsCount(keys.length);
        for (long key : keys) {
            points.next().expectedVersion(expectedVersion).id().high(0).low(key);
        }
        return delete.putShardKey(new byte[0], 0, 0).limit();
    }

    int get(MutableDirectBuffer buffer, int collectionId, long[] keys, Consistency consistency, long minPosition) {
        GetEncoder get = new GetEncoder().wrapAndApplyHeader(buffer, 0, header);
        get.nameHash(RequestView.ANY_NAME)
                .isChecked(BooleanType.FALSE)
                .withPayload(BooleanType.TRUE)
                .isOnlyVector(BooleanType.FALSE)
                .maxBytes(0);
        get.minPosition(minPosition)
                .collectionId(collectionId)
                .consistency(consistency)
                .withVectors(BooleanType.TRUE);
        GetEncoder.PointsEncoder points = get.pointsCount(keys.length);
        for (long key : keys) {
            points.next().id().high(0).low(key);
        }
        return get.putShardKey(new byte[0], 0, 0).vectorName("").limit();
    }

    int search(MutableDirectBuffer buffer, int collectionId, int k, Consistency consistency, long minPosition) {
        SearchEncoder search = new SearchEncoder().wrapAndApplyHeader(buffer, 0, header);
        search.nameHash(RequestView.ANY_NAME).isChecked(BooleanType.FALSE).withPayload(BooleanType.FALSE);
        search.minPosition(minPosition).collectionId(collectionId).k(k).consistency(consistency);
        scratch.putFloat(0, 1, ByteOrder.LITTLE_ENDIAN);
        scratch.putFloat(Float.BYTES, 1, ByteOrder.LITTLE_ENDIAN);
        search.exact(BooleanType.FALSE).ef(0).scoreLimit(Float.NaN);
        search.putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putFilter(new byte[0], 0, 0)
                .putVector(scratch, 0, DIMENSION * Float.BYTES);
        return search.limit();
    }
}
