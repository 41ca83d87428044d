package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.schema.Names;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the collection that a {@link CollectionClient} refers to, and repeats a call if the cache was stale.
 *
 * <p>A binding made by name sends the hash of that name with the collection id. A group rejects the request if the
 * collection no longer has the name, so the cache needs no expiry. Thread-safe.
 */
final class CollectionBinding {
    /** The name hash of a request that refers to a collection by id alone. */
    static final long BY_ID = 0;

    private static final long LAGGING_REPLICA_DELAY_NS = 2_000_000;
    private static final Set<ErrorCode> SCHEMA_ERRORS = Set.of(
            ErrorCode.UNKNOWN_VECTOR, ErrorCode.DIMENSION_MISMATCH, ErrorCode.BAD_REQUEST, ErrorCode.FILTER_TOO_WIDE);

    private final GrapeClient client;
    private final @Nullable String name;
    private final long nameHash;
    private volatile CollectionInfo cached;

    /** @param name the name or alias to follow, or null to stay with the given collection */
    CollectionBinding(GrapeClient client, @Nullable String name, CollectionInfo collection) {
        this.client = client;
        this.name = name;
        this.nameHash = name == null ? BY_ID : Names.hash(name);
        this.cached = Objects.requireNonNull(collection, "collection");
    }

    long nameHash() {
        return nameHash;
    }

    CollectionInfo cached() {
        return cached;
    }

    /** Returns the target of a request that cannot carry the name hash. Blocks if this binding follows a name. */
    CollectionInfo resolve() {
        return name == null ? cached : refresh();
    }

    /** Looks the collection up again. Blocks. */
    CollectionInfo refresh() {
        return remember(
                name == null
                        ? client.catalog().refresh(cached)
                        : client.catalog().get(name));
    }

    CollectionInfo remember(CollectionInfo collection) {
        cached = collection;
        return collection;
    }

    /** Runs a blocking read. */
    <T> T read(Function<CollectionInfo, T> read, long deadlineNs) {
        CollectionInfo used = cached;
        while (true) {
            try {
                return read.apply(used);
            } catch (GrapeException failure) {
                if (!mayHaveMoved(failure)) {
                    throw failure;
                }
                used = retarget(used, failure, deadlineNs);
            }
        }
    }

    /** Starts an update. Invalid operations throw directly, except on the polling thread. */
    CompletableFuture<UpdateResult> update(RequestRouter router, List<Update> operations) {
        UpdateAttempts attempts = new UpdateAttempts(router, operations);
        attempts.start(cached);
        return attempts.result;
    }

    private boolean mayHaveMoved(GrapeException failure) {
        return name != null
                && (failure.code() == ErrorCode.STALE_CATALOG || failure.code() == ErrorCode.UNKNOWN_COLLECTION);
    }

    /** Returns the collection for another attempt, or throws if there is no reason or no time for one. */
    private CollectionInfo retarget(CollectionInfo used, GrapeException failure, long deadlineNs) {
        CollectionInfo current = refresh();
        if (System.nanoTime() - deadlineNs >= 0) {
            throw failure;
        }
        if (current.id() == used.id()) {
            if (failure.code() != ErrorCode.STALE_CATALOG) {
                throw failure;
            }
            // The replica has yet to learn the name, or the alias was switched back.
            LockSupport.parkNanos(LAGGING_REPLICA_DELAY_NS);
        }
        return current;
    }

    /**
     * Repeats an update only if the previous attempt left no trace: it was not sent, every group rejected the name
     * (see {@link UpdateCall}), or its collection was dropped.
     */
    private final class UpdateAttempts {
        final CompletableFuture<UpdateResult> result = new CompletableFuture<>();
        private final RequestRouter router;
        private final List<Update> operations;
        private final long deadlineNs;

        UpdateAttempts(RequestRouter router, List<Update> operations) {
            this.router = router;
            this.operations = operations;
            this.deadlineNs = System.nanoTime() + router.timeoutNs();
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The dependent stages only forward outcomes.
        void start(CollectionInfo used) {
            CompletableFuture<UpdateResult> attempt;
            try {
                attempt = router.update(used, nameHash, operations);
            } catch (ModelException invalid) {
                if (!SCHEMA_ERRORS.contains(invalid.code())) {
                    throw invalid;
                }
                if (client.isPollingThread()) {
                    restartInBackground(() -> withNewSchema(used, invalid));
                } else {
                    start(withNewSchema(used, invalid));
                }
                return;
            }
            result.whenComplete((value, failure) -> attempt.cancel(false));
            attempt.whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else if (failure instanceof GrapeException error && mayHaveMoved(error)) {
                    restartInBackground(() -> retarget(used, error, deadlineNs));
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }

        private CollectionInfo withNewSchema(CollectionInfo used, ModelException invalid) {
            CollectionInfo current = refresh();
            if (current.schema().columns().equals(used.schema().columns())) {
                throw invalid;
            }
            return current;
        }

        /** The lookup blocks, which the polling thread must not. */
        private void restartInBackground(Supplier<CollectionInfo> lookup) {
            Thread.ofVirtual().name("grape-lookup").start(() -> {
                try {
                    CollectionInfo current = lookup.get();
                    if (!result.isDone()) {
                        start(current);
                    }
                } catch (RuntimeException failure) {
                    result.completeExceptionally(failure);
                }
            });
        }
    }
}
