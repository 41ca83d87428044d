package io.grape.raft.journal;

import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
import io.grape.platform.HotPath;
import org.jspecify.annotations.Nullable;

/**
 * Latches the first I/O failure so that all later journal operations fail too.
 *
 * <p>Retrying is unsafe: after a failed fsync the kernel may drop the dirty pages and report the next fsync as
 * successful (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020). Thread-safe.
 */
final class IoFailureLatch {
    private volatile @Nullable FaultException fault;

    /** Throws if a failure has been recorded. */
    @HotPath
    void check() {
        FaultException firstFailure = fault;
        if (firstFailure != null) {
            throw alreadyFailed(firstFailure);
        }
    }

    /** Records the failure if it is the first, and returns the exception to throw. */
    FaultException recordFailure(String message, Throwable cause) {
        FaultException failure = FaultException.io(message + ": " + cause.getMessage(), cause);
        if (fault == null) {
            fault = failure;
        }
        return failure;
    }

    private static FaultException alreadyFailed(FaultException firstFailure) {
        return new FaultException(
                Severity.FAIL_NODE,
                firstFailure.code(),
                "the journal is unusable after an earlier failure: " + firstFailure.getMessage(),
                firstFailure);
    }
}
