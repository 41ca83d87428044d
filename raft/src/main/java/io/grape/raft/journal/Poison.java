package io.grape.raft.journal;

import io.grape.codecs.FaultException;
import io.grape.codecs.FaultException.Severity;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import org.jspecify.annotations.Nullable;

/**
 * Latches the first I/O failure so that all later journal operations fail too.
 *
 * <p>Retrying is unsafe: after a failed fsync the kernel may drop the dirty pages and report the next fsync as
 * successful (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020). Thread-safe.
 */
final class Poison {
    private volatile @Nullable FaultException fault;

    /** Throws if a failure has been recorded. */
    @HotPath
    void check() {
        FaultException known = fault;
        if (known != null) {
            throw again(known);
        }
    }

    /** Records the failure if it is the first, and returns the exception to throw. */
    FaultException strike(String message, Throwable cause) {
        FaultException struck = new FaultException(
                Severity.FAIL_NODE, ErrorCode.IO_FAILURE, message + ": " + cause.getMessage(), cause);
        if (fault == null) {
            fault = struck;
        }
        return struck;
    }

    private static FaultException again(FaultException known) {
        return new FaultException(
                Severity.FAIL_NODE, known.code(), "the journal is unusable after an earlier failure: " + known.getMessage(), known);
    }
}
