package io.grape.model.log;

import io.grape.model.Checks;
import io.grape.model.filter.Filter;
import io.grape.model.rules.FilterRules;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Converts the filter of a {@code Search} to and from the binary form that updates use. Thread-safe. */
public final class SearchFilters {
    /** Bounds the heap that a decoded filter takes. A search with a larger filter is a {@code Query}. */
    public static final int MAX_BYTES = 64 << 10;

    private SearchFilters() {}

    /** Returns the encoded filter, which is empty if it matches all points, or null if it exceeds {@link #MAX_BYTES}. */
    public static byte @Nullable [] encode(Filter filter) {
        if (filter.isAll()) {
            return new byte[0];
        }
        long length = new BodyWriter(null, 0).put(filter, FilterFormat::write).position();
        if (length > MAX_BYTES) {
            return null;
        }
        byte[] encoded = new byte[(int) length];
        FilterFormat.write(new BodyWriter(new UnsafeBuffer(encoded), 0), filter);
        return encoded;
    }

    /** Decodes and validates a filter that is not empty; throws {@link io.grape.model.ModelException} if it is invalid. */
    public static Filter decode(DirectBuffer encoded) {
        Checks.range("length in bytes of a search's filter", encoded.capacity(), 1, MAX_BYTES);
        BodyReader in = new BodyReader(encoded, null);
        Filter filter = FilterFormat.read(in);
        in.requireEnd();
        return FilterRules.check(filter);
    }
}
