package io.grape.reads.points;

import io.grape.codecs.BackPressure;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SessionCancelDecoder;
import io.grape.common.LoadShedder;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.store.request.ResponseSender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Admits reads and distributes them fairly to the {@linkplain QueryWorker query workers}.
 *
 * <p>The workers share one queue per cost level. A session may have only a few reads in each shared queue, and the
 * rest wait in its own, so sessions take turns. A session may also hold no more of the pool's capacity than remains
 * free, which leaves space for others (Choudhury and Hahne, "Dynamic queue length thresholds", 1998). Reads that do not
 * access points have their own queue and worker.
 *
 * <p>During overload, a {@link LoadShedder} rejects the reads that reach a worker late.
 *
 * <p>Runs on the ingress thread. Never waits for a lock, and allocates only when the load reaches a new peak.
 */
public final class QueryPool implements Agent {
    /** The number of cost levels. A read of points starts at level 0. */
    static final int LEVELS = 4;
    /** The pseudo-level of status, routing and listing requests. */
    static final int CONTROL = LEVELS;

    static final int MAX_READS = 4096;
    static final int DEFAULT_TIMEOUT_MS = 60_000;
    private static final int MAX_CONTROL_READS = 4096;
    private static final int MAX_CONTROL_READ_BYTES = 4096;
    private static final long MAX_BYTES = 2L * MessageLimits.MAX_REQUEST_BYTES;
    private static final long MAX_SPARE_BYTES = 16L << 20;
    /** Enough to keep a worker busy until the ingress thread refills the queue. */
    static final int NEW_READS_PER_WORKER = 8;

    private static final int EARLY_CANCELLATIONS = 1024;
    private static final long MAX_STANDING_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A session with so few reads of a group, such as an export that reads ahead, is not the cause of an overload. */
    private static final int PROTECTED_READS_PER_GROUP = 2;

    private final int workers;
    private final ResponseSender replies;
    private final LongPredicate isSessionOpen;
    private final NanoClock clock;
    private final RequestTracer tracer;
    private final Counters<QueryCounter> counters = new Counters<>(QueryCounter.class);
    private final LoadShedder shedder = new LoadShedder(MAX_STANDING_DELAY_NS);
    private final List<Queue<QueuedRead>> ready = new ArrayList<>();
    private final Queue<QueuedRead> finished = new ManyToOneConcurrentArrayQueue<>(MAX_READS + MAX_CONTROL_READS);
    private final Long2ObjectHashMap<SessionReads> sessions = new Long2ObjectHashMap<>();
    private final ArrayDeque<SessionReads> spareSessions = new ArrayDeque<>();
    private final ArrayDeque<QueuedRead> spareReads = new ArrayDeque<>();
    /** Keys of recent cancellations that may have overtaken a read at the read barrier. */
    private final long[] earlyCancellations = new long[EARLY_CANCELLATIONS];

    private final RequestView request = new RequestView();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionCancelDecoder cancel = new SessionCancelDecoder();
    private int reads;
    private int controlReads;
    private int dispatched;
    private long bytes;
    private long spareBytes;
    private volatile boolean isClosed;

    /** The number of reads in {@link #finished} that failed or must restart. */
    private final AtomicInteger unanswered = new AtomicInteger();

    /** The unfinished reads of one session. */
    private static final class SessionReads {
        final Long2ObjectHashMap<QueuedRead> byCorrelationId = new Long2ObjectHashMap<>();
        final List<ArrayDeque<QueuedRead>> waiting = Stream.generate(() -> new ArrayDeque<QueuedRead>())
                .limit(LEVELS)
                .toList();
        final Int2IntCounterMap readsByGroup = new Int2IntCounterMap(0);
        final int[] dispatched = new int[LEVELS];
        long bytes;
    }

    /**
     * @param workers number of workers that read points
     * @param replies sends error responses; owned by the ingress thread
     * @param isSessionOpen thread-safe test of a session id
     * @param clock thread-safe monotonic clock
     * @param tracer receives the cost of each read
     */
    public QueryPool(
            int workers, ResponseSender replies, LongPredicate isSessionOpen, NanoClock clock, RequestTracer tracer) {
        this.workers = workers;
        this.replies = replies;
        this.isSessionOpen = isSessionOpen;
        this.clock = clock;
        this.tracer = tracer;
        for (int level = 0; level <= CONTROL; level++) {
            ready.add(new ManyToManyConcurrentArrayQueue<>(level == CONTROL ? MAX_CONTROL_READS : MAX_READS));
        }
    }

    /**
     * Accepts a {@code SessionCancel} frame, or copies a read whose consistency requirement is met. Rejects the read
     * with {@code BACK_PRESSURE} if its queue is full.
     */
    @HotPath
    public void submit(int groupId, DirectBuffer frame, int offset, int length) {
        doWork();
        if (!request.tryWrap(frame, offset, length)) {
            cancel.wrapAndApplyHeader(frame, offset, header);
            cancel(cancel.sessionId(), cancel.correlationId());
        } else if (request.operation().routing().isSharded()) {
            admit(groupId);
        } else if (length > MAX_CONTROL_READ_BYTES) {
            replies.rejected(request, ErrorCode.MALFORMED_MESSAGE);
        } else if (controlReads < MAX_CONTROL_READS) {
            controlReads++;
            publish(copyRequest(groupId, CONTROL));
        } else {
            replies.rejected(request, ErrorCode.BACK_PRESSURE);
        }
    }

