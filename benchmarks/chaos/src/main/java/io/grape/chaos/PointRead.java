package io.grape.chaos;

import io.grape.client.CallbackClient;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.PointCursor;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import java.util.concurrent.CompletableFuture;

/**
 * A read of one point. It uses the callback API, which reports the log position that the history needs.
 *
 * @param version the point's version, or {@link Call#ABSENT_VERSION}
 * @param value the first component of its vector
 */
record PointRead(long version, long value, Position position) {
    /** Reads a point, or throws {@code GrapeException} or {@code CompletionException}. */
    static PointRead of(CallbackClient client, CollectionInfo collection, long key, Consistency consistency) {
        CompletableFuture<PointRead> result = new CompletableFuture<>();
        GetCallback callback = new GetCallback() {
            @Override
            public void onPoints(PointCursor points) {
                float[] vector = new float[ChaosClient.DIMENSION];
                long found = Call.ABSENT_VERSION;
                if (points.next() && points.isPresent()) {
                    points.copyVector(vector);
                    found = points.version();
                }
                result.complete(new PointRead(found, (long) vector[0], new Position(points.groupId(), points.index())));
            }

            @Override
            public void onError(GrapeException error) {
                result.completeExceptionally(error);
            }
        };
        if (!client.get(collection, new long[] {key}, true, consistency, callback)) {
            throw new GrapeException(ErrorCode.BACK_PRESSURE, "no request slot is free");
        }
        return result.join();
    }

    /** Records this result for the operation with the given id. */
    void record(HistoryRecorder history, int id, ShardOwner owner) {
        if (version == Call.ABSENT_VERSION) {
            history.missing(id, owner.versionAt(position), System.nanoTime());
        } else {
            history.found(id, version, value, owner.versionAt(position), System.nanoTime());
        }
    }
}
