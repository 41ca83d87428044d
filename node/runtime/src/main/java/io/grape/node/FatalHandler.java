package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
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

    private final AtomicReference<@Nullable Throwable> first = new AtomicReference<>();
    private final CountDownLatch stopped;
    private final NoRoom noRoom;

    /** @param stopped counted down when the node must stop */
    FatalHandler(CountDownLatch stopped, NoRoom noRoom) {
        this.noRoom = noRoom;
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
        if (noRoom.explains(failure)) {
            failure = noRoom.fault(ErrorCode.STORAGE_FULL, failure);
        }
        if (first.compareAndSet(null, failure)) {
            String code = failure instanceof GrapeException known ? known.code().name() : "INTERNAL";
            LOG.error("Fatal error, stopping node: code={} text={}", code, failure.getMessage(), failure);
        }
        stopped.countDown();
        return failure;
    }

    /** Returns the first failure, or null if there was none. */
    @Nullable
    Throwable failure() {
        return first.get();
    }
}
