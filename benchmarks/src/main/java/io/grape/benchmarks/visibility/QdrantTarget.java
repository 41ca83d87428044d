package io.grape.benchmarks.visibility;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.cli.demo.cluster.Await;
import io.qdrant.client.ConditionFactory;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.WithPayloadSelectorFactory;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ScoredPoint;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Uses Qdrant's Java client over gRPC, at Qdrant's default consistency. That client has no streaming writer, so a few threads each
 * send whatever has queued up.
 */
final class QdrantTarget implements StreamTarget {
    static final int SENDERS = 2;

    private static final String PATH = "/collections/" + COLLECTION;
    private static final int MAX_BATCH_POINTS = 1_024;
    private static final int MAX_QUEUED_POINTS = 1 << 16;
    private static final long POLL_MS = 50;
    private static final Condition FILTER =
            ConditionFactory.range("year", Range.newBuilder().setLt(YEAR_LIMIT).build());

    private final ApiServer first;
    private final QdrantClient writer;
    private final QdrantClient reader;
    private final BlockingQueue<Queued> queue = new ArrayBlockingQueue<>(MAX_QUEUED_POINTS);
    private final List<BackgroundTask<?>> senders = new ArrayList<>();

    private record Queued(PointStruct point, CompletableFuture<Boolean> outcome) {}

    private QdrantTarget(List<ApiServer> nodes) {
        this.first = nodes.getFirst();
        this.writer = connect(first);
        this.reader = connect(nodes.getLast());
    }

    static QdrantTarget create(List<ApiServer> nodes) {
        nodes.getFirst()
                .call(
                        "PUT",
                        PATH,
                        Map.of(
                                "vectors",
                                Map.of("size", DIMENSION, "distance", "Cosine"),
                                "shard_number",
                                1,
                                "replication_factor",
                                nodes.size()));
        nodes.forEach(
                node -> Await.until("active replicas", BenchCluster.TIMEOUT, () -> node.hasActiveReplicas(COLLECTION)));
        nodes.getFirst()
                .call("PUT", PATH + "/index?wait=true", Map.of("field_name", "year", "field_schema", "integer"));
        QdrantTarget target = new QdrantTarget(nodes);
        Stream.generate(() -> BackgroundTask.call("sender", target::sendBatches))
                .limit(SENDERS)
                .forEach(target.senders::add);
        return target;
    }

    private static QdrantClient connect(ApiServer node) {
        return new QdrantClient(
                QdrantGrpcClient.newBuilder(node.grpc().getHost(), node.grpc().getPort(), false)
                        .build());
    }

    @Override
    public CompletableFuture<?> add(long id, float[] vector) {
        PointStruct point = PointStruct.newBuilder()
                .setId(PointIdFactory.id(id))
                .setVectors(VectorsFactory.vectors(vector))
                .putPayload("title", ValueFactory.value(Points.title(id)))
                .putPayload("year", ValueFactory.value(Points.year(id)))
                .build();
        Queued queued = new Queued(point, new CompletableFuture<>());
        Uninterruptibles.putUninterruptibly(queue, queued);
        return queued.outcome();
    }

    private boolean sendBatches(BooleanSupplier isStopped) throws InterruptedIOException {
        while (!isStopped.getAsBoolean()) {
            List<Queued> batch = nextBatch();
            if (!batch.isEmpty()) {
                try {
                    Futures.getUnchecked(writer.upsertAsync(
                            COLLECTION, batch.stream().map(Queued::point).toList()));
                    batch.forEach(queued -> queued.outcome().complete(true));
                } catch (RuntimeException failure) {
                    batch.forEach(queued -> queued.outcome().completeExceptionally(failure));
                }
            }
        }
        return true;
    }

    private List<Queued> nextBatch() throws InterruptedIOException {
        List<Queued> batch = new ArrayList<>();
        try {
            Stream.ofNullable(queue.poll(POLL_MS, TimeUnit.MILLISECONDS)).forEach(batch::add);
        } catch (InterruptedException e) {
            throw new InterruptedIOException(e.toString());
        }
        queue.drainTo(batch, MAX_BATCH_POINTS - batch.size());
        return batch;
    }

    @Override
    public CompletableFuture<?> search(float[] query) {
        QueryPoints request = nearest(query, FILTER, Points.K)
                .setWithPayload(WithPayloadSelectorFactory.enable(true))
                .build();
        CompletableFuture<List<ScoredPoint>> result = new CompletableFuture<>();
        FutureCallback<List<ScoredPoint>> forward = new FutureCallback<>() {
            @Override
            public void onSuccess(List<ScoredPoint> hits) {
                result.complete(hits);
            }

            @Override
            public void onFailure(Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
        Futures.addCallback(reader.queryAsync(request), forward, Runnable::run);
        return result;
    }

    @Override
    public List<Long> searchAmong(List<Long> ids, float[] query) {
        Condition listed =
                ConditionFactory.hasId(ids.stream().map(PointIdFactory::id).toList());
        return Futures.getUnchecked(
                        reader.queryAsync(nearest(query, listed, ids.size()).build()))
                .stream()
                .map(hit -> hit.getId().getNum())
                .toList();
    }

    private static QueryPoints.Builder nearest(float[] query, Condition condition, int limit) {
        return QueryPoints.newBuilder()
                .setCollectionName(COLLECTION)
                .setQuery(QueryFactory.nearest(query))
                .setFilter(Filter.newBuilder().addMust(condition))
                .setLimit(limit);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(senders);
        CloseHelper.closeAll(writer, reader);
        first.call("DELETE", PATH);
    }
}
