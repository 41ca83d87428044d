package io.grape.node;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Recognises failures caused by a full disk, in any component of the node. Thread-safe.
 *
 * @param directory the node's data directory
 * @param freeBytes supplies the current free space of its volume
 */
record DiskFullClassifier(Path directory, LongSupplier freeBytes) {
    /** Above zero, because some space may have been freed since the failure. */
    private static final long LOW_SPACE_BYTES = 64L << 20;

    DiskFullClassifier(Path directory) {
        this(directory, directory.toFile()::getUsableSpace);
    }

    /** Returns whether the failure or one of its causes indicates a full disk. */
    boolean isDiskFull(Throwable failure) {
        boolean matches = switch (failure) {
            case VectorsException storeFailure -> storeFailure.reason() == Reason.DISK_FULL;
            // Java does not expose errno.
            case IOException ioFailure -> String.valueOf(ioFailure.getMessage()).contains("No space left");
            // A write to a memory-mapped file can fault on a full disk, even if the region was zero-filled beforehand.
            case InternalError _ -> freeBytes.getAsLong() < LOW_SPACE_BYTES;
            default -> false;
        };
        Throwable cause = failure.getCause();
        return matches || (cause != null && isDiskFull(cause));
    }

    /**
     * Wraps the failure with an error code and a remedy. Includes the original cause, because stores report every
     * failed write as a full disk.
     */
    FaultException toFault(ErrorCode code, Throwable failure) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                code,
                "the disk containing " + directory + " is full: free disk space and restart the node ("
                        + failure.getMessage() + (failure.getCause() == null ? "" : "; " + failure.getCause()) + ")",
                failure);
    }
}