    @HotPath
    private void admit(int groupId) {
        SessionReads session = sessions.get(request.sessionId());
        if (session != null && session.byCorrelationId.containsKey(request.correlationId())) {
            return; // A retry of an unfinished read, whose reply will answer both.
        }
        int sessionReads = session == null ? 0 : session.byCorrelationId.size();
        long sessionBytes = session == null ? 0 : session.bytes;
        if (sessionReads >= MAX_READS - reads || sessionBytes + request.length() > MAX_BYTES - bytes) {
            rejectFull(sessionReads, sessionBytes);
            return;
        }
        if (session == null) {
            session = addSession(request.sessionId());
        }
        QueuedRead read = copyRequest(groupId, 0);
        read.isSheddable = session.readsByGroup.incrementAndGet(groupId) > PROTECTED_READS_PER_GROUP
                && request.operation().isSheddable();
        long key = key(request.sessionId(), request.correlationId());
        if (earlyCancellations[slotOf(key)] == key) {
            earlyCancellations[slotOf(key)] = 0;
            read.isCancelled = true;
        }
        session.byCorrelationId.put(request.correlationId(), read);
        session.bytes += request.length();
        bytes += request.length();
        reads++;
        counters.incrementRelease(QueryCounter.PENDING);
        enqueue(session, read);
    }

    private SessionReads addSession(long sessionId) {
        SessionReads session = spareSessions.isEmpty() ? new SessionReads() : spareSessions.pop();
        sessions.put(sessionId, session);
        return session;
    }

    private QueuedRead copyRequest(int groupId, int level) {
        QueuedRead read = spareReads.isEmpty() ? new QueuedRead(new RequestTrace(tracer)) : spareReads.pop();
        spareBytes -= read.capacity();
        read.copy(request);
        read.trace.begin(request, groupId);
        read.groupId = groupId;
        read.level = level;
        read.timeoutMs = request.timeoutMs() > 0 ? request.timeoutMs() : DEFAULT_TIMEOUT_MS;
        read.deadlineNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(read.timeoutMs);
        return read;
    }

    private void rejectFull(int sessionReads, long sessionBytes) {
        counters.increment(QueryCounter.REJECTED);
        String message = "the node has " + reads + " of at most " + MAX_READS + " reads (" + bytes + " of " + MAX_BYTES
                + " bytes) in progress, and this client has used its share with " + sessionReads + " (" + sessionBytes
                + " bytes); retry later or send fewer reads at once";
        replies.rejected(request, request.reject(ErrorCode.BACK_PRESSURE, message));
    }

    private void cancel(long sessionId, long correlationId) {
        SessionReads session = sessions.get(sessionId);
        QueuedRead read = session == null ? null : session.byCorrelationId.get(correlationId);
        if (read == null) {
            long key = key(sessionId, correlationId);
            earlyCancellations[slotOf(key)] = key;
        } else {
            read.isCancelled = true;
        }
    }

    /** Never zero. A collision costs only a retry. */
    private static long key(long sessionId, long correlationId) {
        return (sessionId * 0x9E37_79B9_7F4A_7C15L + correlationId) | Long.MIN_VALUE;
    }

    private static int slotOf(long key) {
        return Hashing.hash(key, EARLY_CANCELLATIONS - 1);
    }

    @HotPath
    private void enqueue(SessionReads session, QueuedRead read) {
        read.enqueuedNs = clock.nanoTime();
        session.waiting.get(read.level).addLast(read);
        dispatchNext(session, read.level);
    }

    @HotPath
    private void dispatchNext(SessionReads session, int level) {
        int window = level == 0 ? NEW_READS_PER_WORKER * workers : workers;
        if (session.dispatched[level] < window && !session.waiting.get(level).isEmpty()) {
            session.dispatched[level]++;
            dispatched++;
            publish(session.waiting.get(level).removeFirst());
        }
    }

    @HotPath
    @SuppressWarnings("ThreadPriorityCheck") // the worker may have been preempted
    private void publish(QueuedRead read) {
        // The queue has space, but appears full while a worker is in the middle of polling the next slot.
        while (!ready.get(read.level).offer(read)) {
            Thread.yield();
        }
    }

    /** Collects the reads that the workers have finished, and dispatches their successors. */
    @Override
    @HotPath
    public int doWork() {
        int work = 0;
        for (QueuedRead read = finished.poll(); read != null; read = finished.poll()) {
            if (read.outcome != ErrorCode.OK) {
                unanswered.decrementAndGet();
            }
            if (read.level == CONTROL) {
                controlReads--;
                complete(read);
            } else {
                onFinished(Objects.requireNonNull(sessions.get(read.request.sessionId())), read);
            }
            work++;
        }
        return work;
    }

