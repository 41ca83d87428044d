package io.grape.reads.points;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.model.filter.Filter;
import io.grape.model.schema.StrictMode;
import io.grape.model.stage.Stage;
import io.grape.model.strict.ReadCost;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.StrictLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies a collection's strict mode to reads, and throws {@link GrapeException} to reject one. Stateless. */
final class StrictReads {
    private static final Filter NO_FILTER = Filter.all();

    private StrictReads() {}

    static void admitStages(RequestView request, Collection collection, ReadMeter meter, List<Stage> stages) {
        StrictLimits limits = collection.strictLimits();
        if (limits != null) {
            stages.forEach(limits.rules()::checkStage);
            admit(
                    request,
                    collection,
                    meter,
                    stages.stream().mapToLong(ReadCost::of).sum());
        }
    }

    @HotPath
    static void admitSearch(
            RequestView request,
            Collection collection,
            ReadMeter meter,
            SearchDecoder search,
            @Nullable Filter filter) {
        StrictLimits limits = collection.strictLimits();
        if (limits == null) {
            return;
        }
        // A checked search includes what the client has added to k and the filter, which the limits do not cover.
        if (!request.isChecked()) {
            limits.rules().mode().check(StrictMode.Limit.MAX_QUERY_LIMIT, "k", search.k());
            if (filter != null) {
                limits.rules().checkFilterSize(filter);
            }
        }
        limits.rules().checkSearch(search.ef(), search.exact() == BooleanType.TRUE);
        limits.rules().checkSearchFilter(filter == null ? NO_FILTER : filter);
        admit(request, collection, meter, filter == null ? 1 : ReadCost.of(filter));
    }

    /** Charges a read whose name hash the collection has accepted. */
    @HotPath
    static void admit(RequestView request, Collection collection, ReadMeter meter, long tokens) {
        StrictLimits limits = collection.strictLimits();
        if (limits == null || meter.isRestarted()) {
            return;
        }
        if (request.isChecked() && request.nameHash() == RequestView.ANY_NAME) {
            throw unchecked();
        }
        if (meter.isTentative() && limits.reads().isLimited()) {
            throw needsSession();
        }
        limits.reads().acquire(tokens, meter.trace().resumedNs());
    }

    private static GrapeException needsSession() {
        return new GrapeException(ErrorCode.BACK_PRESSURE, "a session must charge the read, so that it counts once");
    }

    private static GrapeException unchecked() {
        return new GrapeException(
                ErrorCode.STALE_CATALOG, "the collection now has strict mode; look it up again and check the request");
    }
}
