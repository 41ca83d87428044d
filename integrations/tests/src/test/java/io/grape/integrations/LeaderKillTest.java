package io.grape.integrations;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.VectorsFactory.vectors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Points;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Upserts over gRPC reveal lost writes. Increments over REST are not idempotent, so they also reveal duplicates. */
class LeaderKillTest {
    private static final String COLLECTION = "leader-kill";

    /** Enough points for every increment to involve every group. */
    private static final List<Integer> COUNTERS = IntStream.range(0, 32).boxed().toList();

    private final ProcessCluster cluster = ProcessCluster.shared(3);
    private final AtomicInteger upserts = new AtomicInteger();
    private final AtomicInteger increments = new AtomicInteger();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private volatile boolean isWriting = true;

    @Test
    void writesThroughAnotherNodeSucceedExactlyOnce() throws Exception {
        cluster.send(1, "PUT", "/collections/" + COLLECTION, "{\"vectors\": {\"size\": 1, \"distance\": \"Dot\"}}");
        int leader = cluster.leader();
        int gateway = leader % 3 + 1;
        try (QdrantClient client = cluster.qdrant(gateway)) {
            COUNTERS.forEach(_ -> upsert(client));
            for (int i = 0; i < 4; i++) {
                repeat(() -> upsert(client));
                repeat(() -> increment(gateway));
            }
            awaitProgress();
            cluster.kill(leader);
            try {
                awaitProgress();
                isWriting = false;
                writers.forEach(CompletableFuture::join);
                verify(gateway);
            } finally {
                cluster.restart(leader);
            }
        } finally {
            isWriting = false;
        }
        verify(leader);
    }

    private void repeat(Runnable write) {
        writers.add(CompletableFuture.runAsync(
                () -> {
                    while (isWriting) {
                        write.run();
                    }
                },
                Thread::startVirtualThread));
    }

    private void awaitProgress() {
        int target = increments.get() + 100;
        await().atMost(Duration.ofMinutes(2))
                .until(() -> increments.get() >= target || writers.stream().anyMatch(Future::isDone));
    }

    private void upsert(QdrantClient client) {
        Points.PointStruct point = Points.PointStruct.newBuilder()
                .setId(id(upserts.getAndIncrement()))
                .setVectors(vectors(1f))
                .build();
        Futures.getUnchecked(client.upsertAsync(COLLECTION, List.of(point)));
    }

    private void increment(int node) {
        cluster.send(node, "POST", "/collections/" + COLLECTION + "/points/batch", """
                {"operations": [{"increment": {"points": %s, "key": "n", "by": 1}}]}""".formatted(COUNTERS));
        increments.incrementAndGet();
    }

    private void verify(int node) throws Exception {
        try (QdrantClient client = cluster.qdrant(node)) {
            assertThat(client.countAsync(COLLECTION).get()).isEqualTo(upserts.get());
            assertThat(client.retrieveAsync(
                                    COLLECTION,
                                    COUNTERS.stream()
                                            .map(counter -> id(counter))
                                            .toList(),
                                    true,
                                    false,
                                    null)
                            .get())
                    .hasSameSizeAs(COUNTERS)
                    .map(point -> point.getPayloadOrThrow("n").getIntegerValue())
                    .containsOnly((long) increments.get());
        }
    }
}
