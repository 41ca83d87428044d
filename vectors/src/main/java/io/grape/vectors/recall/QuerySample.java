package io.grape.vectors.recall;

import io.grape.platform.HotPath;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** A copy of a search. It is reused, so that sampling a search without a filter does not allocate. Not thread-safe. */
public final class QuerySample {
    private final ExpandableArrayBuffer query = new ExpandableArrayBuffer(0);
    private final SearchParameters parameters = new SearchParameters();
    private int bytes;
    private int k;
    private int defaultEf;
    private double target;

    @HotPath
    void set(DirectBuffer vectors, int offset, int length, int limit, int ef, SearchParameters original) {
        query.putBytes(0, vectors, offset, length);
        bytes = length;
        k = limit;
        defaultEf = ef;
        target = original.recallTarget();
        RowFilter filter = original.filter();
        parameters.reset().share(original.share()).filter(filter == null ? null : copyOf(filter));
    }

    private static RowFilter copyOf(RowFilter filter) {
        return RowFilter.of(filter.rows().clone());
    }

    /** Returns the query vectors, as consecutive little-endian float32 values. */
    public DirectBuffer query() {
        return query;
    }

    /** Returns the size of the query vectors. */
    public int bytes() {
        return bytes;
    }

    public int k() {
        return k;
    }

    /** Returns the {@code ef} that the search has at an effort of 1. */
    public int defaultEf() {
        return defaultEf;
    }

    /** Returns the recall that the search should have. */
    public double target() {
        return target;
    }

    /** Returns the filter and the share of the search, which the caller may change. */
    public SearchParameters parameters() {
        return parameters;
    }
}
