package io.grape.ingest.remote;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads pages over gRPC, which spares both sides the conversion of vectors to text. */
final class QdrantGrpc implements AutoCloseable {
    private static final long PROBE_TIMEOUT_MS = 20_000;

    private final ManagedChannel channel;
    private final PointsGrpc.PointsBlockingStub stub;

    QdrantGrpc(String host, int port, boolean usesTls, String apiKey) {
        channel = Grpc.newChannelBuilderForAddress(
                        host, port, usesTls ? TlsChannelCredentials.create() : InsecureChannelCredentials.create())
                .maxInboundMessageSize(PageSize.MAX_RESPONSE_BYTES)
                .build();
        Metadata headers = new Metadata();
        if (!apiKey.isEmpty()) {
            headers.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), apiKey);
        }
        stub = PointsGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns the approximate number of points; throws {@link StatusRuntimeException} on failure. */
    long estimate(String collection) {
        return stub.withDeadlineAfter(PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .count(Points.CountPoints.newBuilder()
                        .setCollectionName(collection)
                        .setExact(false)
                        .build())
                .getResult()
                .getCount();
    }

    /** Returns a page, or null if it must be read over REST, which also handles retries and reports errors. */
    @Nullable
    QdrantPage scroll(String collection, QdrantReplicas replicas, @Nullable ShardKey key, String offset, int limit) {
        Points.ScrollPoints.Builder request =
                Points.ScrollPoints.newBuilder().setCollectionName(collection).setLimit(limit);
        request.getWithPayloadBuilder().setEnable(true);
        request.getWithVectorsBuilder().setEnable(true);
        if (replicas == QdrantReplicas.MAJORITY) {
            request.getReadConsistencyBuilder().setType(Points.ReadConsistencyType.Majority);
        }
        if (QdrantPage.isUuid(offset)) {
            request.getOffsetBuilder().setUuid(offset);
        } else if (!offset.isEmpty()) {
            request.getOffsetBuilder().setNum(Long.parseUnsignedLong(offset));
        }
        if (key instanceof ShardKey.Text(String text)) {
            request.getShardKeySelectorBuilder().addShardKeysBuilder().setKeyword(text);
        } else if (key instanceof ShardKey.Numeric(long number)) {
            request.getShardKeySelectorBuilder().addShardKeysBuilder().setNumber(number);
        }
        Points.ScrollResponse response;
        try {
            response = stub.withDeadlineAfter(QdrantRest.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .scroll(request.build());
        } catch (StatusRuntimeException failure) {
            return null;
        }
        List<RemotePoint> points = new ArrayList<>();
        String prefix = QdrantPage.cursorPrefix(key);
        for (Points.RetrievedPoint point : response.getResultList()) {
            if (mayBeRounded(point.getPayloadMap().values())) {
                return null;
            }
            String id = id(point.getId());
            points.add(RemotePoint.decode(
                    prefix + id,
                    key,
                    id,
                    () -> new Point(PointId.parse(id), vectors(point.getVectors()), object(point.getPayloadMap()))));
        }
        String next = response.hasNextPageOffset() ? id(response.getNextPageOffset()) : "";
        return new QdrantPage(points, next, response.getSerializedSize());
    }

    private static String id(Common.PointId id) {
        return id.hasUuid() ? id.getUuid() : Long.toUnsignedString(id.getNum());
    }

    /** An integer outside the signed 64-bit range is sent as a double. */
    private static boolean mayBeRounded(Collection<JsonWithInt.Value> values) {
        for (JsonWithInt.Value value : values) {
            if (Math.abs(value.getDoubleValue()) >= 0x1p63
                    || (value.hasListValue()
                            && mayBeRounded(value.getListValue().getValuesList()))
                    || (value.hasStructValue()
                            && mayBeRounded(
                                    value.getStructValue().getFieldsMap().values()))) {
                return true;
            }
        }
        return false;
    }

    private static ObjectNode object(Map<String, JsonWithInt.Value> members) {
        ObjectNode object = Trees.object();
        members.forEach((name, value) -> object.set(name, json(value)));
        return object;
    }

    private static JsonNode json(JsonWithInt.Value value) {
        return switch (value.getKindCase()) {
            case BOOL_VALUE -> Trees.scalar(value.getBoolValue());
            case INTEGER_VALUE -> Trees.scalar(value.getIntegerValue());
            case DOUBLE_VALUE -> Trees.scalar(value.getDoubleValue());
            case STRING_VALUE -> Trees.scalar(value.getStringValue());
            case LIST_VALUE -> Trees.array(value.getListValue().getValuesList(), QdrantGrpc::json);
            case STRUCT_VALUE -> object(value.getStructValue().getFieldsMap());
            case NULL_VALUE, KIND_NOT_SET -> JsonNodeFactory.instance.nullNode();
        };
    }

    private static Map<String, Vector> vectors(Points.VectorsOutput output) {
        if (output.hasVector()) {
            return Map.of(Vector.DEFAULT_NAME, vector(output.getVector()));
        }
        Map<String, Vector> vectors = new HashMap<>();
        output.getVectors().getVectorsMap().forEach((name, vector) -> vectors.put(name, vector(vector)));
        return vectors;
    }

    @SuppressWarnings("deprecation") // Older servers send only the deprecated fields.
    static Vector vector(Points.VectorOutput output) {
        if (output.hasDense()) {
            return Vector.dense(components(output.getDense()));
        }
        if (output.hasSparse()) {
            Points.SparseVector sparse = output.getSparse();
            return Vector.sparse(Ints.toArray(sparse.getIndicesList()), Floats.toArray(sparse.getValuesList()));
        }
        if (output.hasMultiDense()) {
            return Vector.multi(output.getMultiDense().getVectorsList().stream()
                    .map(QdrantGrpc::components)
                    .toArray(float[][]::new));
        }
        float[] data = new float[output.getDataCount()];
        for (int i = 0; i < data.length; i++) {
            data[i] = output.getData(i);
        }
        if (output.hasIndices()) {
            return Vector.sparse(Ints.toArray(output.getIndices().getDataList()), data);
        }
        if (output.getVectorsCount() == 0) {
            return Vector.dense(data);
        }
        int dimension = data.length / output.getVectorsCount();
        return Vector.multi(IntStream.range(0, output.getVectorsCount())
                .mapToObj(row -> Arrays.copyOfRange(data, row * dimension, (row + 1) * dimension))
                .toArray(float[][]::new));
    }

    /** Reads one component at a time, because the list view boxes them. */
    private static float[] components(Points.DenseVector dense) {
        float[] components = new float[dense.getDataCount()];
        for (int i = 0; i < components.length; i++) {
            components[i] = dense.getData(i);
        }
        return components;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
