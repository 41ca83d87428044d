package io.grape.store.storage;

import io.grape.codecs.GrapeException;
import io.grape.common.FaultException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hands forced compactions from the threads that serve clients to a replica's apply thread, and keeps their outcomes
 * for the clients that poll. A forgotten request is simply submitted again by its next poll. Thread-safe.
 */
public final class CompactionRequests {
    private static final int MAX_REQUESTS = 1024;

    private final SequencedMap<Long, Request> requests = new LinkedHashMap<>();
    private volatile boolean hasPending;

    /** How much a request rewrites. */
    public enum Mode {
        /** Copies the store if that frees space. */
        COMPACT,
        /** Also builds the graphs again instead of remapping them, even without garbage. */
        REBUILD,
        /** Always copies the store, because dropped vectors and indexes may leave bytes that are not counted as garbage. */
        PURGE
    }

    /**
     * One client's request.
     *
     * @param collectionId the collection to compact
     * @param mode how much to rewrite
     * @param bytesBefore size of its store when the request arrived
     * @param outcome completes once the old files are deleted, or fails with a {@link GrapeException}
     */
    public record Request(int collectionId, Mode mode, long bytesBefore, CompletableFuture<Boolean> outcome) {}

    /** Returns the request with a client-chosen id, or null. */
    public synchronized @Nullable Request find(long requestId) {
        return requests.get(requestId);
    }

    /** Queues a request, unless one has this id already, and returns it. */
    public synchronized Request submit(long requestId, int collectionId, Mode mode, long bytesBefore) {
        if (requests.size() == MAX_REQUESTS) {
            requests.pollFirstEntry();
        }
        hasPending = true;
        return requests.computeIfAbsent(
                requestId, _ -> new Request(collectionId, mode, bytesBefore, new CompletableFuture<>()));
    }

    /** Returns whether {@link #next} may return a request. Takes no lock. */
    public boolean hasPending() {
        return hasPending;
    }

    /** Returns the oldest request without an outcome, or null. */
    public synchronized @Nullable Request next() {
        Request next = requests.values().stream()
                .filter(request -> !request.outcome().isDone())
                .findFirst()
                .orElse(null);
        hasPending = next != null;
        return next;
    }

    /** Fails every request that has no outcome yet. */
    public synchronized void failAll(FaultException cause) {
        var failure = cause.withMessage(cause.getMessage() + "; free some disk space and retry");
        requests.values().forEach(request -> request.outcome().completeExceptionally(failure));
    }
}
