package io.grape.model.strict;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.schema.StrictMode;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A token bucket that holds one minute's allowance, starts full and refills continuously. Thread-safe and lock-free.
 *
 * <p>Its only state is the time at which it is full again; see the generic cell rate algorithm in ITU-T I.371.
 */
public final class RateLimiter {
    private static final long SECOND_NS = 1_000_000_000;
    private static final long MINUTE_NS = 60 * SECOND_NS;
    private static final long UNUSED = Long.MIN_VALUE;
    private static final Pattern RETRY_AFTER = Pattern.compile("; retry after (\\d{1,9}) s");

    private final StrictMode.Limit limit;
    private final long tokensPerMinute;
    private final AtomicLong fullAtNs = new AtomicLong(UNUSED);

    /** Creates the bucket for the read or write rate limit. */
    public RateLimiter(StrictMode mode, StrictMode.Limit limit) {
        this.limit = limit;
        this.tokensPerMinute = mode.limit(limit);
    }

    /** Returns whether the limit is set. */
    public boolean isLimited() {
        return tokensPerMinute != StrictMode.UNLIMITED;
    }

    /**
     * Takes tokens, without allocating.
     *
     * @param nowNs monotonic time
     * @throws GrapeException with {@code RATE_LIMITED} if there are too few, in which case none are taken
     */
    public void acquire(long tokens, long nowNs) {
        if (!isLimited() || tokens == 0) {
            return;
        }
        checkCapacity(tokens);
        long costNs = (long) ((double) tokens / (double) tokensPerMinute * (double) MINUTE_NS);
        while (true) {
            long previousNs = fullAtNs.get();
            long refillNs = costNs + (previousNs == UNUSED ? 0 : Math.max(0, previousNs - nowNs));
            if (refillNs > MINUTE_NS) {
                throw exceeded(tokens, "; retry after " + Math.ceilDiv(refillNs - MINUTE_NS, SECOND_NS) + " s");
            }
            if (fullAtNs.compareAndSet(previousNs, nowNs + refillNs)) {
                return;
            }
        }
    }

    void checkCapacity(long tokens) {
        if (tokens > tokensPerMinute) {
            throw exceeded(tokens, "; send smaller requests, or raise the limit");
        }
    }

    /** Returns the seconds to wait after a {@code RATE_LIMITED} error, or nothing if the request can never pass. */
    public static OptionalInt retryAfterSeconds(GrapeException error) {
        Matcher matcher = RETRY_AFTER.matcher(String.valueOf(error.getMessage()));
        return matcher.find() ? OptionalInt.of(Integer.parseInt(matcher.group(1))) : OptionalInt.empty();
    }

    private GrapeException exceeded(long tokens, String remedy) {
        return new ModelException(
                ErrorCode.RATE_LIMITED,
                (limit == StrictMode.Limit.READ_RATE_LIMIT ? "Read" : "Write")
                        + " rate limit exceeded: the request costs " + tokens + ", and the collection's "
                        + limit.member() + " is " + tokensPerMinute + " per minute" + remedy);
    }
}
