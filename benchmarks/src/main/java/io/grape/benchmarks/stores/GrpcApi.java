package io.grape.benchmarks.stores;

import com.google.common.util.concurrent.Futures;
import io.grape.benchmarks.harness.Points;
import io.grape.model.Point;
import io.qdrant.client.ConditionFactory;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.WithPayloadSelectorFactory;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.SearchParams;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** Calls Qdrant's gRPC API, which Grape also has, through Qdrant's Java client. */
final class GrpcApi implements VectorStore.Api, AutoCloseable {
    private static final Filter FILTER = Filter.newBuilder()
            .addMust(ConditionFactory.range(
                    "year", Range.newBuilder().setLt(VectorStore.YEAR_LIMIT).build()))
            .build();

    private final QdrantClient client;
    private final String collection;
    private final Supplier<SearchParams> params;

    /** Calls Grape, which takes {@code ef} from the collection. */
    GrpcApi(URI url) {
        this(url, GrapeStore.COLLECTION, SearchParams::getDefaultInstance);
    }

    GrpcApi(URI url, String collection, Supplier<SearchParams> params) {
        this.collection = collection;
        this.params = params;
        client = new QdrantClient(
                QdrantGrpcClient.newBuilder(url.getHost(), url.getPort(), false).build());
    }

    @Override
    public void upsert(List<Point> points) {
        List<PointStruct> messages = points.stream().map(GrpcApi::message).toList();
        Futures.getUnchecked(client.upsertAsync(collection, messages));
    }

    private static PointStruct message(Point point) {
        ObjectNode payload = point.payload();
        return PointStruct.newBuilder()
                .setId(PointIdFactory.id(point.id().number()))
                .setVectors(VectorsFactory.vectors(VectorStore.vectorOf(point)))
                .putPayload("title", ValueFactory.value(payload.get("title").asString()))
                .putPayload("year", ValueFactory.value(payload.get("year").asLong()))
                .build();
    }

    @Override
    public int[] search(float[] query) {
        return send(nearest(query).build());
    }

    int[] searchFiltered(float[] query) {
        return send(nearest(query).setFilter(FILTER).build());
    }

    private QueryPoints.Builder nearest(float[] query) {
        return QueryPoints.newBuilder()
                .setCollectionName(collection)
                .setQuery(QueryFactory.nearest(query))
                .setLimit(Points.K)
                .setParams(params.get())
                .setWithPayload(WithPayloadSelectorFactory.enable(true));
    }

    private int[] send(QueryPoints request) {
        return Futures.getUnchecked(client.queryAsync(request)).stream()
                .mapToInt(hit -> Points.checkedId(
                        hit.getId().getNum(), hit.getPayloadOrThrow("title").getStringValue()))
                .toArray();
    }

    @Override
    public void close() {
        client.close();
    }
}
