package io.grape.spark;

import com.google.common.collect.Lists;
import io.grape.mapping.VectorField;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.qdrant.client.grpc.Collections.CollectionParams;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.CreateShardKeyRequest;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.GetCollectionInfoRequest;
import io.qdrant.client.grpc.Collections.ListShardKeysRequest;
import io.qdrant.client.grpc.Collections.MultiVectorConfig;
import io.qdrant.client.grpc.Collections.ShardKey;
import io.qdrant.client.grpc.Collections.ShardKeyDescription;
import io.qdrant.client.grpc.Collections.ShardingMethod;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.PointsGrpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The collection that receives a write. Not thread-safe. */
record Destination(Connection connection, WriteOptions options, List<VectorField> fields) {
    private static final int KEYS_PER_DELETE = 64;

    /**
     * Returns whether the collection exists.
     *
     * @throws IllegalArgumentException if it does not fit the mapping, or is missing and may not be created
     */
    boolean check() {
        CollectionParams params;
        try {
            var request = GetCollectionInfoRequest.newBuilder().setCollectionName(options.collection);
            params = connection
                    .call(CollectionsGrpc.getGetMethod(), request.build())
                    .getResult()
                    .getConfig()
                    .getParams();
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw failure;
            }
            if (!options.create) {
                throw invalid("does not exist; create it, or set option create to true");
            }
            return false;
        }
        if ((params.getShardingMethod() == ShardingMethod.Custom) != options.hasShardKeys()) {
            throw invalid(
                    options.hasShardKeys()
                            ? "is sharded by point id; remove the shard key option or use another collection"
                            : "has custom sharding; set option shard-key or shard-key-column");
        }
        Map<String, VectorParams> dense = params.getVectorsConfig().hasParams()
                ? Map.of("", params.getVectorsConfig().getParams())
                : params.getVectorsConfig().getParamsMap().getMapMap();
        List<String> names = new ArrayList<>(dense.keySet());
        names.addAll(params.getSparseVectorsConfig().getMapMap().keySet());
        for (VectorField field : fields) {
            if (!names.contains(field.name())) {
                throw invalid("has no " + (field.name().isEmpty() ? "default vector" : "vector '" + field.name() + "'")
                        + "; add it, or set option vector-column to one of "
                        + names.stream()
                                .map(name -> name + "=" + field.source())
                                .toList());
            }
            VectorParams vector = dense.get(field.name());
            if (vector != null && options.metric != null && vector.getDistance() != options.metric) {
                throw invalid("has the metric " + vector.getDistance() + ", but option metric is " + options.metric
                        + "; remove the option or use another collection");
            }
        }
        return true;
    }

    /** Creates the collection unless another task has. A Spark schema has no dimensions, so points provide them. */
    void createFor(List<PointStruct> points) {
        if (check()) {
            return;
        }
        CreateCollection.Builder request = CreateCollection.newBuilder().setCollectionName(options.collection);
        if (options.hasShardKeys()) {
            request.setShardingMethod(ShardingMethod.Custom);
        }
        for (VectorField field : fields) {
            int dimension = field.kind() == VectorField.Kind.SPARSE ? 0 : commonDimension(field, points);
            if (dimension == 0) {
                request.getSparseVectorsConfigBuilder().putMap(field.name(), SparseVectorParams.getDefaultInstance());
                continue;
            }
            VectorParams.Builder vector = VectorParams.newBuilder()
                    .setSize(dimension)
                    .setDistance(Objects.requireNonNullElse(options.metric, Distance.Cosine));
            if (field.kind() == VectorField.Kind.MULTI) {
                vector.setMultivectorConfig(MultiVectorConfig.getDefaultInstance());
            }
            request.getVectorsConfigBuilder().getParamsMapBuilder().putMap(field.name(), vector.build());
        }
        try {
            connection.call(CollectionsGrpc.getCreateMethod(), request.build());
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.ALREADY_EXISTS || !check()) {
                throw failure;
            }
        }
    }

    /** Returns the most frequent dimension, which is 0 for Spark ML vectors that are too long to be dense. */
    private int commonDimension(VectorField field, List<PointStruct> points) {
        Map<Integer, Integer> counts = new LinkedHashMap<>();
        for (PointStruct point : points) {
            Points.Vector vector =
                    point.getVectors().getVectors().getVectorsMap().get(field.name());
            if (vector != null) {
                Points.DenseVector dense =
                        vector.hasMultiDense() ? vector.getMultiDense().getVectors(0) : vector.getDense();
                counts.merge(dense.getDataCount(), 1, Integer::sum);
            }
        }
        if (counts.isEmpty()) {
            throw invalid("cannot be created because column '" + field.source() + "' is null in the first "
                    + points.size() + " rows of a partition; create the collection first");
        }
        int dimension =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        if (dimension == 0 && field.name().isEmpty()) {
            throw invalid("needs a name for its sparse vector; set option vector-column to NAME=" + field.source());
        }
        return dimension;
    }

    /** Deletes the points of option {@code shard-key}, or else all points. Shard keys remain. */
    void truncate() {
        Object key = options.shardKey();
        if (key != null) {
            createShardKey(key);
            deletePoints(List.of(shardKey(key)));
        } else if (options.hasShardKeys()) {
            var request = ListShardKeysRequest.newBuilder().setCollectionName(options.collection);
            List<ShardKey> keys =
                    connection
                            .call(CollectionsGrpc.getListShardKeysMethod(), request.build())
                            .getShardKeysList()
                            .stream()
                            .map(ShardKeyDescription::getKey)
                            .toList();
            Lists.partition(keys, KEYS_PER_DELETE).forEach(this::deletePoints);
        } else {
            deletePoints(List.of());
        }
    }

    /** There is no retry, because an abandoned attempt could go on to delete new points. */
    private void deletePoints(List<ShardKey> keys) {
        var request = Points.DeletePoints.newBuilder()
                .setCollectionName(options.collection)
                .setWait(true);
        request.getPointsBuilder().setFilter(Common.Filter.getDefaultInstance());
        if (!keys.isEmpty()) {
            request.getShardKeySelectorBuilder().addAllShardKeys(keys);
        }
        connection.callOnce(PointsGrpc.getDeleteMethod(), request.build(), options.stallTimeout);
    }

    /** Returns once the points are committed. */
    void upsert(List<PointStruct> points) {
        var request = Points.UpsertPoints.newBuilder()
                .setCollectionName(options.collection)
                .setWait(true)
                .addAllPoints(points);
        connection.call(PointsGrpc.getUpsertMethod(), request.build());
    }

    /** Returns once the points are committed under their shard keys, which must exist. */
    void upsert(Map<Object, List<PointStruct>> pointsByKey) {
        var request = Points.UpdateBatchPoints.newBuilder()
                .setCollectionName(options.collection)
                .setWait(true);
        pointsByKey.forEach((key, points) -> request.addOperationsBuilder()
                .getUpsertBuilder()
                .addAllPoints(points)
                .getShardKeySelectorBuilder()
                .addShardKeys(shardKey(key)));
        connection.call(PointsGrpc.getUpdateBatchMethod(), request.build());
    }

    /** Creates a shard key unless it exists. */
    void createShardKey(Object key) {
        var request = CreateShardKeyRequest.newBuilder().setCollectionName(options.collection);
        request.getRequestBuilder().setShardKey(shardKey(key));
        try {
            connection.call(CollectionsGrpc.getCreateShardKeyMethod(), request.build());
        } catch (StatusRuntimeException failure) {
            // Qdrant's API has no status code for this case.
            if (!String.valueOf(failure.getStatus().getDescription()).contains("already exists")) {
                throw failure;
            }
        }
    }

    private static ShardKey shardKey(Object key) {
        ShardKey.Builder message = ShardKey.newBuilder();
        return (key instanceof Long number ? message.setNumber(number) : message.setKeyword((String) key)).build();
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("collection '" + options.collection + "' " + problem);
    }
}
