package io.grape.benchmarks.harness;

import io.grape.client.callback.HitCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.WriteCallback;
import io.grape.codecs.GrapeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Adapts the callback API to a {@link Load}. */
public final class CallbackFuture implements WriteCallback, SearchCallback {
    private static final int[] NO_HITS = {};

    private final CompletableFuture<int[]> result = new CompletableFuture<>();

    private CallbackFuture() {}

    /** Repeats a call until the client has a free request slot, and returns the ids of the hits, if any. */
    public static CompletableFuture<int[]> send(Predicate<CallbackFuture> call) {
        CallbackFuture callback = new CallbackFuture();
        while (!call.test(callback)) {
            LockSupport.parkNanos(1);
        }
        return callback.result;
    }

    @Override
    public void onWritten(int groupId, long index, int changed, boolean duplicate) {
        result.complete(NO_HITS);
    }

    @Override
    public void onHits(HitCursor hits) {
        int[] ids = new int[hits.count()];
        for (int i = 0; hits.next(); i++) {
            ids[i] = (int) hits.id();
        }
        result.complete(ids);
    }

    @Override
    public void onError(GrapeException error) {
        result.completeExceptionally(error);
    }
}
