package io.grape.engine.filter;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Tells whether the points of a collection have expired at one time. Not thread-safe. */
public final class Expiry {
    /** Stands for a time that is unknown, or that a caller disregards. */
    public static final long NO_TIME = 0;

    /** Finds nothing expired. Thread-safe. */
    public static final Expiry NEVER = new Expiry(null);

    private final @Nullable CompiledFilter condition;

    private Expiry(@Nullable CompiledFilter condition) {
        this.condition = condition;
    }

    /** Returns the test for a time since the epoch. Allocates only if the schema has an expiry field. */
    public static Expiry at(CollectionSchema schema, long timeMs) {
        PayloadPath field = schema.expiryField();
        return field == null ? NEVER : new Expiry(CompiledFilter.compile(condition(field, timeMs), schema));
    }

    /** Returns the condition that defines whether a point has expired at a time since the epoch. */
    public static Filter.DatetimeRange condition(PayloadPath field, long timeMs) {
        return new Filter.DatetimeRange(field, new Bounds<>(null, null, null, Instant.ofEpochMilli(timeMs)));
    }

    /**
     * Returns whether a live row has expired. A point with a damaged payload has not, so that it can still be replaced or
     * deleted, and does not fail the requests for other points.
     */
    public boolean includes(StoreView view, int row, WorkMeter meter) {
        try {
            return condition != null && condition.test(view, row, meter);
        } catch (DamagedPointException recordedByStore) {
            return false;
        }
    }
}
