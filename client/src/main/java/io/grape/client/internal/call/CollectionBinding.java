package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.WriteCall;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Bm25;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.json.RecordedBm25;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Names;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.stage.Stage;
import io.grape.model.strict.SourceRequest;
import io.grape.model.strict.StrictRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the collection that a {@link io.grape.client.CollectionClient} refers to, and repeats a call if the cache was stale.
 *
 * <p>A binding made by name sends the hash of that name with the collection id. A group rejects the request if the
 * collection no longer has the name, so the cache needs no expiry. Under strict mode, the hash also covers the version
 * of the schema. Thread-safe.
 */
public final class CollectionBinding {

    private static final long LAGGING_REPLICA_DELAY_NS = 2_000_000;
    private static final Set<ErrorCode> SCHEMA_ERRORS = Set.of(
            ErrorCode.UNKNOWN_VECTOR,
            ErrorCode.DIMENSION_MISMATCH,
            ErrorCode.BAD_REQUEST,
            ErrorCode.FILTER_TOO_WIDE,
            ErrorCode.RATE_LIMITED,
            ErrorCode.STRICT_MODE_VIOLATION);

    private final CatalogClient catalog;
    private final @Nullable String name;
    private final long nameHash;
    private final AtomicReference<@Nullable ModelClaims> claimsOfNextUpdate = new AtomicReference<>();
    private volatile CollectionInfo cached;

    /** @param name the name or alias to follow, or null to stay with the given collection */
    public CollectionBinding(CatalogClient catalog, @Nullable String name, CollectionInfo collection) {
        this.catalog = catalog;
        this.name = name;
        this.nameHash = name == null ? RequestView.ANY_NAME : Names.hash(name);
        this.cached = Objects.requireNonNull(collection, "collection");
    }

    public CollectionInfo cached() {
        return cached;
    }

    /** Returns the target of a request that cannot carry the name hash. Blocks if this binding follows a name. */
    public CollectionInfo resolve() {
        return name == null ? cached : refresh();
    }

    /** Looks the collection up again. Blocks. */
    public CollectionInfo refresh() {
        return remember(name == null ? catalog.refresh(cached) : catalog.get(name));
    }

    /** Like {@link #refresh}, but needs no data group and gives no counts if the collection has shard keys. */
    public CollectionInfo refreshDefinition() {
        CollectionInfo old = cached;
        if (old.schema().sharding() == Sharding.BY_ID) {
            return refresh();
        }
        return catalog.findKeyed(name == null ? old.name() : name)
                .filter(found -> name != null || found.id() == old.id())
                .map(this::remember)
                .orElseGet(this::refresh);
    }

    /** Returns a binding that stays with the collection that this one refers to now. May block. */
    public CollectionBinding fixed() {
        return name == null ? this : new CollectionBinding(catalog, null, refreshDefinition());
    }

    /** Changes the schema, and repeats the change if a restore replaces the collection meanwhile. Blocks. */
    public CollectionInfo alter(List<SchemaChange> changes) {
        CollectionInfo used = resolve();
        while (true) {
            try {
                return remember(catalog.alter(used, changes));
            } catch (GrapeException failure) {
                CollectionInfo current = mayHaveMoved(failure) ? resolve() : used;
                if (current.id() == used.id()) {
                    throw failure;
                }
                used = current;
            }
        }
    }

    public CollectionInfo remember(CollectionInfo collection) {
        cached = collection;
        return collection;
    }

    /**
     * Starts a read. One that is a single stage needs no thread, unless its reply is large or it has to be repeated.
     *
     * @param onlyStage the only stage that {@code read} sends, or null if that is not known
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only forwards cancellation.
    public <T> CompletableFuture<T> readAsync(
            RequestRouter router,
            ReadOptions options,
            AsyncReads threads,
            @Nullable Stage onlyStage,
            Function<QueryCall, T> read) {
        long deadlineNs = System.nanoTime() + router.timeoutNs();
        QueryCall call = new QueryCall(router, cached, nameHash, options, deadlineNs);
        if (onlyStage == null || options.heapListener() != null || call.isStrict()) {
            return threads.start(() -> read(router, options, read), router.timeoutNs());
        }
        CompletableFuture<Boolean> reply = call.start(onlyStage);
        CompletableFuture<T> result = new CompletableFuture<>();
        result.whenComplete((value, failure) -> reply.cancel(false));
        reply.whenComplete((isComplete, failure) -> {
            if (failure == null && isComplete) {
                AsyncReads.complete(result, () -> read.apply(call));
            } else if (failure == null || (failure instanceof GrapeException error && mayHaveMoved(error))) {
                QueryCall started = failure == null ? call : null;
                threads.resume(
                        result, () -> read(router, options, read, deadlineNs, started), deadlineNs - System.nanoTime());
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Runs a read on the calling thread. */
    public <T> T read(RequestRouter router, ReadOptions options, Function<QueryCall, T> read) {
        return read(router, options, read, System.nanoTime() + router.timeoutNs(), null);
    }

