package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CallbackClient;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.IdList;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.ReplyCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** Waits for reads of the callback API, and describes their points as text that can be compared with hits. */
record CallbackReads(CallbackClient client, Consistency level) {
    List<String> search(CollectionInfo collection, float[] query, int k, SearchOptions options) {
        return await(reply -> client.search(collection, query, k, level, options, reply));
    }

    /** Leaves out the points that do not exist. */
    List<String> get(CollectionInfo collection, List<PointId> ids, GetOptions options) {
        IdList list = new IdList();
        for (PointId id : ids) {
            if (id.isUuid()) {
                list.add(id.uuid());
            } else {
                list.add(id.number());
            }
        }
        return await(reply -> client.get(collection, list, level, options, reply));
    }

    static List<String> ofSearch(List<Hit> hits) {
        return hits.stream().map(hit -> describe(hit) + hit.score()).toList();
    }

    static List<String> ofGet(List<Hit> hits, String vector) {
        return hits.stream()
                .map(hit -> describe(hit)
                        + Arrays.toString(hit.vectors().containsKey(vector) ? hit.vector(vector) : new float[0]))
                .toList();
    }

    private static String describe(Hit hit) {
        return hit.id() + " " + hit.version() + " " + hit.payload() + " ";
    }

    private static String describe(ReplyCursor point, long version) {
        byte[] payload = new byte[point.payloadLength()];
        point.buffer().getBytes(point.payloadOffset(), payload);
        String id =
                point.isUuid() ? new UUID(point.uuidHigh(), point.id()).toString() : Long.toUnsignedString(point.id());
        assertThat(point.pointId()).hasToString(id);
        return id + " " + version + " " + Payloads.parse(payload) + " ";
    }

    private static List<String> await(Predicate<Reply> send) {
        Reply reply = new Reply();
        assertThat(send.test(reply)).isTrue();
        try {
            return reply.done.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof GrapeException error ? error : failure;
        }
    }

    private static final class Reply implements SearchCallback, GetCallback {
        private final CompletableFuture<List<String>> done = new CompletableFuture<>();
        private final List<String> lines = new ArrayList<>();

        @Override
        public void onHits(HitCursor hits) {
            complete(() -> {
                while (hits.next()) {
                    lines.add(describe(hits, hits.version()) + hits.score());
                }
            });
        }

        @Override
        public void onPoints(PointCursor points) {
            complete(() -> {
                float[] vector = new float[points.dimension()];
                while (points.next()) {
                    if (points.isPresent()) {
                        float[] values = Arrays.copyOf(vector, points.copyVector(vector));
                        lines.add(describe(points, points.version()) + Arrays.toString(values));
                    }
                }
            });
        }

        private void complete(Runnable read) {
            try {
                read.run();
                done.complete(lines);
            } catch (RuntimeException | AssertionError failure) {
                done.completeExceptionally(failure);
            }
        }

        @Override
        public void onError(GrapeException error) {
            done.completeExceptionally(error);
        }
    }
}
