package io.grape.store.request;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.TimeAdvanceEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.update.Update;
import io.grape.store.state.StateLimits;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes requests for tests. Each call overwrites the buffer and updates {@link #length()}. */
public final class Requests {
    public static final long SESSION = 77;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private int length;
    private long knownIndex;
    private long expectedVersion = UpsertView.ANY_VERSION;

    /** Sets the highest log index known to the client for all subsequent requests. */
    public Requests withKnownIndex(long index) {
        knownIndex = index;
        return this;
    }

    /** Sets the expected version of every point in the next upsert or delete only. */
    public Requests withExpectedVersion(long version) {
        expectedVersion = version;
        return this;
    }

    public ExpandableArrayBuffer buffer() {
        return buffer;
    }

    public int length() {
        return length;
    }

    public Requests create(long client, long sequence, String name, int dimension, Metric metric) {
        return create(client, sequence, name, CollectionSchema.of(dimension, metric));
    }

    public Requests create(long client, long sequence, String name, CollectionSchema schema) {
        CreateCollectionEncoder create = new CreateCollectionEncoder();
        create.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .mustBeNew(BooleanType.FALSE)
                .knownIndex(knownIndex)
                .name(name)
                .schema(CatalogCodec.encodeSchema(schema));
        length = MessageHeaderEncoder.ENCODED_LENGTH + create.encodedLength();
        return this;
    }

    /** Encodes an update of shard 0, without a storage limit. */
    public Requests update(long client, long sequence, int collectionId, Update operation) {
        return update(client, sequence, collectionId, UpdateBatches.encode(List.of(operation)));
    }

    public Requests update(long client, long sequence, int collectionId, byte[] body) {
        UpdateEncoder update = new UpdateEncoder().wrapAndApplyHeader(buffer, 0, header);
        update.sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .knownIndex(knownIndex)
                .collectionId(collectionId)
                .storageLimit(Long.MAX_VALUE);
        length = update.putShards(new byte[] {1}, 0, 1)
                .putOperations(body, 0, body.length)
                .putCandidates(new byte[0], 0, 0)
                .limit();
        return this;
    }

    public Requests alter(long client, long sequence, int collectionId, String changes) {
        length = new AlterCollectionEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .knownIndex(knownIndex)
                .collectionId(collectionId)
                .changes(changes)
                .limit();
        return this;
    }

    public RequestView view() {
        RequestView view = new RequestView();
        view.tryWrap(buffer, 0, length);
        return view;
    }

    public Requests drop(long client, long sequence, int collectionId) {
        DropCollectionEncoder drop = new DropCollectionEncoder();
        drop.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .collectionId(collectionId)
                .droppedAtMs(0)
                .retentionMs(0)
                .droppedRevision(0)
                .isPermanent(BooleanType.TRUE)
                .knownIndex(knownIndex);
        length = MessageHeaderEncoder.ENCODED_LENGTH + drop.encodedLength();
        return this;
    }

    /**
     * Encodes an upsert with consecutive ids. If {@code withPayload} is set, each payload is the point's id as text.
     */
    public Requests upsert(
            long client,
            long sequence,
            long acknowledgedThrough,
            int collectionId,
            long firstId,
            boolean withPayload,
            float[]... vectors) {
        UpsertEncoder upsert = new UpsertEncoder();
        int dimension = vectors.length == 0 ? 1 : vectors[0].length;
        UpsertEncoder.PointsEncoder points = upsert.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(acknowledgedThrough)
                .tableEpoch(1)
                .collectionId(collectionId)
                .dimension(dimension)
                .knownIndex(knownIndex)
                .isBulk(BooleanType.FALSE)
                .groupId(UpsertEncoder.groupIdNullValue())
                .nameHash(0)
                .isChecked(BooleanType.FALSE)
                .pointsCount(vectors.length);
        UnsafeBuffer vectorBytes = new UnsafeBuffer(new byte[vectors.length * dimension * Float.BYTES]);
        StringBuilder payloads = new StringBuilder();
        for (int i = 0; i < vectors.length; i++) {
            String payload = withPayload ? Long.toString(firstId + i) : "";
            payloads.append(payload);
            UpsertEncoder.PointsEncoder point = points.next();
            point.id().high(0).low(firstId + i);
            point.payloadLength(payload.length()).expectedVersion(expectedVersion);
            for (int c = 0; c < dimension; c++) {
                vectorBytes.putFloat((i * dimension + c) * Float.BYTES, vectors[i][c], ByteOrder.LITTLE_ENDIAN);
            }
        }
        upsert.putShardKey(new byte[0], 0, 0).vectorName("").putVectors(vectorBytes, 0, vectorBytes.capacity());
        byte[] payloadBytes = payloads.toString().getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        upsert.putPayloads(payloadBytes, 0, payloadBytes.length);
        length = MessageHeaderEncoder.ENCODED_LENGTH + upsert.encodedLength();
        expectedVersion = UpsertView.ANY_VERSION;
        return this;
    }

    public Requests delete(long client, long sequence, int collectionId, long... ids) {
        DeleteEncoder delete = new DeleteEncoder();
        DeleteEncoder.PointsEncoder points = delete.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(SESSION)
                .correlationId(sequence)
                .clientId(client)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .tableEpoch(1)
                .collectionId(collectionId)
                .knownIndex(knownIndex)
                .groupId(DeleteEncoder.groupIdNullValue())
                .nameHash(0)
                .isChecked(BooleanType.FALSE)
                .pointsCount(ids.length);
        for (long id : ids) {
            points.next().expectedVersion(expectedVersion).id().high(0).low(id);
        }
        delete.putShardKey(new byte[0], 0, 0);
        length = MessageHeaderEncoder.ENCODED_LENGTH + delete.encodedLength();
        expectedVersion = UpsertView.ANY_VERSION;
        return this;
    }

    public Requests limits(int maxClients, int maxCollections) {
        length = new StateLimits(maxClients, maxCollections).encode(buffer);
        return this;
    }

    public Requests timeAdvance(long elapsedMs, long expiryMs) {
        TimeAdvanceEncoder advance = new TimeAdvanceEncoder();
        advance.wrapAndApplyHeader(buffer, 0, header).elapsedMs(elapsedMs).expiryMs(expiryMs);
        length = MessageHeaderEncoder.ENCODED_LENGTH + advance.encodedLength();
        return this;
    }
}