    /** @param started the first attempt, if it has already received a reply */
    private <T> T read(
            RequestRouter router,
            ReadOptions options,
            Function<QueryCall, T> read,
            long deadlineNs,
            @Nullable QueryCall started) {
        CollectionInfo used = cached;
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return read.apply(
                        isFirst && started != null
                                ? started
                                : new QueryCall(router, used, nameHash, options, deadlineNs));
            } catch (GrapeException failure) {
                if (failure.code() == ErrorCode.STRICT_MODE_VIOLATION) {
                    used = withNewSchema(used, failure);
                } else if (isFirst && name != null && failure.code() == ErrorCode.UNKNOWN_COLLECTION) {
                    // A restore may have replaced this collection, or another in which the read looks points up.
                    used = refreshDefinition();
                } else if (mayHaveMoved(failure)) {
                    used = retarget(used, failure, deadlineNs);
                } else {
                    throw failure;
                }
            }
        }
    }

    /** Starts an update. Invalid operations throw directly, except on the polling thread. */
    public CompletableFuture<WriteResult> update(RequestRouter router, List<Update> operations, SourceRequest source) {
        UpdateAttempts attempts = new UpdateAttempts(router, operations, source);
        if (KeyedWrites.hasFallback(operations)) {
            attempts.restartInBackground(() -> cached);
        } else {
            try {
                attempts.start(cached, operations);
            } catch (RuntimeException invalid) {
                if (attempts.claims.isEmpty()) {
                    throw invalid;
                }
                attempts.fail(invalid);
            }
        }
        return attempts.result;
    }

    /** Makes the next update withdraw these records if it is rejected. */
    public void claimForNextUpdate(ModelClaims claims) {
        claimsOfNextUpdate.set(claims);
    }

    /** Checks an update against the cached schema, without sending it. Blocks. */
    public void checkUpdate(RequestRouter router, List<Update> operations, SourceRequest source) {
        var unused = prepare(
                router, cached, KeyedWrites.resolveFallbacks(operations, key -> hasShardKey(router, key)), source);
    }

    private static UpdateWrite prepare(
            RequestRouter router, CollectionInfo used, List<Update> resolved, SourceRequest source) {
        StrictRules strict = StrictRules.of(used.schema(), source);
        if (strict != null) {
            strict.checkUpdates(resolved);
        }
        List<Update> withOptions = resolved.stream()
                .map(operation -> RecordedBm25.resolve(operation, used.schema()))
                .toList();
        return UpdateWrite.of(used, withOptions, router.table());
    }

    /** Texts get their options from the cached schema, so a group must reject them if that is outdated. */
    private long requestHash(CollectionInfo used, List<Update> operations) {
        boolean hasText = false;
        for (Update operation : operations) {
            for (Point point : Updates.points(operation)) {
                hasText = hasText || point.vectors().values().stream().anyMatch(Vector.Text.class::isInstance);
            }
        }
        boolean usesRecord = hasText && RecordedBm25.isAnyRecorded(used.schema());
        return usesRecord ? nameHash ^ used.schema().version() : StrictMode.requestHash(nameHash, used.schema());
    }

    private boolean hasShardKey(RequestRouter router, ShardKey key) {
        return read(router, ReadOptions.DEFAULT, call -> call.coordinator().hasShardKey(key));
    }

    private boolean mayHaveMoved(GrapeException failure) {
        return failure.code() == ErrorCode.STALE_CATALOG
                || (name != null && failure.code() == ErrorCode.UNKNOWN_COLLECTION);
    }

    /** Returns the collection for another attempt if the schema that rejected a request is outdated, or else throws. */
    private CollectionInfo withNewSchema(CollectionInfo used, GrapeException invalid) {
        CollectionInfo current = refreshDefinition();
        if (current.id() == used.id() && current.schema().equals(used.schema())) {
            throw invalid;
        }
        return current;
    }

    /** Returns the collection for another attempt, or throws if there is no reason or no time for one. */
    private CollectionInfo retarget(CollectionInfo used, GrapeException failure, long deadlineNs) {
        CollectionInfo current = refreshDefinition();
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
     * (see {@link WriteCall}) or a vector, or its collection was dropped.
     */
    private final class UpdateAttempts {
        final CompletableFuture<WriteResult> result = new CompletableFuture<>();
        private final RequestRouter router;
        private final List<Update> operations;
        private final SourceRequest source;
        private final long deadlineNs;
        private final ModelClaims claims;

        /** A definition that recording BM25 options has not changed, because the feature version is too low. */
        private @Nullable CollectionInfo afterRecording;

        UpdateAttempts(RequestRouter router, List<Update> operations, SourceRequest source) {
            this.router = router;
            this.operations = operations;
            this.source = source;
            ModelClaims made = claimsOfNextUpdate.get() == null ? null : claimsOfNextUpdate.getAndSet(null);
            this.claims = made != null ? made : new ModelClaims(router, catalog);
            this.deadlineNs = System.nanoTime() + router.timeoutNs();
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The dependent stages only forward outcomes.
        void start(CollectionInfo used, List<Update> resolved) {
            WriteCall call = new WriteCall(router, requestHash(used, resolved), result::isDone);
            CompletableFuture<WriteResult> attempt;
            try {
                UpdateWrite write = prepare(router, used, resolved, source);
                Map<String, Bm25> unrecorded = ModelClaims.unrecordedTexts(resolved, used);
                if (!unrecorded.isEmpty() && !used.equals(afterRecording)) {
                    restartInBackground(() -> record(used, unrecorded));
                    return;
                }
                attempt = call.start(write);
            } catch (ModelException invalid) {
                if (!SCHEMA_ERRORS.contains(invalid.code())) {
                    throw invalid;
                }
                if (router.core().isPollingThread()) {
                    restartInBackground(() -> withNewSchema(used, invalid));
                } else {
                    start(withNewSchema(used, invalid), resolved);
                }
                return;
            }
            attempt.whenComplete((value, failure) -> {
                if (failure == null) {
                    complete(value);
                } else if (failure instanceof GrapeException error && mayHaveMoved(error)) {
                    restartInBackground(() -> retarget(used, error, deadlineNs));
                } else if (failure instanceof UpdateException error && call.hasStaleVector() && error.hadNoEffect()) {
                    restartInBackground(() -> withNewSchema(used, error));
                } else {
                    fail(failure);
                }
            });
        }

        private CollectionInfo record(CollectionInfo used, Map<String, Bm25> options) {
            CollectionInfo current = refreshDefinition();
            if (current.id() != used.id() || !current.schema().equals(used.schema())) {
                return current;
            }
            options.forEach((vector, first) -> claims.recordBm25(current, vector, first));
            CollectionInfo recorded = refreshDefinition();
            boolean isUnchanged =
                    recorded.id() == used.id() && recorded.schema().equals(used.schema());
            afterRecording = isUnchanged ? recorded : null;
            return recorded;
        }

        /** A write whose conditions skipped every point has stored no text, so it must leave no record either. */
        private void complete(WriteResult value) {
            finish(value.changed() == 0, result::completeExceptionally, () -> result.complete(value));
        }

        void fail(Throwable failure) {
            boolean mayHaveEffect =
                    result.isDone() || (failure instanceof UpdateException error && !error.hadNoEffect());
            finish(!mayHaveEffect, failure::addSuppressed, () -> result.completeExceptionally(failure));
        }

        private void finish(boolean storedNothing, Consumer<GrapeException> onFailedWithdrawal, Runnable completion) {
            if (claims.isEmpty() || !storedNothing) {
                completion.run();
                return;
            }
            Thread.ofVirtual().name("grape-lookup").start(() -> {
                try {
                    claims.withdraw(onFailedWithdrawal);
                } finally {
                    completion.run();
                }
            });
        }

        /** The lookup blocks, which the polling thread must not. */
        private void restartInBackground(Supplier<CollectionInfo> lookup) {
            Thread.ofVirtual().name("grape-lookup").start(() -> {
                try {
                    CollectionInfo current = lookup.get();
                    if (!result.isDone()) {
                        start(current, KeyedWrites.resolveFallbacks(operations, key -> hasShardKey(router, key)));
                    }
                } catch (RuntimeException failure) {
                    fail(failure);
                }
            });
        }
    }
}
