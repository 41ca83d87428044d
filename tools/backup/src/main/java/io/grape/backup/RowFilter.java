package io.grape.backup;

import io.grape.client.bulk.EncodedRow;
import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.SortedArrays;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.search.WorkMeter;
import java.util.function.Predicate;

/** Tests stored rows against a filter in the client, because nodes cannot search a pinned or an earlier state. Not thread-safe. */
final class RowFilter implements Predicate<EncodedRow> {
    private final CompiledFilter filter;

    RowFilter(Filter filter, CollectionSchema schema) {
        this.filter = CompiledFilter.compileForCopy(filter, schema);
    }

    @Override
    public boolean test(EncodedRow row) {
        return filter.test(row::pointId, row::payload, row::has, new SortedArrays(), WorkMeter.UNLIMITED);
    }
}
