package io.grape.store.catalog;

import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.StrictMode;
import io.grape.model.strict.RateErrors;
import io.grape.model.strict.SourceRequest;
import io.grape.model.strict.StrictRules;
import io.grape.platform.RateLimiter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The strict mode of a collection in one replica. The token buckets are not replicated. Thread-safe. */
public record StrictLimits(StrictRules rules, Rate reads, Rate writes) {
    /** Returns limits with full buckets, or null unless strict mode is enabled. */
    static @Nullable StrictLimits of(CollectionSchema schema) {
        StrictRules rules = StrictRules.of(schema, SourceRequest.NONE);
        return rules == null
                ? null
                : new StrictLimits(
                        rules,
                        Rate.of(rules.mode(), StrictMode.Limit.READ_RATE_LIMIT),
                        Rate.of(rules.mode(), StrictMode.Limit.WRITE_RATE_LIMIT));
    }

    /** The read or write rate limit. */
    public record Rate(StrictMode.Limit limit, long tokensPerMinute, RateLimiter bucket) {
        static Rate of(StrictMode mode, StrictMode.Limit limit) {
            long tokensPerMinute = mode.limit(limit);
            return new Rate(
                    limit, tokensPerMinute, new RateLimiter(tokensPerMinute / 60.0, TimeUnit.MINUTES.toNanos(1)));
        }

        /** Returns whether the limit is set. */
        public boolean isLimited() {
            return tokensPerMinute != StrictMode.UNLIMITED;
        }

        /** Takes tokens without allocating, or takes none and throws with {@code RATE_LIMITED}. */
        public void acquire(long tokens, long nowNs) {
            RateErrors.checkCapacity(limit, tokensPerMinute, tokens);
            if (isLimited() && tokens > 0 && !bucket.tryAcquire(tokens, nowNs)) {
                throw RateErrors.retryLater(limit, tokensPerMinute, tokens, bucket.delayNs(tokens, nowNs));
            }
        }
    }
}
