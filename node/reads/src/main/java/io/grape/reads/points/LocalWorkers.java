package io.grape.reads.points;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.LoadShedder;
import io.grape.common.NonBlocking;
import io.grape.common.security.Principal;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.trace.RequestTracer;
import io.grape.model.stage.GroupResult;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageSize;
import io.grape.platform.Counters;
import io.grape.store.catalog.Collection;
import io.grape.store.group.StoreReaderCache;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.agrona.ErrorHandler;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads on threads other than the {@linkplain QueryWorker query workers}: on the threads that received them, and
 * on helpers that take over some stages of a query while processors are idle.
 *
 * <p>A thread needs one of a fixed number of <i>turns</i> to run. A long read passes its turn on at intervals, so waiting
 * reads share the processors in rotation. No more reads wait here than a {@link LoadShedder} would leave alone. Beyond
 * that, and while the {@link QueryPool} has a backlog, reads are declined, so that the pool schedules any overload.
 *
 * <p>Thread-safe.
 */
public final class LocalWorkers implements AutoCloseable {
    /** The work after which a read lets a waiting one run. Most searches need less. */
    static final long TURN_BYTES = 4 << 20;

    /** Larger results are declined, because only a session accounts for their copies on the way to the caller. */
    public static final int MAX_REPLY_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 256, 1 << 20, 16 << 20);

    private static final ThreadFactory HELPERS =
            Thread.ofVirtual().name("grape-query-helper").factory();

    private final Counters<QueryCounter> counters;
    private final RequestTracer tracer;
    private final QueryContext context;
    private final ErrorHandler errors;
    private final int turnCount;
    private final Semaphore turns;

    /** A read holds a place while it runs or waits for a turn. */
    private final Semaphore places;

    /** Used as a stack, so that a light load keeps reusing the same buffers. */
    private final Deque<Lane> spareLanes = new ConcurrentLinkedDeque<>();

    private volatile boolean isClosed;

    /**
     * Creates workers that start no thread until a query needs a helper.
     *
     * @param turnCount number of reads that may run at once
     * @param errors receives unexpected exceptions
     */
    public LocalWorkers(QueryPool pool, QueryContext context, int turnCount, ErrorHandler errors) {
        this.counters = pool.counters();
        this.tracer = pool.tracer();
        this.context = context.withHelpers(this, MAX_REPLY_BYTES);
        this.errors = errors;
        this.turnCount = turnCount;
        this.turns = new Semaphore(turnCount, true);
        this.places = new Semaphore(turnCount + LoadShedder.SHORT_QUEUE);
    }

    /** Returns whether a read would be accepted now. */
    public boolean hasCapacity() {
        return !isClosed && places.availablePermits() > 0 && counters.get(QueryCounter.PENDING) <= turnCount;
    }

    /**
     * Executes an authorized read whose consistency level is met. An interrupt stops it, and remains set.
     *
     * @param request a {@code Query} without a body, which stands for the stages
     * @param isAuthorized tests whether the caller's key is still valid
     * @param arrivalNs when the read arrived, by {@link System#nanoTime}; its timeout counts from then
     * @return the results, or null if the read was declined, stopped or rejected
     */
    public @Nullable GroupResult execute(
            RequestView request, Principal caller, List<Stage> stages, BooleanSupplier isAuthorized, long arrivalNs) {
        // All waiting reads take turns here, and long ones would hold their memory together.
        int maxBytes = Math.min(ReadMeter.LONG_REQUEST_BYTES, context.limits().maxMessageLength());
        if (!StageSize.fits(stages, maxBytes) || !hasCapacity() || !places.tryAcquire()) {
            return null;
        }
        Lane lane = null;
        counters.increment(QueryCounter.PENDING_LOCALLY);
        try {
            long deadlineNs = arrivalNs + TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
            if (NonBlocking.isCurrent() ? !tryTakeTurn() : !awaitTurn(deadlineNs)) {
                return null;
            }
            lane = takeLane(isAuthorized, deadlineNs);
            return lane.run(request, caller, stages, arrivalNs);
        } finally {
            counters.add(QueryCounter.PENDING_LOCALLY, -1);
            release(lane);
        }
    }

    /**
     * Runs a short read on the caller's thread. Returns null instead if the workers are busy or closed, or if a
     * {@link NonBlocking} thread needs more than one slice.
     */
    public <T> @Nullable T tryRun(BiFunction<QueryContext, WorkMeter, @Nullable T> read) {
        if (!hasCapacity() || !places.tryAcquire()) {
            return null;
        }
        try {
            return read.apply(context, NonBlocking.isCurrent() ? oneSlice() : WorkMeter.UNLIMITED);
        } catch (GrapeException stopped) {
            // The caller's session repeats the read, and reports any error that lasts.
            return null;
        } finally {
            places.release();
        }
    }

    private static WorkMeter oneSlice() {
        MutableLong chargedBytes = new MutableLong();
        return bytes -> {
            if (chargedBytes.addAndGet(bytes) >= QueryWorker.SLICE_BYTES) {
                throw Lane.stopped();
            }
        };
    }

    /**
     * Starts a helper if a processor is idle. It calls {@code task} with a view of the given snapshot, unless that is no longer
     * available.
     *
     * @param isWanted stops the helper at the end of a slice once it returns false
     */
    boolean tryHelp(Snapshot snapshot, BooleanSupplier isWanted, BiConsumer<StoreView, WorkMeter> task) {
        if (isClosed || turns.availablePermits() <= counters.get(QueryCounter.PENDING) || !places.tryAcquire()) {
            return false;
        }
        if (!tryTakeTurn()) {
            places.release();
            return false;
        }
        Lane lane = takeLane(isWanted, System.nanoTime() + Long.MAX_VALUE);
        counters.increment(QueryCounter.HELPERS);
        HELPERS.newThread(() -> lane.help(snapshot, task)).start();
        return true;
    }

    /** Identifies the state of a collection that a read has pinned. */
    record Snapshot(int groupId, Collection collection, long sequence, List<Column> columns) {}

    /** Returns whether a helper should give its turn up. */
    boolean hasWaitingReads() {
        return turns.hasQueuedThreads();
    }

    private boolean tryTakeTurn() {
        return !hasWaitingReads() && turns.tryAcquire();
    }

    private boolean awaitTurn(long deadlineNs) {
        long startNs = System.nanoTime();
        try {
            if (!turns.tryAcquire(deadlineNs - startNs, TimeUnit.NANOSECONDS)) {
                counters.increment(QueryCounter.EXPIRED);
                return false;
            }
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            counters.increment(QueryCounter.CANCELLED);
            return false;
        }
        if (System.nanoTime() - startNs > LoadShedder.TARGET_DELAY_NS) {
            counters.increment(QueryCounter.LATE);
        }
        return true;
    }

    private Lane takeLane(BooleanSupplier isWanted, long deadlineNs) {
        Lane lane = Objects.requireNonNullElseGet(spareLanes.pollFirst(), Lane::new);
        lane.isWanted = isWanted;
        lane.deadlineNs = deadlineNs;
        lane.hasTurn = true;
        lane.sliceBytes = 0;
        lane.turnBytes = 0;
        return lane;
    }

    private void release(@Nullable Lane lane) {
        if (lane != null) {
            boolean hasTurn = lane.hasTurn;
            lane.isWanted = () -> false;
            spareLanes.addFirst(lane);
            if (hasTurn) {
                turns.release();
            }
        }
        places.release();
    }

    /** Stops the running reads and waits for them, after which no thread accesses a store through this object. */
    @Override
    public void close() {
        isClosed = true;
        places.acquireUninterruptibly(turnCount + LoadShedder.SHORT_QUEUE);
    }

    /** The readers and buffers of one running read. Belongs to one thread at a time. */
    private final class Lane implements ReadMeter {
        private final StageReader reader = new StageReader(context);
        private final StoreReaderCache<StoreView> helperViews =
                new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
        private final RequestTrace trace = new RequestTrace(tracer);
        private BooleanSupplier isWanted = () -> false;
        private long deadlineNs;
        private long sliceBytes;
        private long turnBytes;
        private boolean hasTurn;

        @Nullable
        GroupResult run(RequestView request, Principal caller, List<Stage> stages, long arrivalNs) {
            AtomicReference<@Nullable GroupResult> result = new AtomicReference<>();
            ReadHandler handler = (_, group, _) -> reader.read(request, caller, stages, group, this, result::set);
            trace.begin(request, request.groupId(), System.nanoTime() - arrivalNs);
            trace.resume();
            ErrorCode outcome;
            try {
                outcome = new ReadDispatcher(context.groups(), _ -> handler).execute(request, request.groupId(), this);
            } catch (GrapeException rejection) {
                outcome = rejection.code();
            } catch (RuntimeException | AssertionError | StackOverflowError failure) {
                errors.onError(failure);
                outcome = ErrorCode.INTERNAL;
            }
            trace.pause();
            trace.finish(outcome);
            return outcome == ErrorCode.OK ? result.get() : null;
        }

        void help(Snapshot snapshot, BiConsumer<StoreView, WorkMeter> task) {
            try {
                StoreView view = helperViews
                        .get(snapshot.groupId(), snapshot.collection())
                        .begin();
                try {
                    if (view.columns().equals(snapshot.columns()) && view.rewindTo(snapshot.sequence())) {
                        task.accept(view, this);
                    }
                } finally {
                    view.end();
                }
            } catch (RuntimeException _) {
                // The task reports the failure of a stage to its read, which itself runs all that no helper has taken.
            } finally {
                release(this);
            }
        }

        @Override
        public void charge(long bytes) {
            sliceBytes += bytes;
            if (sliceBytes >= QueryWorker.SLICE_BYTES) {
                endSlice();
            }
        }

        private void endSlice() {
            if (NonBlocking.isCurrent()) {
                throw stopped();
            }
            turnBytes += sliceBytes;
            sliceBytes = 0;
            if (System.nanoTime() - deadlineNs >= 0) {
                counters.increment(QueryCounter.EXPIRED);
                throw new GrapeException(ErrorCode.TIMED_OUT, "the read did not finish within its timeout");
            }
            if (isClosed || Thread.currentThread().isInterrupted() || !isWanted.getAsBoolean()) {
                counters.increment(QueryCounter.CANCELLED);
                throw stopped();
            }
            if (turnBytes >= TURN_BYTES && hasWaitingReads()) {
                passTurn();
            }
        }

        private void passTurn() {
            turnBytes = 0;
            turns.release();
            hasTurn = awaitTurn(deadlineNs);
            if (!hasTurn) {
                throw stopped();
            }
        }

        private static GrapeException stopped() {
            return new GrapeException(ErrorCode.BACK_PRESSURE, "the read was stopped; retry it");
        }

        @Override
        public boolean isTentative() {
            return true;
        }

        @Override
        public RequestTrace trace() {
            return trace;
        }
    }
}
