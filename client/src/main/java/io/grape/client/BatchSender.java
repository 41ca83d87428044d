package io.grape.client;

import io.grape.client.PendingWrite.Kind;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.StrictMode.Limit;
import io.grape.model.update.Update;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of a {@link WriteQueue} from one thread, and decides what their replies mean for each write.
 *
 * <p>A batch that one point may have caused to be rejected is checked against the current schema. Its remaining writes
 * return to the queue with half the batch size, until a point that only a node can judge is alone.
 */
final class BatchSender {
    /** The other settings of strict mode that concern writes are quotas, which reject every point. */
    private static final Set<String> LIMITS_OF_ONE_WRITE =
            Set.of(Limit.UPSERT_MAX_BATCHSIZE.member(), StrictMode.MAX_LENGTH, "max_vectors");

    private final RequestRouter router;
    private final ClientCore core;
    private final CollectionInfo initial;
    /** Follows changes of the schema. */
    private final CollectionClient collection;

    private final WriteQueue queue;
    private final BiConsumer<List<PendingWrite>, WriteResult> outcomes;
    private final PointBatch plainPoints;

    /** When a batch last ended with a reply, and when one last ended without. */
    private volatile long answeredNs = System.nanoTime();

    private volatile long unansweredNs = answeredNs;

    /** The client's last sequence number when a batch last ended with an unknown outcome. */
    private volatile long uncertainThrough = Long.MIN_VALUE;

    /** @param outcomes receives writes on the polling thread, with the result of those that have no error */
    BatchSender(
            GrapeClient client,
            CollectionInfo collection,
            WriteQueue queue,
            BiConsumer<List<PendingWrite>, WriteResult> outcomes) {
        this.router = client.router();
        this.core = router.core();
        this.initial = collection;
        this.collection = client.collection(collection);
        this.queue = queue;
        this.outcomes = outcomes;
        this.plainPoints = new PointBatch(Math.max(1, collection.dimension()));
    }

    void start() {
        Thread.ofPlatform().name("grape-ingestor").daemon().start(() -> {
            for (var batch = queue.take(maxPoints()); batch != null; batch = queue.take(maxPoints())) {
                send(batch);
            }
        });
    }

    private int maxPoints() {
        StrictMode strict = StrictMode.of(collection.info().schema());
        long limit = strict == null
                ? StrictMode.UNLIMITED
                : Math.min(strict.limit(Limit.UPSERT_MAX_BATCHSIZE), strict.limit(Limit.WRITE_RATE_LIMIT));
        return Math.clamp(limit, 1, Integer.MAX_VALUE);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only forwards the outcome.
    private void send(List<PendingWrite> batch) {
        batch.forEach(this::failIfStalled);
        failIfOrderIsAtRisk(batch);
        if (batch.stream().allMatch(write -> write.error != null)) {
            end(batch, WriteResult.EMPTY, List.of());
            return;
        }
        CompletableFuture<WriteResult> reply;
        try {
            reply = isPlain(batch) ? sendPlain(batch) : collection.updateAsync(operations(batch));
            core.wakeAgent(); // The batch has lingered already.
        } catch (RuntimeException | Error notSent) {
            if (notSent instanceof GrapeException error && failSuspects(batch, error)) {
                send(batch);
                return;
            }
            reply = CompletableFuture.failedFuture(notSent);
        }
        reply.whenComplete((result, failure) -> {
            if (failure == null) {
                answeredNs = System.nanoTime();
                end(batch, result, List.of());
            } else if (failure instanceof GrapeException error) {
                onError(batch, error);
            } else {
                onError(batch, new GrapeException(ErrorCode.INTERNAL, "cannot send a batch: " + failure, failure));
            }
        });
    }

    /**
     * A point that does not fit the cached schema makes the client look the schema up. If that fails, the error concerns only such
     * points. Returns whether there were any.
     */
    private boolean failSuspects(List<PendingWrite> batch, GrapeException error) {
        if (mayConcernOnePoint(error)) {
            return false;
        }
        List<PendingWrite> suspects = batch.stream()
                .filter(write -> write.error == null && violationOf(write) != null)
                .toList();
        suspects.forEach(write -> write.error = error);
        return !suspects.isEmpty();
    }

    private @Nullable GrapeException violationOf(PendingWrite write) {
        try {
            collection.checkUpdate(List.of(PendingWrite.toUpdate(List.of(write))));
            return null;
        } catch (GrapeException invalid) {
            return invalid;
        }
    }

    /** Without this, closing during an outage would take one timeout for each batch that the memory holds. */
    private void failIfStalled(PendingWrite write) {
        long waitedNs = unansweredNs - Math.max(write.addedNs, answeredNs);
        if (write.error == null && waitedNs / 2 > router.timeoutNs()) {
            write.error = new GrapeException(
                    ErrorCode.TIMED_OUT,
                    "the write was not applied, because no batch has been answered for two request timeouts;"
                            + " check the cluster and add it again");
        }
    }

    /** A group drops a delayed attempt only once it is acknowledged. Waiting for that could deadlock the application's flush. */
    private void failIfOrderIsAtRisk(List<PendingWrite> batch) {
        long sequence = uncertainThrough;
        if (sequence > core.acknowledgementLimit()) {
            var error = new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "the write was not sent, because an earlier one with an unknown outcome could still overwrite it;"
                            + " call SequencedWrites.acknowledgeThrough(" + sequence + ") and add it again");
            batch.stream().filter(write -> write.error == null).forEach(write -> write.error = error);
        }
    }

