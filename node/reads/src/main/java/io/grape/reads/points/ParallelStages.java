package io.grape.reads.points;

import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.stage.StageExecutor;
import io.grape.model.stage.StageResult;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides the stages of one request between its thread and the helpers of {@link LocalWorkers}. Each thread takes the next
 * stage that has not been started, and reads the same snapshot through a view of its own.
 */
final class ParallelStages {
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Executes stages by their index, on one thread. */
    record Runner(IntFunction<StageResult> stages, PayloadSearcher searcher) implements AutoCloseable {
        @Override
        public void close() {
            searcher.close();
        }
    }

    /** Opens a runner on a view. Thread-safe. */
    @FunctionalInterface
    interface Runners {
        Runner open(StoreView view, WorkMeter meter, LongConsumer onGrowth);
    }

    private final Thread owner = Thread.currentThread();
    private final List<CompletableFuture<StageResult>> results = new ArrayList<>();
    private final Runners runners;
    private final ResultReservation reservation;
    private final int maxBytes;
    private final AtomicInteger nextStage = new AtomicInteger();
    private final AtomicLong rowsReadByHelpers = new AtomicLong();
    private long resultBytes;
    private volatile boolean isEnded;

    ParallelStages(int count, Runners runners, ResultReservation reservation, int maxBytes) {
        for (int stage = 0; stage < count; stage++) {
            results.add(new CompletableFuture<>());
        }
        this.runners = runners;
        this.reservation = reservation;
        this.maxBytes = maxBytes;
    }

    /** Runs all stages, and appends their results in order. Call once, on the thread that created this object. */
    void run(CollectionRead read, ReadMeter meter, @Nullable LocalWorkers helpers, List<StageResult> out) {
        try {
            if (helpers != null && results.size() > 1) {
                recruit(
                        helpers,
                        new LocalWorkers.Snapshot(
                                read.groupId(),
                                read.collection(),
                                read.view().sequence(),
                                read.view().columns()));
            }
            try (Runner runner = runners.open(read.view(), meter, newGrowthListener())) {
                for (int i = nextStage.getAndIncrement(); i < results.size(); i = nextStage.getAndIncrement()) {
                    results.get(i).complete(runner.stages().apply(i));
                }
            }
            results.forEach(result -> out.add(await(result, meter)));
        } finally {
            end();
            meter.trace().addRowsRead(rowsReadByHelpers.get());
        }
    }

    private void recruit(LocalWorkers helpers, LocalWorkers.Snapshot snapshot) {
        BooleanSupplier mayContinue = () -> !isEnded && !helpers.hasWaitingReads();
        int threads = 1;
        while (threads < results.size()
                && helpers.tryHelp(snapshot, () -> !isEnded, (view, meter) -> help(view, meter, mayContinue))) {
            threads++;
        }
    }

    private void help(StoreView view, WorkMeter meter, BooleanSupplier mayContinue) {
        try (Runner runner = runners.open(view, meter, newGrowthListener())) {
            while (mayContinue.getAsBoolean()) {
                int stage = nextStage.getAndIncrement();
                if (stage >= results.size()) {
                    return;
                }
                long rowsBefore = view.rowsRead();
                try {
                    StageResult result = runner.stages().apply(stage);
                    rowsReadByHelpers.addAndGet(view.rowsRead() - rowsBefore);
                    results.get(stage).complete(result);
                } catch (RuntimeException | Error failure) {
                    results.get(stage).completeExceptionally(failure);
                    nextStage.set(results.size());
                } finally {
                    LockSupport.unpark(owner);
                }
            }
        }
    }

    /** Charges the meter while it waits, so that the read can be stopped, and passes its turn to a helper that has lost its own. */
    private static StageResult await(CompletableFuture<StageResult> result, ReadMeter meter) {
        while (!result.isDone()) {
            meter.charge(LocalWorkers.TURN_BYTES);
            if (!result.isDone()) {
                LockSupport.parkNanos(CHECK_INTERVAL_NS);
            }
        }
        try {
            return result.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /** Returns the listener of one runner, which reports the size of its own results. */
    private LongConsumer newGrowthListener() {
        AtomicLong reportedBytes = new AtomicLong();
        return bytes -> grow(bytes - reportedBytes.getAndSet(bytes));
    }

    private synchronized void grow(long bytes) {
        resultBytes += bytes;
        if (resultBytes > maxBytes) {
            throw StageExecutor.tooLarge(resultBytes, maxBytes);
        }
        if (!isEnded) {
            reservation.growTo(resultBytes);
        }
    }

    /** Takes the lock, so that no helper extends the reservation after its owner has released it. */
    private synchronized void end() {
        isEnded = true;
    }
}
