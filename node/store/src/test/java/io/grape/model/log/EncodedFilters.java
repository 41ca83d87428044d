package io.grape.model.log;

import io.grape.model.filter.Filter;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes the filter of a {@code Search}, which clients in other languages and of the previous release send. */
public final class EncodedFilters {
    private EncodedFilters() {}

    public static byte[] of(Filter filter) {
        byte[] encoded = new byte[(int) SearchFilters.length(filter)];
        if (!filter.isAll()) {
            FilterFormat.write(new BodyWriter(new UnsafeBuffer(encoded), 0), filter);
        }
        return encoded;
    }
}