    private static boolean isPlain(List<PendingWrite> batch) {
        return batch.stream().allMatch(write -> write.kind == Kind.PLAIN);
    }

    /** Sends one message to one group. The router would otherwise divide it, and report one outcome for all parts. */
    private CompletableFuture<WriteResult> sendPlain(List<PendingWrite> batch) {
        plainPoints.clear();
        for (PendingWrite write : batch) {
            if (write.error == null) {
                plainPoints.add(write.idHigh, write.idLow, write.vector, write.payload, write.payloadLength);
            }
        }
        int group = router.table().groupOf(batch.getFirst().shard);
        return router.call(router.request().upsert(initial, plainPoints, null).toGroup(group), ReplyDecoder::upsert);
    }

    /** Returns an operation for each run of upserts or deletes under one key. */
    private static List<Update> operations(List<PendingWrite> batch) {
        Map<@Nullable ShardKey, List<PendingWrite>> runs = new LinkedHashMap<>();
        List<Update> operations = new ArrayList<>();
        for (PendingWrite write : batch) {
            if (write.error == null) {
                List<PendingWrite> run = runs.computeIfAbsent(write.key, key -> new ArrayList<>());
                if (!run.isEmpty() && (run.getFirst().kind == Kind.DELETE) != (write.kind == Kind.DELETE)) {
                    operations.add(PendingWrite.toUpdate(run));
                    run.clear();
                }
                run.add(write);
            }
        }
        runs.values().forEach(run -> operations.add(PendingWrite.toUpdate(run)));
        return operations;
    }

    private void onError(List<PendingWrite> batch, GrapeException error) {
        if (error.code() == ErrorCode.TIMED_OUT || error.code() == ErrorCode.BACK_PRESSURE) {
            unansweredNs = System.nanoTime();
        } else {
            answeredNs = System.nanoTime();
        }
        if (RetryAdvice.of(error.code()) == RetryAdvice.SAME_SEQUENCE) {
            uncertainThrough = core.lastSequence();
        }
        // A batch has several parts if a shard has moved, and some of them may have been applied.
        BitSet appliedShards = appliedShards(error);
        WriteResult result = error instanceof UpdateException update ? update.applied() : WriteResult.EMPTY;
        List<PendingWrite> applied =
                batch.stream().filter(write -> appliedShards.get(write.shard)).toList();
        List<PendingWrite> rest =
                batch.stream().filter(write -> !appliedShards.get(write.shard)).toList();
        // The ids stay reserved until a delayed attempt of this batch can no longer overwrite their next writes.
        Runnable retry = () -> core.afterEarlierWrites(() -> end(applied, result, rest));
        if (error.code() == ErrorCode.NOT_OWNER && isPlain(batch)) {
            rest.forEach(write -> write.kind = Kind.UPSERT); // The collection API follows the shards.
            retry.run();
        } else if (error.code() == ErrorCode.BACK_PRESSURE) {
            // Other users of the client hold its request slots, but an earlier part may have been sent.
            boolean wasSent = error instanceof UpdateException update && !update.hadNoEffect();
            core.schedule(RequestRouter.RETRY_DELAY_NS, wasSent ? retry : () -> end(applied, result, rest));
        } else if (rest.size() > 1 && mayConcernOnePoint(error)) {
            Thread.ofVirtual().name("grape-lookup").start(() -> {
                try {
                    isolate(rest);
                } finally {
                    retry.run();
                }
            });
        } else {
            rest.stream().filter(write -> write.error == null).forEach(write -> write.error = error);
            core.afterEarlierWrites(() -> end(batch, result, List.of()));
        }
    }

    private static BitSet appliedShards(GrapeException error) {
        BitSet applied = new BitSet();
        BitSet others = new BitSet();
        if (error instanceof UpdateException update) {
            update.parts()
                    .forEach(part ->
                            (part.status() == UpdateException.Status.APPLIED ? applied : others).or(part.shards()));
        }
        applied.andNot(others);
        return applied;
    }

    private static boolean mayConcernOnePoint(GrapeException error) {
        return switch (error.code()) {
            case UNKNOWN_COLLECTION -> false;
            case STRICT_MODE_VIOLATION ->
                LIMITS_OF_ONE_WRITE.contains(error.details().subject());
            case RATE_LIMITED -> error.details().retryAfterMs() < 0; // The batch exceeds a full bucket.
            default -> RetryAdvice.of(error.code()) == RetryAdvice.CHANGE_REQUEST;
        };
    }

    /** Fails the writes that are certainly invalid, and halves the batch size for the others. Blocks. */
    private void isolate(List<PendingWrite> rejected) {
        boolean isFirstRejection = rejected.stream().anyMatch(write -> write.maxBatchPoints == Integer.MAX_VALUE);
        rejected.forEach(write -> write.maxBatchPoints = Math.ceilDiv(rejected.size(), 2));
        boolean canCheck = isFirstRejection && tryRefreshSchema();
        for (PendingWrite write : rejected) {
            if (canCheck && write.error == null) {
                write.error = violationOf(write);
            }
        }
    }

    private boolean tryRefreshSchema() {
        try {
            collection.describe();
            return true;
        } catch (GrapeException unavailable) {
            return false; // Halving finds the same points, and the smaller batches report any lasting error.
        }
    }

    private void end(List<PendingWrite> settled, WriteResult result, List<PendingWrite> retried) {
        Runnable report = () -> {
            try {
                outcomes.accept(settled, result);
            } finally {
                queue.end(settled, retried);
            }
        };
        if (core.isPollingThread()) {
            report.run();
        } else {
            core.schedule(0, report);
        }
    }
}
