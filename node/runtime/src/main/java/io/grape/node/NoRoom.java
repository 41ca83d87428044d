package io.grape.node;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Tells a full disk from a defect, whichever part of a node met it. Any thread.
 *
 * @param directory of the node's data
 * @param freeBytes of its volume, now
 */
record NoRoom(Path directory, LongSupplier freeBytes) {
    /** Others may have given a little back since the failure. */
    private static final long NEXT_TO_NOTHING = 64L << 20;

    NoRoom(Path directory) {
        this(directory, directory.toFile()::getUsableSpace);
    }

    /** Returns whether want of room is behind a failure. */
    boolean explains(Throwable failure) {
        boolean isIt = switch (failure) {
            case VectorsException store -> store.reason() == Reason.DISK_FULL;
            // Java has no error numbers.
            case IOException system -> String.valueOf(system.getMessage()).contains("No space left");
            // A store into a mapping, which can fail although zeros were written there (docs/adr/0097).
            case InternalError _ -> freeBytes.getAsLong() < NEXT_TO_NOTHING;
            default -> false;
        };
        Throwable cause = failure.getCause();
        return isIt || (cause != null && explains(cause));
    }

    /** Returns such a failure with a code, what to do, and what the system said: a store takes any failed write for a full disk. */
    FaultException fault(ErrorCode code, Throwable failure) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                code,
                "the disk of " + directory + " takes no more: make room and start the node again ("
                        + failure.getMessage() + (failure.getCause() == null ? "" : "; " + failure.getCause()) + ")",
                failure);
    }
}
