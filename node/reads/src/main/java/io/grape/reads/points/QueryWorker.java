package io.grape.reads.points;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.HandlerRegistry;
import io.grape.engine.trace.RequestTrace;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroups;
import io.grape.vectors.search.WorkMeter;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads of a {@link QueryPool} on one thread, and lets short reads pass long ones.
 *
 * <p>This is a multilevel feedback queue whose context switch is a method call. A read that starts on an idle worker
 * has no work limit. After each slice of its work, its {@link WorkMeter} runs waiting reads of lower levels on the
 * same stack, with their own handlers and within the budget of their level. A read that exceeds that budget is stopped
 * and queued at the next level. Each lower level receives at most as much work as the interrupted read, which therefore
 * cannot starve. Work is counted in bytes instead of time, so scheduling is deterministic.
 */
public final class QueryWorker implements Agent {
    static final long SLICE_BYTES = 512 << 10;
    private static final long[] BUDGET_BYTES = {4L << 20, 64L << 20, 1L << 30, Long.MAX_VALUE};
    /**
     * A read yields to a level once it has used this multiple of the level's budget. Reads of similar cost therefore
     * do not interrupt each other, and restarts waste little work.
     */
    private static final int YIELD_AFTER_BUDGETS = 4;
    /** The cost of decoding and replying, which handlers do not charge. */
    private static final long READ_OVERHEAD_BYTES = 32 << 10;

    private static final int TOP_LEVEL = QueryPool.LEVELS - 1;

    @SuppressWarnings("StaticAssignmentOfThrowable") // has no stack trace
    private static final ReadStopped STOPPED = new ReadStopped();

    private final QueryPool pool;
    private final Setup setup;
    private final Lane[] lanes = new Lane[QueryPool.LEVELS];
    private int nextLevel;

    /**
     * The role and the callbacks of a worker.
     *
     * @param name the agent's role name
     * @param isControl whether it serves status, routing and listing requests instead of reads of points
     * @param onNestedRead wakes the threads that send replies, because a long read delays the end of the duty cycle
     * @param errors receives unexpected exceptions, each of which fails one read
     */
    public record Setup(String name, boolean isControl, Runnable onNestedRead, ErrorHandler errors) {}

    /** Creates a worker, which takes a new set of handlers for each level. */
    public QueryWorker(
            QueryPool pool, Setup setup, HostedGroups groups, Supplier<HandlerRegistry<ReadHandler>> handlers) {
        this(pool, setup, () -> new ReadDispatcher(groups, handlers.get()::get));
    }

    QueryWorker(QueryPool pool, Setup setup, Supplier<ReadExecutor> executors) {
        this.pool = pool;
        this.setup = setup;
        for (int level = setup.isControl() ? TOP_LEVEL : 0; level <= TOP_LEVEL; level++) {
            lanes[level] = new Lane(level, executors.get());
        }
    }

    /** Returns the role name of the worker with a zero-based index. */
    public static String name(int index) {
        return index == 0 ? "query" : "query-" + index;
    }

    @Override
    @HotPath
    public int doWork() {
        QueuedRead read = setup.isControl() ? pool.poll(QueryPool.CONTROL) : pollLevelsInTurn();
        if (read == null) {
            return 0;
        }
        lanes[TOP_LEVEL].run(read);
        return 1;
    }

    @HotPath
    private @Nullable QueuedRead pollLevelsInTurn() {
        QueuedRead read = null;
        for (int i = 0; i < QueryPool.LEVELS && read == null; i++) {
            read = pool.poll(nextLevel);
            nextLevel = (nextLevel + 1) % QueryPool.LEVELS;
        }
        return read;
    }

    @Override
    public String roleName() {
        return setup.name();
    }

    /** Runs one read at a time within the budget of a level. */
    private final class Lane implements ReadMeter {
        private final int level;
        private final ReadExecutor executor;
        private @Nullable QueuedRead current;
        private long usedBytes;
        private long sliceBytes;
        /** The work that this lane may do before an interrupted read continues. Negative after an overrun. */
        private long creditBytes;

        private boolean isStopped;

        Lane(int level, ReadExecutor executor) {
            this.level = level;
            this.executor = executor;
        }

        @HotPath
        void run(QueuedRead read) {
            current = read;
            usedBytes = 0;
            sliceBytes = 0;
            isStopped = false;
            read.trace.resume();
            try {
                ErrorCode code = pool.start(read);
                read.outcome = code == ErrorCode.OK ? executor.execute(read.request, read.groupId, this) : code;
            } catch (RuntimeException | AssertionError | StackOverflowError failure) {
                if (!isStopped) {
                    read.outcome = reject(read.request, failure);
                }
            }
            current = null;
            read.trace.pause();
            if (read.outcome == null) {
                read.trace.clearPlan();
            } else {
                read.trace.finish(read.outcome);
            }
            pool.finish(read);
        }

        @Override
        @HotPath
        public RequestTrace trace() {
            return Objects.requireNonNull(current).trace;
        }

        @Override
        @HotPath
        public boolean isRestarted() {
            return Objects.requireNonNull(current).level > 0;
        }

        private ErrorCode reject(RequestView request, Throwable failure) {
            if (failure instanceof GrapeException rejection) {
                return request.reject(rejection);
            }
            setup.errors().onError(failure);
            return ErrorCode.INTERNAL;
        }

        @Override
        @HotPath
        public void charge(long bytes) {
            sliceBytes += bytes;
            if (sliceBytes >= SLICE_BYTES) {
                endSlice(Objects.requireNonNull(current));
            }
        }

        @HotPath
        private void endSlice(QueuedRead read) {
            long bytes = sliceBytes;
            sliceBytes = 0;
            usedBytes += bytes;
            ErrorCode code = pool.checkWanted(read);
            if (code != ErrorCode.OK || usedBytes > BUDGET_BYTES[level]) {
                read.outcome = code == ErrorCode.OK ? null : code;
                isStopped = true;
                throw STOPPED;
            }
            for (int lower = 0; lower < level && !setup.isControl(); lower++) {
                // A read that was restarted is already known to be long.
                if (lower < read.level - 1 || usedBytes >= YIELD_AFTER_BUDGETS * BUDGET_BYTES[lower]) {
                    lanes[lower].runWaiting(bytes, read.trace);
                }
            }
        }

        @HotPath
        private void runWaiting(long grantedBytes, RequestTrace interrupted) {
            creditBytes = Math.min(creditBytes + grantedBytes, BUDGET_BYTES[level]);
            while (creditBytes > 0) {
                QueuedRead read = pool.poll(level);
                if (read == null) {
                    return;
                }
                interrupted.pause();
                run(read);
                interrupted.resume();
                creditBytes -= Math.min(usedBytes + sliceBytes, BUDGET_BYTES[level]) + READ_OVERHEAD_BYTES;
                setup.onNestedRead().run();
            }
        }
    }

    /** Unwinds a handler. Has no stack trace or other state, so one instance serves all threads. */
    private static final class ReadStopped extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ReadStopped() {
            super("the read was stopped", null, false, false);
        }
    }
}
