package io.grape.cli;

import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.UpdateRequests;
import io.grape.model.update.Selector;
import io.grape.model.where.WhereParser;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select points by a filter. */
final class FilterOptions {
    @Option(
            names = "--where",
            paramLabel = "EXPRESSION",
            description = "Filter, such as \"year >= 2020 and lang in ('en', 'fr')\"")
    private @Nullable String expression;

    @Option(
            names = "--filter",
            paramLabel = "JSON",
            description = "Filter in Qdrant's syntax, or a file that holds one. With --where, both must match")
    private @Nullable String json;

    boolean isGiven() {
        return expression != null || json != null;
    }

    /** Parses the filter, which matches all points if there is none. May consume standard input, so call it once. */
    Filter parse() {
        String text = expression;
        Filter where =
                text == null ? Filter.all() : ArgumentException.parsing("--where", () -> WhereParser.parse(text));
        return json == null ? where : where.and(JsonArguments.one("--filter", json, UpdateRequests::decodeFilter));
    }

    /** Selects the points of a write: the listed ones, the matching ones, or the listed ones that match. */
    Selector selector(List<PointId> ids) {
        if (isGiven()) {
            return Selector.where(ids.isEmpty() ? parse() : Filter.hasId(ids).and(parse()));
        }
        if (ids.isEmpty()) {
            throw new ArgumentException("no points are selected; give ids, --where or --filter ('{}' matches all)");
        }
        return Selector.ids(ids);
    }
}
