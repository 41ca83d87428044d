package io.grape.model.strict;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.schema.StrictMode;

/** The {@code RATE_LIMITED} errors of strict mode, whose buckets hold one minute's allowance. Thread-safe. */
public final class RateErrors {
    private static final long MILLISECOND_NS = 1_000_000;

    private RateErrors() {}

    /** Throws an error without a delay if a request costs more than a full bucket holds. */
    public static void checkCapacity(StrictMode.Limit limit, long tokensPerMinute, long tokens) {
        if (tokens > tokensPerMinute) {
            throw exceeded(limit, tokensPerMinute, tokens, -1, "; send smaller requests, or raise the limit");
        }
    }

    /** Returns the error for a request whose tokens are available after a delay. */
    public static GrapeException retryLater(StrictMode.Limit limit, long tokensPerMinute, long tokens, long delayNs) {
        int delayMs = Math.toIntExact(Math.ceilDiv(delayNs, MILLISECOND_NS));
        return exceeded(limit, tokensPerMinute, tokens, delayMs, "; retry after " + Math.ceilDiv(delayMs, 1000) + " s");
    }

    private static GrapeException exceeded(
            StrictMode.Limit limit, long tokensPerMinute, long tokens, int delayMs, String remedy) {
        return new ModelException(
                ErrorCode.RATE_LIMITED,
                ErrorDetails.about(limit.member())
                        .withValues(tokensPerMinute, tokens)
                        .withRetryAfterMs(delayMs),
                (limit == StrictMode.Limit.READ_RATE_LIMIT ? "Read" : "Write")
                        + " rate limit exceeded: the request costs " + tokens + ", and the collection's "
                        + limit.member() + " is " + tokensPerMinute + " per minute" + remedy);
    }
}
