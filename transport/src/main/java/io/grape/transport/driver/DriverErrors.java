package io.grape.transport.driver;

import io.aeron.exceptions.AeronException;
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
final class DriverErrors implements ErrorHandler {
    static final long QUIET_NS = TimeUnit.SECONDS.toNanos(10);

    /** Bounds memory use, because error messages can contain addresses chosen by untrusted senders. */
    static final int MOST_TEXTS = 256;

    private final Logger log;
    private final NanoClock clock;
    private final SequencedMap<String, Said> said = new LinkedHashMap<>();

    private record Said(long atNs, long timesSince) {}

    DriverErrors(Logger log, NanoClock clock) {
        this.log = log;
        this.clock = clock;
    }

    @Override
    public synchronized void onError(Throwable failure) {
        String text = failure instanceof AeronException ? String.valueOf(failure.getMessage()) : failure.toString();
        long nowNs = clock.nanoTime();
        Said last = said.get(text);
        long times = last == null ? 1 : last.timesSince() + 1;
        if (last != null && nowNs - last.atNs() < QUIET_NS) {
            said.put(text, new Said(last.atNs(), times));
            return;
        }
        said.putLast(text, new Said(nowNs, 0));
        if (said.size() > MOST_TEXTS) {
            said.pollFirstEntry();
        }
        if (failure instanceof AeronException known && known.category() == AeronException.Category.WARN) {
            log.warn("Aeron warning: {} count={}", text, times);
        } else {
            log.error("Aeron error: {} count={}", text, times, failure);
        }
    }
}
