package io.grape.simulation.workload;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A request in flight. Its workload polls for the outcome, because a callback of the future would swallow any violation. */
record PendingCall<T>(CompletableFuture<T> result, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
    /** Starts a query of the groups that the request selects, and passes on their hits without merging them. */
    static PendingCall<?> query(
            RequestRouter router, ClientRequest request, Consumer<List<Hit>> onSuccess, Consumer<Throwable> onFailure) {
        return new PendingCall<>(
                router.call(request, ReplyDecoder::bodies),
                bodies -> onSuccess.accept(
                        bodies.values().stream().flatMap(PendingCall::hitsOf).toList()),
                onFailure);
    }

    /** Starts a linearizable read of the points that match a filter, and passes on their ids. */
    static PendingCall<?> readIds(
            RequestRouter router,
            CollectionInfo collection,
            Filter filter,
            int limit,
            Consumer<Set<Long>> onSuccess,
            Consumer<Throwable> onFailure) {
        QueryRequest query = QueryRequest.of(new Query.IdOrder()).filter(filter).limit(limit);
        ClientRequest request = router.request()
                .query(collection, StageCodec.encode(List.of(Stage.Points.of(query))))
                .readAt(Consistency.LINEARIZABLE, RequestSlot.ANY_NODE);
        return query(
                router,
                request,
                hits -> onSuccess.accept(
                        hits.stream().map(hit -> hit.id().low()).collect(Collectors.toSet())),
                onFailure);
    }

    private static Stream<Hit> hitsOf(ByteBuffer body) {
        var points = (StageResult.Points) StageResultCodec.decode(body, 1).getFirst();
        return points.hits().stream().map(hit -> hit.toHit(VectorSelector.NONE));
    }

    /** Reports the outcome if the request has finished, and returns whether it has. */
    boolean tryFinish() {
        if (!result.isDone()) {
            return false;
        }
        if (result.isCompletedExceptionally()) {
            onFailure.accept(result.exceptionNow());
        } else {
            onSuccess.accept(result.resultNow());
        }
        return true;
    }
}
