package io.grape.server.ingress;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.admission.CandidateScan;
import io.grape.store.group.HostedGroup;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A copy of a write that waits before the log. The executor owns it while it has no verdict, and otherwise the ingress thread. */
final class WaitingWrite {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingWrite.class);

    final RequestView request = new RequestView();
    final HostedGroup group;
    final Id id;

    @Nullable
    CandidateScan scan;

    /** Stays true if the scan is left to apply. */
    boolean isByFilter;

    volatile @Nullable ErrorCode verdict = ErrorCode.OK;

    /** Is the same for a request and its resends. */
    record Id(long sessionId, long correlationId) {
        static Id of(RequestView request) {
            return new Id(request.sessionId(), request.correlationId());
        }
    }

    WaitingWrite(RequestView original, HostedGroup group) {
        request.tryWrap(original.detach(), 0, original.length());
        this.group = group;
        id = Id.of(request);
    }

    /** Clears the verdict until a task has run. The task throws {@link GrapeException} to reject the write. */
    void runOn(Executor executor, Runnable task) {
        verdict = null;
        executor.execute(() -> verdict = run(task));
    }

    private ErrorCode run(Runnable task) {
        try {
            task.run();
            return ErrorCode.OK;
        } catch (GrapeException rejection) {
            return request.reject(rejection);
        } catch (RuntimeException | StackOverflowError bug) {
            LOG.error("Update could not be validated and was rejected: group={}", group.groupId(), bug);
            return request.reject(ErrorCode.INTERNAL, "cannot validate the operations: " + bug);
        }
    }
}
