package io.grape.server.ingress;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Replies;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.agrona.collections.Long2LongCounterMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes writes to the pipelines, holding each {@code Update} back until another thread has validated its operations.
 * Any other write waits only behind writes of its own session, so a session's writes enter the log in order of arrival.
 *
 * <p>Confined to the ingress thread. Does not allocate for a write that need not wait.
 */
final class AdmissionQueue {
    static final int MAX_WRITES = 4096;
    static final long MAX_BYTES = 2L * MessageLimits.MAX_ENTRY_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(AdmissionQueue.class);

    private final Executor executor;
    private final Validator validator;
    private final Proposals proposals;
    private final Replies replies;
    private final Queue<WaitingWrite> waiting = new ArrayDeque<>();
    private final Long2LongCounterMap writesBySession = new Long2LongCounterMap(0);
    private final Set<RequestId> waitingIds = new HashSet<>();
    private long bytes;

    /** Is the same for a request and its resends. */
    private record RequestId(long sessionId, long correlationId) {
        static RequestId of(RequestView request) {
            return new RequestId(request.sessionId(), request.correlationId());
        }
    }

    /** Checks an update on the executor, and throws {@link GrapeException} to reject it. */
    @FunctionalInterface
    interface Validator {
        void validate(RequestView request, HostedGroup group);
    }

    /** Copies a write to its group's pipeline, or returns false if the pipeline is full. */
    @FunctionalInterface
    interface Proposals {
        boolean offer(RequestView request, HostedGroup group);
    }

    /** A copy of a request. The executor owns it until the verdict is set. */
    private static final class WaitingWrite {
        final RequestView request = new RequestView();
        final HostedGroup group;
        volatile @Nullable ErrorCode verdict;

        WaitingWrite(RequestView original, HostedGroup group) {
            request.tryWrap(original.detach(), 0, original.length());
            this.group = group;
        }
    }

    AdmissionQueue(Executor executor, Validator validator, Proposals proposals, Replies replies) {
        this.executor = executor;
        this.validator = validator;
        this.proposals = proposals;
        this.replies = replies;
    }

    /** Proposes or queues a write, or returns false if there is no space for it. */
    @HotPath
    boolean offer(RequestView request, HostedGroup group) {
        boolean mustWait = request.operation() == Operation.UPDATE || writesBySession.containsKey(request.sessionId());
        return mustWait ? enqueue(request, group) : proposals.offer(request, group);
    }

    private boolean enqueue(RequestView request, HostedGroup group) {
        RequestId id = RequestId.of(request);
        if (waitingIds.contains(id)) {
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
            executor.execute(() -> write.verdict = validate(write));
        } else {
            write.verdict = ErrorCode.OK;
        }
        return true;
    }

    private ErrorCode validate(WaitingWrite write) {
        try {
            validator.validate(write.request, write.group);
            return ErrorCode.OK;
        } catch (GrapeException rejection) {
            return write.request.reject(rejection.code(), String.valueOf(rejection.getMessage()));
        } catch (RuntimeException | StackOverflowError bug) {
            LOG.error("Update could not be validated and was rejected: group={}", write.group.groupId(), bug);
            return write.request.reject(ErrorCode.INTERNAL, "cannot validate the operations: " + bug);
        }
    }

    /** Proposes or rejects the writes at the head of the queue that have a verdict, and returns their number. */
    @HotPath
    int poll() {
        int work = 0;
        for (WaitingWrite write = waiting.peek(); write != null; write = waiting.peek()) {
            ErrorCode verdict = write.verdict;
            if (verdict == null) {
                break;
            }
            waiting.remove();
            waitingIds.remove(RequestId.of(write.request));
            writesBySession.decrementAndGet(write.request.sessionId());
            bytes -= write.request.length();
            if (verdict != ErrorCode.OK) {
                replies.rejected(write.request, verdict);
            } else if (!proposals.offer(write.request, write.group)) {
                replies.rejected(write.request, ErrorCode.BACK_PRESSURE);
            }
            work++;
        }
        return work;
    }
}
