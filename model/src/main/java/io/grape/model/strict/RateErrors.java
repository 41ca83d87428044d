package io.grape.model.strict;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.schema.StrictMode;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@code RATE_LIMITED} errors of strict mode, whose buckets hold one minute's allowance. Thread-safe. */
public final class RateErrors {
    private static final long SECOND_NS = 1_000_000_000;
    private static final Pattern RETRY_AFTER = Pattern.compile("; retry after (\\d{1,9}) s");

    private RateErrors() {}

    /** Throws if a request costs more than a full bucket holds. */
    public static void checkCapacity(StrictMode.Limit limit, long tokensPerMinute, long tokens) {
        if (tokens > tokensPerMinute) {
            throw exceeded(limit, tokensPerMinute, tokens, "; send smaller requests, or raise the limit");
        }
    }

    /** Returns the error for a request whose tokens are available after a delay. */
    public static GrapeException retryLater(StrictMode.Limit limit, long tokensPerMinute, long tokens, long delayNs) {
        return exceeded(limit, tokensPerMinute, tokens, "; retry after " + Math.ceilDiv(delayNs, SECOND_NS) + " s");
    }

    /** Returns the seconds to wait after a {@code RATE_LIMITED} error, or nothing if the request can never pass. */
    public static OptionalInt retryAfterSeconds(GrapeException error) {
        Matcher matcher = RETRY_AFTER.matcher(String.valueOf(error.getMessage()));
        return matcher.find() ? OptionalInt.of(Integer.parseInt(matcher.group(1))) : OptionalInt.empty();
    }

    private static GrapeException exceeded(StrictMode.Limit limit, long tokensPerMinute, long tokens, String remedy) {
        return new ModelException(
                ErrorCode.RATE_LIMITED,
                (limit == StrictMode.Limit.READ_RATE_LIMIT ? "Read" : "Write")
                        + " rate limit exceeded: the request costs " + tokens + ", and the collection's "
                        + limit.member() + " is " + tokensPerMinute + " per minute" + remedy);
    }
}
