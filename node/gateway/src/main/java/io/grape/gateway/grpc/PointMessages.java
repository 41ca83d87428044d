package io.grape.gateway.grpc;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.grape.client.collection.QueryOutcome;
import io.grape.gateway.core.QueryBatch;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.ResultCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetCount;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Points;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Converts the results of reads to messages. Results can be large, so they do not pass through a tree.
 */
final class PointMessages {
    private PointMessages() {}

    static Common.PointId id(PointId id) {
        Common.PointId.Builder message = Common.PointId.newBuilder();
        return (id.isUuid() ? message.setUuid(id.toString()) : message.setNum(id.number())).build();
    }

    static List<Points.ScoredPoint> scored(List<Hit> hits) {
        return hits.stream().map(PointMessages::scoredPoint).toList();
    }

    static List<Points.RetrievedPoint> retrieved(List<Hit> hits) {
        return hits.stream().map(PointMessages::retrievedPoint).toList();
    }

    static Points.BatchResult batchResult(QueryOutcome outcome) {
        Points.BatchResult.Builder result = Points.BatchResult.newBuilder().addAllResult(scored(outcome.hits()));
        if (outcome.error() != null) {
            ReplyTrees.merge(Trees.object("error", QueryBatch.encodeError(outcome.error())), result);
        }
        return result.build();
    }

    static Points.GroupsResult groups(List<HitGroup> groups) {
        Points.GroupsResult.Builder result = Points.GroupsResult.newBuilder();
        for (HitGroup group : groups) {
            Points.PointGroup.Builder message = result.addGroupsBuilder().addAllHits(scored(group.hits()));
            switch (group.key()) {
                case Long number when number >= 0 -> message.getIdBuilder().setUnsignedValue(number);
                case Long number -> message.getIdBuilder().setIntegerValue(number);
                case BigInteger number -> message.getIdBuilder().setUnsignedValue(number.longValue());
                default -> message.getIdBuilder().setStringValue(group.key().toString());
            }
            if (group.lookup() != null) {
                message.setLookup(retrievedPoint(group.lookup()));
            }
        }
        return result.build();
    }

    static Points.FacetHit facet(FacetCount count) {
        Points.FacetHit.Builder hit = Points.FacetHit.newBuilder().setCount(count.count());
        switch (count.value()) {
            case Long number -> hit.getValueBuilder().setIntegerValue(number);
            case Boolean bool -> hit.getValueBuilder().setBoolValue(bool);
            default -> hit.getValueBuilder().setStringValue(count.value().toString());
        }
        return hit.build();
    }

    static Points.SearchMatrixPairs pairs(DistanceMatrix matrix) {
        Points.SearchMatrixPairs.Builder result = Points.SearchMatrixPairs.newBuilder();
        for (DistanceMatrix.Pair pair : matrix.pairs()) {
            result.addPairsBuilder().setA(id(pair.a())).setB(id(pair.b())).setScore(pair.score());
        }
        return result.build();
    }

    static Points.SearchMatrixOffsets offsets(DistanceMatrix matrix) {
        Points.SearchMatrixOffsets.Builder result = Points.SearchMatrixOffsets.newBuilder();
        matrix.ids().forEach(id -> result.addIds(id(id)));
        PointId[] sorted = matrix.ids().toArray(PointId[]::new);
        for (DistanceMatrix.Pair pair : matrix.pairs()) {
            result.addOffsetsRow(Arrays.binarySearch(sorted, pair.a()))
                    .addOffsetsCol(Arrays.binarySearch(sorted, pair.b()))
                    .addScores(pair.score());
        }
        return result.build();
    }

