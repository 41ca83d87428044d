package io.grape.client.internal.session;

import io.grape.codecs.GatewayClientId;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.LoadShedder;
import io.grape.model.stage.LocalLink;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import io.grape.transport.driver.WakeableIdleStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The interface between application threads and the polling thread. A caller acquires a {@link RequestSlot}, encodes
 * a request into it and submits it.
 *
 * <p>The polling thread fills in the session id, correlation id, client id, sequence number and acknowledged sequence
 * number before sending. Thread-safe unless noted otherwise.
 */
public final class ClientCore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCore.class);
    private static final int CLOSE_RETRY_MS = 5_000;
    /** The maximum time for which a new request yields to retries that are waiting for slots. */
    private static final long MAX_YIELD_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long YIELD_POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long RECHECK_WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SessionConfig config;
    private volatile boolean bulkLoad;
    private volatile @Nullable LocalLink localLink;
    private final NanoClock clock;
    final RequestPool pool;
    private final ManyToOneConcurrentArrayQueue<RequestSlot> submissions;
    private final RetryQueue retryQueue = new RetryQueue();
    final ClientView view = new ClientView();
    final LeaderCache leaders = new LeaderCache();
    final WriteWindow window;
    final SessionPool sessions;
    final RequestTracker requests;
    final ReplyAdapter replies;
    private final ClientNetwork network;
    final ClientAgent agent;
    private final AgentRunner runner;
    private final IdleStrategy idle;
    private final AtomicInteger waitingRetries = new AtomicInteger();

    /**
     * Creates a core without starting its polling thread.
     *
     * @param config session settings
     * @param network the transport, which is closed with this core
     * @param clock monotonic clock
     * @param idle idle strategy of the polling thread
     * @param correlationSeed random value that keeps correlation ids distinct from those of other instances
     */
    public ClientCore(
            SessionConfig config, ClientNetwork network, NanoClock clock, IdleStrategy idle, long correlationSeed) {
        this.config = config;
        this.clock = clock;
        this.idle = idle;
        pool = new RequestPool(config.maxInFlight());
        submissions = new ManyToOneConcurrentArrayQueue<>(Math.max(2, config.maxInFlight()));
        window = new WriteWindow(config.firstSequence());
        this.network = network;
        CorrelationIds correlationIds = new CorrelationIds(correlationSeed);
        sessions = new SessionPool(config, network, correlationIds, view, leaders);
        requests = new RequestTracker(config, pool, sessions, correlationIds, window);
        replies = new ReplyAdapter(sessions, requests);
        agent = new ClientAgent();
        runner = new AgentRunner(
                idle,
                failure -> LOG.error("Error on the client polling thread: {}", failure.getMessage(), failure),
                null,
                agent);
    }

    /** See {@link io.grape.client.ClientConfig.Builder#failWithoutQuorum}. */
    public void failWithoutQuorum(IntFunction<@Nullable String> reasonByGroup) {
        requests.missingQuorum(reasonByGroup);
    }

    /** See {@link io.grape.client.ClientConfig.Builder#localLink}. */
    public void setLocalLink(@Nullable LocalLink link) {
        localLink = link;
    }

    /** Returns the link to the node in this process, or null if there is none or reads currently avoid that node. */
    public @Nullable LocalLink localLink() {
        return localLink == null || isClosed() || sessions.avoidsLocalNode(clock.nanoTime()) ? null : localLink;
    }

    /** Returns whether the nodes take this client for a gateway. */
    public boolean isGateway() {
        return GatewayClientId.matches(config.clientId(), config.unorderedWrites());
    }

    /** Returns the key that authorizes a request, or null if a shared client was given none. Must not be modified. */
    public byte @Nullable [] keyOf(@Nullable Credential credential) {
        if (credential != null) {
            return credential.bytes;
        }
        return config.isShared() ? null : config.credentials();
    }

    /** Starts the polling thread. */
    public void start() {
        AgentRunner.startOnThread(runner, task -> {
            Thread thread = new Thread(task, "grape-client");
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Runs one duty cycle on the calling thread. A single-threaded owner calls this repeatedly instead of
     * {@link #start}.
     *
     * @return the amount of work done
     */
    public int doWork() {
        return agent.doWork();
    }

    /**
     * Waits until the first session is open and a shard table has been received.
     *
     * @param timeoutNs maximum time to wait
     * @throws GrapeException with {@code TIMED_OUT}, or with the node's error code if it rejects the session
     *     permanently
     */
    public void awaitSession(long timeoutNs) {
        long deadlineNs = System.nanoTime() + timeoutNs;
        try {
            view.firstSession.get(timeoutNs, TimeUnit.NANOSECONDS);
            view.firstTable.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException timeout) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT,
                    Objects.requireNonNullElseGet(network.problem(), config::describeSilence),
                    timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.TIMED_OUT, "interrupted while connecting", interrupted);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof GrapeException cause) {
                throw cause.withMessage(cause.getMessage());
            }
            throw new IllegalStateException(failure);
        }
    }

    /**
     * Acquires a request slot, waiting if none is free.
     *
     * @param timeoutNs maximum time to wait; ignored on the polling thread, which never waits
     * @return a slot that the caller must submit or {@link #abandon}
     * @throws GrapeException with {@code BACK_PRESSURE} if the wait times out, or {@code CLIENT_CLOSED}
     */
    @HotPath
    public RequestSlot acquire(long timeoutNs) {
        RequestSlot slot = tryAcquire(isPollingThread() ? 0 : timeoutNs);
        if (slot == null) {
            throw backPressure();
        }
        return slot;
    }

    /** Acquires a request slot without waiting, or returns null if none is free. */
    public @Nullable RequestSlot tryAcquire() {
        return tryAcquire(0);
    }

    @HotPath
    private @Nullable RequestSlot tryAcquire(long timeoutNs) {
        checkOpen();
        try {
            return pool.acquire(timeoutNs);
        } catch (InterruptedException interrupted) {
            throw interrupted(interrupted);
        }
    }

    /** Fills {@code out} with {@code count} slots without waiting. Acquires none, and returns false, if too few are free. */
    @HotPath
    public boolean tryAcquire(RequestSlot[] out, int count) {
        checkOpen();
        return pool.tryAcquire(out, count);
    }

    private static GrapeException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new GrapeException(
                ErrorCode.BACK_PRESSURE, "interrupted while waiting for a request slot; nothing was sent", cause);
    }

    private GrapeException backPressure() {
        return new GrapeException(
                ErrorCode.BACK_PRESSURE,
                "all " + config.maxInFlight()
                        + " request slots are in use, so nothing was sent; retry later or increase maxInFlight");
    }

    /** Returns whether the client was closed or has lost its media driver. */
    public boolean isClosed() {
        return isStopped() || network.isFailed();
    }

    private boolean isStopped() {
        return view.isTerminated || runner.isClosed();
    }

    private void checkOpen() {
        if (isStopped()) {
            throw new GrapeException(ErrorCode.CLIENT_CLOSED, "the client is closed");
        }
    }

    /** Returns whether no request or retry is pending, and the client connected at least one second ago. */
    public boolean isIdle() {
        return agent.isIdle;
    }

    /** Releases a slot that was not submitted. */
    public void abandon(RequestSlot slot) {
        pool.release(slot);
    }

    /**
     * Submits a request for a group, transferring ownership of the slot to the polling thread.
     *
     * @param slot the slot that contains the encoded request
     * @param length request length in bytes
     * @param isWrite whether the request needs a client id and sequence number
     * @param target a node id, or one of the targets that {@link RequestSlot} defines
     * @param handler receives the outcome
     * @param timeoutNs time until the request's deadline
     */
    @HotPath
    public void submit(
            RequestSlot slot,
            int length,
            boolean isWrite,
            int target,
            int groupId,
            ReplyHandler handler,
            long timeoutNs) {
        slot.init(length, isWrite, target, groupId, handler, clock.nanoTime() + timeoutNs);
        enqueue(slot);
    }

    /**
     * Submits a write with a caller-assigned sequence number to the group's leader.
     *
     * @param sequence must be greater than all earlier sequence numbers
     */
    public void submitWrite(
            RequestSlot slot, int length, int groupId, long sequence, ReplyHandler handler, long timeoutNs) {
        if (config.isShared()) {
            abandon(slot);
            throw new IllegalStateException(
                    "a shared client assigns sequence numbers itself; use a client of your own");
        }
        slot.init(length, true, RequestSlot.LEADER, groupId, handler, clock.nanoTime() + timeoutNs);
        slot.sequence = sequence;
        enqueue(slot);
    }

    @HotPath
    private void enqueue(RequestSlot slot) {
        // After the offer, the slot belongs to the polling thread.
        boolean isWrite = slot.isWrite;
        if (!submissions.offer(slot)) {
            throw moreSubmissionsThanSlots();
        }
        if (needsWakeup(isWrite)) {
            wakeAgent();
        }
    }

    /** Returns whether a submission must be handled at once. */
    @HotPath
    boolean needsWakeup(boolean isWrite) {
        return !isWrite || !agent.isBatchingWrites || view.isTerminated;
    }

    /** Makes the polling thread send the submitted writes at once, instead of waiting for more. */
    @HotPath
    public void wakeAgent() {
        if (view.isTerminated) {
            agent.drainAfterClose();
            return;
        }
        if (idle instanceof WakeableIdleStrategy wakeable) {
            wakeable.wake();
        } else if (runner.thread() != null) {
            LockSupport.unpark(runner.thread());
        }
    }

    /** Returns the current time, in nanoseconds, of the clock used for deadlines. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    /**
     * Runs a task on the polling thread after a delay. If the client is closed, the task runs immediately on the
     * calling thread.
     */
    public void schedule(long delayNs, Runnable task) {
        retryQueue.add(clock.nanoTime() + delayNs, task);
        wakeAgent();
    }

    /** Like {@link #schedule}, but until the task has run, new requests leave the slots to it, so it does not starve. */
    public void scheduleWithPriority(long delayNs, Runnable task) {
        waitingRetries.incrementAndGet();
        schedule(delayNs, () -> {
            try {
                task.run();
            } finally {
                waitingRetries.decrementAndGet();
            }
        });
    }

    /**
     * Runs a task on the polling thread once no write that has ended so far can be applied after a write that follows.
     *
     * <p>A write that timed out may still be on its way to a log. A group drops it only after it has applied a write that
     * acknowledges its sequence number, and writes do so only when all lower numbers have ended too. The task does not wait
     * for {@link #acknowledgeThrough}, which an application may call only after the task has run.
     */
    public void afterEarlierWrites(Runnable task) {
        afterAcknowledging(window.lastSequence(), task);
    }

    private void afterAcknowledging(long sequence, Runnable task) {
        schedule(RECHECK_WINDOW_NS, () -> {
            if (isStopped() || window.acknowledgedThrough() >= sequence) {
                task.run();
            } else {
                afterAcknowledging(sequence, task);
            }
        });
    }

    /**
     * Blocks for a bounded time while retries are waiting for slots. A retry needs several slots at once, and would
     * starve if new requests took each slot as it became free. Does nothing on the polling thread.
     */
    public void yieldToRetries() {
        long startNs = clock.nanoTime();
        while (waitingRetries.get() > 0
                && !isPollingThread()
                && !Thread.currentThread().isInterrupted()
                && clock.nanoTime() - startNs < MAX_YIELD_NS) {
            LockSupport.parkNanos(YIELD_POLL_INTERVAL_NS);
        }
    }

    /** Returns whether to reject a new read of several groups because nodes are shedding this client's reads. */
    @HotPath
    public boolean shouldWithholdRead() {
        return pool.inUse() > LoadShedder.SHORT_QUEUE && requests.retryBudget().shouldWithhold(clock.nanoTime());
    }

    /** Requests a newer shard table from all nodes. Must be called on the polling thread. */
    public void requestRoutes() {
        sessions.requestRoutesFromAll();
    }

    /** Returns whether the current thread is the polling thread, on which blocking calls would deadlock. */
    public boolean isPollingThread() {
        return Thread.currentThread() == runner.thread();
    }

    /** Returns the total number of request slots. */
    public int maxInFlight() {
        return config.maxInFlight();
    }

    /** Sets whether writes are exempt from indexing back-pressure. */
    public void setBulkLoad(boolean value) {
        bulkLoad = value;
    }

    /** Returns whether writes are exempt from indexing back-pressure. */
    public boolean isBulkLoad() {
        return bulkLoad;
    }

    /** Returns the maximum request size that the cluster accepts, in bytes. */
    public int maxMessageLength() {
        return view.maxMessageLength;
    }

    /** Returns the maximum number of points per write. */
    public int maxBatchPoints() {
        return view.maxBatchPoints;
    }

    /** Returns the latest known shard table, or null if none has been received. */
    public @Nullable ShardTable table() {
        return view.table;
    }

    /** Returns the last known address of each member, by node id. */
    public Map<Integer, String> memberEndpoints() {
        return view.memberEndpoints;
    }

    /** Returns the last known member ids, in ascending order. */
    public List<Integer> memberIds() {
        return view.memberIds;
    }

    /** Returns the metadata group's last known leader, or -1. */
    public int leaderNodeId() {
        return leaders.metadataNodeId();
    }

    /**
     * Returns the id of the metadata group's leader, or of the pinned node, if a session with it is open; otherwise
     * -1.
     */
    public int connectedNodeId() {
        return view.connectedNodeId;
    }

    /** Returns the highest sequence number assigned, or the first sequence number minus one if there is none. */
    public long lastSequence() {
        return window.lastSequence();
    }

    /**
     * Limits the sequence number up to which nodes may discard deduplication records.
     *
     * @param sequence at least the first sequence number minus one; must never decrease
     */
    public void acknowledgeThrough(long sequence) {
        window.limitAcknowledgement(sequence);
    }

    /** Returns the latest argument of {@link #acknowledgeThrough}, or the largest long. */
    public long acknowledgementLimit() {
        return window.acknowledgementLimit();
    }

    /** Implements {@code SequencedWrites.replaySince}. */
    public void replaySince(IntToLongFunction indexByGroup) {
        requests.replaySince(indexByGroup);
    }

    /** Returns the number of request slots in use. */
    public int inFlight() {
        return pool.inUse();
    }

    /** Returns the total number of resends. */
    public long resends() {
        return requests.resends();
    }

    private static IllegalStateException moreSubmissionsThanSlots() {
        return new IllegalStateException("more submissions than slots");
    }

    /** Fails all in-flight requests with {@code CLIENT_CLOSED} and stops the polling thread. Idempotent. */
    @Override
    public void close() {
        if (isPollingThread()) {
            throw new IllegalStateException("a client cannot be closed by its own polling thread");
        }
        localLink = null; // A closed client must not retain the node.
        if (idle instanceof WakeableIdleStrategy wakeable) {
            wakeable.disableDeepIdle();
        }
        runner.close(
                CLOSE_RETRY_MS,
                thread -> LOG.warn("Client polling thread has not stopped: state={}", thread.getState()));
    }

    /**
     * The polling thread's duty cycle: polls replies, accepts submissions, maintains sessions, sends requests and checks
     * deadlines.
     */
    final class ClientAgent implements Agent {
        /**
         * Large enough to drain the replies to a full write window in one cycle. A lower limit would send the subsequent
         * writes in smaller bursts, causing more fsyncs on every node.
         */
        private static final int FRAGMENT_LIMIT = WriteWindow.LENGTH;

        private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(1);

        /** Time after the first session in which those with the other members normally open. */
        private static final long CONNECT_PERIOD_NS = TimeUnit.SECONDS.toNanos(1);

        /** Number of unanswered writes from which further ones are batched. */
        private static final int BATCHING_WRITES = 4;

        private long nextTickNs = clock.nanoTime();
        private long connectedNs = nextTickNs;
        private volatile boolean isIdle;

        /**
         * Whether a new write may wait until the next reply wakes this thread, or its park of at most a millisecond
         * ends. As in Nagle's algorithm (RFC 896), writes then share a datagram and a wakeup of the leader.
         */
        private volatile boolean isBatchingWrites;

        @Override
        @HotPath
        public int doWork() {
            long nowNs = clock.nanoTime();
            replies.nowNs(nowNs);
            int work = network.poll(replies, FRAGMENT_LIMIT);
            for (RequestSlot slot = submissions.poll(); slot != null; slot = submissions.poll()) {
                requests.start(slot, nowNs);
                work++;
            }
            work += retryQueue.doWork(nowNs);
            work += sessions.doWork(nowNs);
            work += requests.sendReady(nowNs);
            if (nowNs - nextTickNs >= 0) {
                nextTickNs = nowNs + TICK_NS;
                requests.tick(nowNs);
                if (network.isFailed()) {
                    requests.failAll(
                            ErrorCode.IO_FAILURE, "the connection to the media driver was lost; create a new client");
                }
            }
            updateIdleState(nowNs);
            boolean isBatchingNow = requests.pendingWrites() >= BATCHING_WRITES;
            if (isBatchingNow != isBatchingWrites) {
                isBatchingWrites = isBatchingNow;
                // Forces another duty cycle, for a write that was submitted without a wakeup during this one.
                work++;
            }
            return work;
        }

        @HotPath
        private void updateIdleState(long nowNs) {
            if (!view.firstSession.isDone()) {
                connectedNs = nowNs;
            }
            boolean isIdleNow = pool.inUse() == 0 && retryQueue.isEmpty() && nowNs - connectedNs >= CONNECT_PERIOD_NS;
            if (isIdleNow != isIdle) {
                isIdle = isIdleNow;
            }
        }

        @Override
        public void onClose() {
            view.isTerminated = true;
            // A callback that throws must not prevent other requests from failing or the driver from closing.
            try {
                drainAfterClose();
            } finally {
                try {
                    failInFlight();
                } finally {
                    sessions.close();
                    network.close();
                }
            }
        }

        /**
         * Fails all queued retries and submissions. Also called by application threads whose submission races with close.
         */
        synchronized void drainAfterClose() {
            try {
                retryQueue.runAll();
            } finally {
                failSubmissions();
            }
        }

        /** Shares the lock of {@link #drainAfterClose}, so that reply handlers never run concurrently. */
        private synchronized void failInFlight() {
            requests.failAll(
                    ErrorCode.CLIENT_CLOSED,
                    "the client was closed while the request was in flight; its outcome is unknown");
        }

        private void failSubmissions() {
            List<ReplyHandler> handlers = new ArrayList<>();
            for (RequestSlot slot = submissions.poll(); slot != null; slot = submissions.poll()) {
                handlers.add(slot.requireHandler());
                // Release the slot so that callers blocked on the pool wake up and detect the close.
                requests.release(slot);
            }
            CallbackInvoker.invokeAll(
                    handlers.size(),
                    i -> handlers.get(i)
                            .onError(new GrapeException(
                                    ErrorCode.CLIENT_CLOSED, "the client is closed; nothing was sent")));
        }

        @Override
        public String roleName() {
            return "grape-client";
        }
    }
}
