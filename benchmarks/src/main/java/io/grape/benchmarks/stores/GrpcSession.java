package io.grape.benchmarks.stores;

import com.google.common.util.concurrent.Futures;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ScoredPoint;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

/** A connection to Grape's gRPC API through Qdrant's Java client. Searches use the default {@code ef}. */
final class GrpcSession implements VectorStore.Session {
    private final QdrantClient client;
    private final String collection;

    GrpcSession(URI url, String collection) {
        this.client = new QdrantClient(
                QdrantGrpcClient.newBuilder(url.getHost(), url.getPort(), false).build());
        this.collection = collection;
    }

    @Override
    public void upsert(long firstId, float[][] vectors) throws IOException {
        List<PointStruct> points = IntStream.range(0, vectors.length)
                .mapToObj(i -> PointStruct.newBuilder()
                        .setId(PointIdFactory.id(firstId + i))
                        .setVectors(VectorsFactory.vectors(vectors[i]))
                        .build())
                .toList();
        Futures.getChecked(client.upsertAsync(collection, points), IOException.class);
    }

    @Override
    public int search(float[] query, int ef, int[] resultIds) throws IOException {
        QueryPoints request = QueryPoints.newBuilder()
                .setCollectionName(collection)
                .setQuery(QueryFactory.nearest(query))
                .setLimit(resultIds.length)
                .build();
        List<ScoredPoint> hits = Futures.getChecked(client.queryAsync(request), IOException.class);
        for (int i = 0; i < hits.size(); i++) {
            resultIds[i] = (int) hits.get(i).getId().getNum();
        }
        return hits.size();
    }

    @Override
    public void close() {
        client.close();
    }
}