    private static Points.ScoredPoint scoredPoint(Hit hit) {
        Points.ScoredPoint.Builder point = Points.ScoredPoint.newBuilder()
                .setId(id(hit.id()))
                .setScore(hit.score())
                .setVersion(hit.version())
                .setUnknownFields(Values.entries(Points.ScoredPoint.PAYLOAD_FIELD_NUMBER, hit.payload()));
        if (!hit.vectors().isEmpty()) {
            point.setVectors(vectors(hit.vectors()));
        }
        if (hit.orderValue() != null) {
            point.setOrderValue(orderValue(hit.orderValue()));
        }
        if (hit.shardKey() != null) {
            point.setShardKey(shardKey(hit.shardKey()));
        }
        if (!hit.prefetch().isEmpty()) {
            ReplyTrees.merge(ResultCodec.putPrefetchScores(Trees.object(), hit.prefetch()), point);
        }
        return point.build();
    }

    private static Points.RetrievedPoint retrievedPoint(Hit hit) {
        Points.RetrievedPoint.Builder point = Points.RetrievedPoint.newBuilder()
                .setId(id(hit.id()))
                .setUnknownFields(Values.entries(Points.RetrievedPoint.PAYLOAD_FIELD_NUMBER, hit.payload()));
        if (!hit.vectors().isEmpty()) {
            point.setVectors(vectors(hit.vectors()));
        }
        if (hit.orderValue() != null) {
            point.setOrderValue(orderValue(hit.orderValue()));
        }
        if (hit.shardKey() != null) {
            point.setShardKey(shardKey(hit.shardKey()));
        }
        return point.build();
    }

    private static Collections.ShardKey.Builder shardKey(ShardKey key) {
        return switch (key) {
            case ShardKey.Text(String text) -> Collections.ShardKey.newBuilder().setKeyword(text);
            case ShardKey.Numeric(long number) ->
                Collections.ShardKey.newBuilder().setNumber(number);
        };
    }

    private static Points.OrderValue orderValue(Number number) {
        Points.OrderValue.Builder value = Points.OrderValue.newBuilder();
        return (number instanceof Long ? value.setInt(number.longValue()) : value.setFloat(number.doubleValue()))
                .build();
    }

    private static Points.VectorsOutput vectors(Map<String, Vector> vectors) {
        Points.VectorsOutput.Builder output = Points.VectorsOutput.newBuilder();
        Vector lone = vectors.size() == 1 ? vectors.get(Vector.DEFAULT_NAME) : null;
        if (lone instanceof Vector.Dense || lone instanceof Vector.Multi) {
            return output.setVector(vector(lone)).build();
        }
        vectors.forEach((name, vector) -> output.getVectorsBuilder().putVectors(name, vector(vector)));
        return output.build();
    }

    private static Points.DenseVector dense(float[] values) {
        return Points.DenseVector.newBuilder()
                .setUnknownFields(packedFloats(Points.DenseVector.DATA_FIELD_NUMBER, values))
                .build();
    }

    /**
     * Encodes components as one packed repeated field. Generated code would add and write them one at a time. As an
     * unknown field they are copied whole and have the same encoding, but the message's getters do not return them.
     */
    private static UnknownFieldSet packedFloats(int fieldNumber, float[] components) {
        byte[] bytes = new byte[components.length * Float.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(components);
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(UnsafeByteOperations.unsafeWrap(bytes))
                .build();
        return UnknownFieldSet.newBuilder().addField(fieldNumber, field).build();
    }

    private static Points.VectorOutput vector(Vector vector) {
        Points.VectorOutput.Builder output = Points.VectorOutput.newBuilder();
        switch (vector) {
            case Vector.Dense(float[] values) -> output.setDense(dense(values));
            case Vector.Sparse sparse -> {
                Points.SparseVector.Builder message = output.getSparseBuilder()
                        .setUnknownFields(packedFloats(Points.SparseVector.VALUES_FIELD_NUMBER, sparse.values()));
                for (int index : sparse.indices()) {
                    message.addIndices(index);
                }
            }
            case Vector.Multi multi -> {
                for (float[] row : multi.rows()) {
                    output.getMultiDenseBuilder().addVectors(dense(row));
                }
            }
            case Vector.Document document -> throw document.rejection();
            case Vector.Text _ -> throw new IllegalArgumentException("text is stored as a sparse vector");
        }
        return output.build();
    }
}
