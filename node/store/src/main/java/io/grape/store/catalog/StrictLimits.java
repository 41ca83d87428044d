package io.grape.store.catalog;

import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.StrictMode;
import io.grape.model.strict.RateLimiter;
import io.grape.model.strict.SourceRequest;
import io.grape.model.strict.StrictRules;
import org.jspecify.annotations.Nullable;

/** The strict mode of a collection in one replica. The token buckets are not replicated. Thread-safe. */
public record StrictLimits(StrictRules rules, RateLimiter reads, RateLimiter writes) {
    /** Returns limits with full buckets, or null unless strict mode is enabled. */
    static @Nullable StrictLimits of(CollectionSchema schema) {
        StrictRules rules = StrictRules.of(schema, SourceRequest.NONE);
        return rules == null
                ? null
                : new StrictLimits(
                        rules,
                        new RateLimiter(rules.mode(), StrictMode.Limit.READ_RATE_LIMIT),
                        new RateLimiter(rules.mode(), StrictMode.Limit.WRITE_RATE_LIMIT));
    }
}
