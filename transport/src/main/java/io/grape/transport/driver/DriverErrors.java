package io.grape.transport.driver;

import io.aeron.exceptions.AeronException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;

/**
 * Logs what goes wrong in Aeron, and the same thing once in ten seconds. A route that is gone fails each datagram, on a thread that may be the one
 * of consensus. Any thread.
 */
final class DriverErrors implements ErrorHandler {
    static final long QUIET_NS = TimeUnit.SECONDS.toNanos(10);

    /** Texts name addresses, of which strangers have any number. */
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
            log.warn("aeron: {} times={}", text, times);
        } else {
            log.error("aeron: {} times={}", text, times, failure);
        }
    }
}
