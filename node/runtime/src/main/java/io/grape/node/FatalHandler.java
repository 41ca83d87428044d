package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the node when an agent throws, because its in-memory and on-disk state may have diverged.
 *
 * <p>The failing agent is terminated, and the first failure is reported as the cause of the shutdown. Thread-safe.
 */
final class FatalHandler implements ErrorHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FatalHandler.class);

    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private final CountDownLatch stopped;
    private final DiskFullClassifier diskFullClassifier;

    /** @param stopped counted down when the node must stop */
    FatalHandler(CountDownLatch stopped, DiskFullClassifier diskFullClassifier) {
        this.diskFullClassifier = diskFullClassifier;
        this.stopped = stopped;
    }

    @Override
    public void onError(Throwable thrown) {
        Throwable failure = stop(thrown);
        throw new AgentTerminationException(failure);
    }

    /**
     * Records a failure from any thread and signals shutdown. Returns the failure after unwrapping and classifying
     * it.
     */
    Throwable stop(Throwable thrown) {
        Throwable cause = thrown.getCause();
        Throwable failure = thrown instanceof AgentTerminationException && cause != null ? cause : thrown;
        String lostFile = lostDataFile(failure);
        if (diskFullClassifier.isDiskFull(failure)) {
            failure = diskFullClassifier.toFault(ErrorCode.STORAGE_FULL, failure);
        } else if (isMappingFault(failure)) {
            failure = FaultException.io(
                    "a memory-mapped file was truncated or cannot be accessed. Check the disk containing "
                            + diskFullClassifier.directory()
                            + " and the free space in the Aeron directory, then restart the node. If the error recurs and"
                            + " no other node has the data, salvage it with 'grape recover'",
                    failure);
        } else if (lostFile != null) {
            failure = FaultException.io(
                    "the data directory has lost " + lostFile + ", which was deleted, moved or replaced;"
                            + " put the directory back and restart the node, or rebuild it from its peers or a backup",
                    failure);
        }
        if (firstFailure.compareAndSet(null, failure)) {
            String code = failure instanceof GrapeException grapeException
                    ? grapeException.code().name()
                    : "INTERNAL";
            LOG.error("Fatal error, stopping node: code={} text={}", code, failure.getMessage(), failure);
        }
        stopped.countDown();
        return failure;
    }

    /** Returns the file in the data directory whose absence caused a failure, if any. */
    private @Nullable String lostDataFile(@Nullable Throwable failure) {
        if (failure instanceof NoSuchFileException missing
                && missing.getFile() != null
                && Path.of(missing.getFile()).startsWith(diskFullClassifier.directory())) {
            return missing.getFile();
        }
        return failure == null ? null : lostDataFile(failure.getCause());
    }

    /** The JVM reports SIGBUS in this form, without the file. */
    private static boolean isMappingFault(Throwable failure) {
        return failure instanceof InternalError
                && String.valueOf(failure.getMessage()).contains("unsafe memory access");
    }

    /** Returns the first failure, or null if there was none. */
    @Nullable
    Throwable failure() {
        return firstFailure.get();
    }
}