    @HotPath
    private void onFinished(SessionReads session, QueuedRead read) {
        session.dispatched[read.level]--;
        dispatched--;
        dispatchNext(session, read.level);
        if (read.outcome == null) {
            counters.increment(QueryCounter.RESTARTED);
            read.level++;
            enqueue(session, read);
            return;
        }
        session.byCorrelationId.remove(read.request.correlationId());
        session.readsByGroup.decrementAndGet(read.groupId);
        session.bytes -= read.request.length();
        bytes -= read.request.length();
        reads--;
        counters.addRelease(QueryCounter.PENDING, -1);
        if (read.delayNs > LoadShedder.TARGET_DELAY_NS) {
            counters.increment(QueryCounter.LATE);
        }
        if (!read.isShed) {
            shedder.onServed(read.delayNs, reads - workers, clock.nanoTime());
        }
        if (session.byCorrelationId.isEmpty()) {
            sessions.remove(read.request.sessionId());
            spareSessions.push(session);
        }
        complete(read);
    }

    /** Errors are sent here, not by the worker, so that a prompt retry is never mistaken for a duplicate. */
    @HotPath
    private void complete(QueuedRead read) {
        if (read.isShed) {
            rejectShed(read);
        } else if (read.outcome != ErrorCode.OK) {
            replies.rejected(read.request, Objects.requireNonNull(read.outcome));
        }
        if (spareBytes + read.capacity() <= MAX_SPARE_BYTES) {
            spareBytes += read.capacity();
            spareReads.push(read);
        }
    }

    private void rejectShed(QueuedRead read) {
        counters.increment(QueryCounter.SHED);
        String message = "the node is overloaded, and the read waited " + TimeUnit.NANOSECONDS.toMillis(read.delayNs)
                + " ms for a query worker; retry later, send fewer reads or add capacity";
        replies.shed(read.request.sessionId(), read.request.correlationId(), message);
    }

    /** Returns whether to wake the worker with a zero-based index. A light load stays on the first workers. */
    public boolean needsWorker(int index) {
        return dispatched > index;
    }

    /** Returns whether to wake the control worker. */
    public boolean needsControlWorker() {
        return controlReads > 0;
    }

    /**
     * Returns whether a worker that has finished a read must wake the ingress thread: a read is unanswered, or others
     * may be waiting for their session's turn. Otherwise, collection can wait for the next duty cycle. Thread-safe.
     */
    @HotPath
    public boolean needsCollection() {
        return unanswered.get() > 0 || counters.get(QueryCounter.PENDING) > workers;
    }

    /** Returns the pool's counters. Thread-safe. */
    public Counters<QueryCounter> counters() {
        return counters;
    }

    /** Returns the tracer to which reads report. Thread-safe. */
    public RequestTracer tracer() {
        return tracer;
    }

    /** Takes the next read of a level, or returns null. Called by workers. */
    @HotPath
    @Nullable
    QueuedRead poll(int level) {
        return ready.get(level).poll();
    }

    /** Hands back a read whose outcome is set. Called by workers. */
    @HotPath
    void finish(QueuedRead read) {
        if (read.outcome != ErrorCode.OK) {
            unanswered.incrementAndGet();
        }
        finished.add(read);
    }

    /** Ends the wait of a read, and returns its error, or {@code OK} if it may run. Called by workers. */
    @HotPath
    ErrorCode start(QueuedRead read) {
        ErrorCode code = checkWanted(read);
        if (read.level == CONTROL) {
            return code;
        }
        long nowNs = clock.nanoTime();
        read.delayNs = Math.max(read.delayNs, nowNs - read.enqueuedNs);
        read.isShed = code == ErrorCode.OK
                && read.isSheddable
                && shedder.shouldShed(read.delayNs, (int) counters.get(QueryCounter.PENDING) - workers, nowNs);
        return read.isShed ? ErrorCode.BACK_PRESSURE : code;
    }

    /** Returns the error with which a read must stop, or {@code OK} if it may continue. Called by workers. */
    ErrorCode checkWanted(QueuedRead read) {
        if (isClosed) {
            return ErrorCode.NODE_STOPPING;
        }
        if (clock.nanoTime() - read.deadlineNs >= 0) {
            counters.increment(QueryCounter.EXPIRED);
            return read.request.reject(
                    ErrorCode.TIMED_OUT,
                    "the read did not finish within its timeout of " + read.timeoutMs
                            + " ms; raise the timeout or request less work");
        }
        if (read.isCancelled || !isSessionOpen.test(read.request.sessionId())) {
            counters.increment(QueryCounter.CANCELLED);
            // Retryable, because the client may have sent the read to this node again since it cancelled.
            return BackPressure.CANCELLED.reject(read.request);
        }
        return ErrorCode.OK;
    }

    /** Stops the running reads at the end of their slice. */
    @Override
    public void onClose() {
        isClosed = true;
    }

    @Override
    public String roleName() {
        return "query-pool";
    }
}
