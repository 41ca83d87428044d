package io.grape.benchmarks.visibility;

import io.grape.benchmarks.harness.Points;
import io.grape.client.BatchIngestor;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes through a {@link BatchIngestor} with its defaults, and searches a follower linearizably. */
final class GrapeTarget implements StreamTarget {
    private static final Filter FILTER = Filter.field("year").lt(YEAR_LIMIT);

    private final GrapeClient client;
    private final BatchIngestor ingestor;
    private final CollectionClient follower;

    private GrapeTarget(GrapeClient client, CollectionClient collection, int followerId) {
        this.client = client;
        this.ingestor = new BatchIngestor(client, collection.info());
        this.follower = collection.onNode(followerId);
    }

    static GrapeTarget create(GrapeClient client) {
        CollectionClient collection = client.createCollection(
                COLLECTION, CollectionSchema.of(DIMENSION, Metric.COSINE).withIndex("year", IndexType.INTEGER));
        int group = client.groupIds().getLast();
        int followerId = client.memberIds().stream()
                .filter(node -> !client.node(node).statusAsync(group).join().isLeader())
                .findFirst()
                .orElseThrow();
        return new GrapeTarget(client, collection, followerId);
    }

    @Override
    public CompletableFuture<?> add(long id, float[] vector) {
        return ingestor.add(Points.of(id, vector));
    }

    @Override
    public CompletableFuture<?> search(float[] query) {
        return follower.queryAsync(Points.nearest(query).where(FILTER));
    }

    @Override
    public List<Long> searchAmong(List<Long> ids, float[] query) {
        QueryRequest request = QueryRequest.nearest(query)
                .where(new Filter.HasId(ids.stream().map(PointId::of).toList()))
                .limit(ids.size())
                .withPayload(PayloadSelector.NONE);
        return follower.query(request).hits().stream()
                .map(hit -> hit.id().number())
                .toList();
    }

    @Override
    public void close() {
        ingestor.close();
        client.dropCollection(COLLECTION);
    }
}
