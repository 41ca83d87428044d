package io.grape.server.ingress;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.admission.CandidateScan;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Replies;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.agrona.collections.Long2LongCounterMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes writes to the {@link ScanQueue}, holding each {@code Update} back until another thread has validated its operations.
 * Any other write waits only behind writes of its own session, so a session's writes enter the log in order of arrival.
 *
 * <p>Confined to the ingress thread. Does not allocate for a write that need not wait.
 */
final class AdmissionQueue {
    static final int MAX_WRITES = 4096;
    static final long MAX_BYTES = 2L * MessageLimits.MAX_ENTRY_BYTES;

    private final Executor executor;
    private final Validator validator;
    private final ScanQueue scans;
    private final Replies replies;
    private final Queue<WaitingWrite> waiting = new ArrayDeque<>();
    private final Long2LongCounterMap writesBySession = new Long2LongCounterMap(0);
    private final Set<WaitingWrite.Id> waitingIds = new HashSet<>();
    private long bytes;

    /** Checks an update on the executor and returns its scan, if any, or throws {@link GrapeException} to reject it. */
    @FunctionalInterface
    interface Validator {
        @Nullable
        CandidateScan validate(RequestView request, HostedGroup group);
    }

    AdmissionQueue(Executor executor, Validator validator, ScanQueue scans, Replies replies) {
        this.executor = executor;
        this.validator = validator;
        this.scans = scans;
        this.replies = replies;
    }

    /** Proposes or queues a write, or returns false if there is no space for it. */
    @HotPath
    boolean offer(RequestView request, HostedGroup group) {
        boolean mustWait = request.operation() == Operation.UPDATE || writesBySession.containsKey(request.sessionId());
        return mustWait ? enqueue(request, group) : scans.offer(request, group);
    }

    private boolean enqueue(RequestView request, HostedGroup group) {
        var id = WaitingWrite.Id.of(request);
        if (waitingIds.contains(id) || scans.contains(id)) {
            // The reply to the waiting copy also answers this resend, which would only lengthen the queue.
            return true;
        }
        if (waiting.size() == MAX_WRITES || bytes + request.length() > MAX_BYTES) {
            return false;
        }
        WaitingWrite write = new WaitingWrite(request, group);
        waiting.add(write);
        waitingIds.add(id);
        writesBySession.incrementAndGet(request.sessionId());
        bytes += request.length();
        if (request.operation() == Operation.UPDATE) {
            write.runOn(executor, () -> write.scan = validator.validate(write.request, group));
        }
        return true;
    }

    /** Passes on or rejects the writes at the head of the queue that have a verdict, and returns the amount of work. */
    @HotPath
    int poll() {
        int work = 0;
        for (WaitingWrite write = waiting.peek(); write != null; write = waiting.peek()) {
            ErrorCode verdict = write.verdict;
            if (verdict == null) {
                break;
            }
            waiting.remove();
            waitingIds.remove(write.id);
            writesBySession.decrementAndGet(write.request.sessionId());
            bytes -= write.request.length();
            if (verdict != ErrorCode.OK) {
                replies.rejected(write.request, verdict);
            } else if (!scans.offer(write)) {
                replies.rejected(write.request, ErrorCode.BACK_PRESSURE);
            }
            work++;
        }
        return work + scans.poll();
    }
}
