package io.grape.model.log;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.filter.Filter;
import io.grape.model.rules.FilterRules;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes and reads the filter of a {@code Search}, which has the binary form that updates use. Thread-safe. */
public final class SearchFilters {
    /** Bounds the heap that a decoded filter takes. A search with a larger filter is a {@code Query}. */
    public static final int MAX_BYTES = 64 << 10;

    private SearchFilters() {}

    /** Returns the length of a filter in that form; throws {@link ModelException} if it has none. */
    public static long length(Filter filter) {
        return filter.isAll()
                ? 0
                : new BodyWriter(null, 0).put(filter, FilterFormat::write).position();
    }

    /** Validates and encodes a filter; throws {@link ModelException} if it is invalid or exceeds {@link #MAX_BYTES}. */
    public static byte[] encode(Filter filter) {
        long length = length(FilterRules.check(filter));
        if (length > MAX_BYTES) {
            throw new ModelException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    ErrorDetails.NONE.withValues(MAX_BYTES, length),
                    "the filter is " + length + " bytes long, but the maximum in the callback API is " + MAX_BYTES
                            + "; list fewer values or use the collection API");
        }
        byte[] encoded = new byte[(int) length];
        if (length > 0) {
            FilterFormat.write(new BodyWriter(new UnsafeBuffer(encoded), 0), filter);
        }
        return encoded;
    }

    /** Decodes and validates a filter that is not empty; throws {@link ModelException} if it is invalid. */
    public static Filter decode(DirectBuffer encoded) {
        Checks.range("length in bytes of a search's filter", encoded.capacity(), 1, MAX_BYTES);
        BodyReader in = new BodyReader(encoded, null);
        Filter filter = FilterFormat.read(in);
        in.requireEnd();
        return FilterRules.check(filter);
    }
}
