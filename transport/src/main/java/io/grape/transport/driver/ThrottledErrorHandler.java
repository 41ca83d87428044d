package io.grape.transport.driver;

import io.aeron.exceptions.AeronException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;

/**
 * Logs each distinct Aeron error at most once every ten seconds. Without throttling, a missing route would log an
 * error for every datagram, possibly on the consensus thread. Thread-safe.
 */
final class ThrottledErrorHandler implements ErrorHandler {
    static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** Bounds memory use, because error messages can contain addresses chosen by untrusted senders. */
    static final int MAX_DISTINCT_ERRORS = 256;

    private final Logger log;
    private final NanoClock clock;
    private final SequencedMap<String, Observation> observations = new LinkedHashMap<>();

    private record Observation(long lastLoggedNs, long suppressedCount) {}

    ThrottledErrorHandler(Logger log, NanoClock clock) {
        this.log = log;
        this.clock = clock;
    }

    @Override
    public synchronized void onError(Throwable failure) {
        String message = failure instanceof AeronException ? String.valueOf(failure.getMessage()) : failure.toString();
        if (message.contains("onPublicationError")) {
            // A refusal, which the publisher reports if it is not routine.
            log.debug("Aeron event: {}", message);
            return;
        }
        long nowNs = clock.nanoTime();
        Observation last = observations.get(message);
        long count = last == null ? 1 : last.suppressedCount() + 1;
        if (last != null && nowNs - last.lastLoggedNs() < LOG_INTERVAL_NS) {
            observations.put(message, new Observation(last.lastLoggedNs(), count));
            return;
        }
        observations.putLast(message, new Observation(nowNs, 0));
        if (observations.size() > MAX_DISTINCT_ERRORS) {
            observations.pollFirstEntry();
        }
        // On Kubernetes, the name of a peer does not resolve while it restarts.
        if (failure.getCause() instanceof UnknownHostException
                || (failure instanceof AeronException aeronException
                        && aeronException.category() == AeronException.Category.WARN)) {
            log.warn("Aeron warning: {} count={}", message, count);
        } else {
            log.error("Aeron error: {} count={}", message, count, failure);
        }
    }
}
