package io.grape.store.query;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.StrictMode;
import io.grape.model.stage.Stage;
import io.grape.model.strict.ReadCost;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.StrictLimits;
import java.util.List;

/** Applies a collection's strict mode to reads, and throws {@link GrapeException} to reject one. Stateless. */
final class StrictReads {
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
    static void admitSearches(
            RequestView request,
            Collection collection,
            ReadMeter meter,
            int queries,
            int k,
            int ef,
            BooleanType exact) {
        StrictLimits limits = collection.strictLimits();
        if (limits == null) {
            return;
        }
        // The k of a named search includes the offset, so the client has checked the limit.
        if (request.operation() != Operation.NAMED_SEARCH) {
            limits.rules().mode().check(StrictMode.Limit.MAX_QUERY_LIMIT, "k", k);
        }
        limits.rules().checkBatchSize(queries);
        limits.rules().checkSearch(ef, exact == BooleanType.TRUE);
        admit(request, collection, meter, queries);
    }

    /** Charges a read whose name hash the collection has accepted. */
    @HotPath
    static void admit(RequestView request, Collection collection, ReadMeter meter, long tokens) {
        StrictLimits limits = collection.strictLimits();
        if (limits == null || meter.isRestarted()) {
            return;
        }
        if (request.has(RequestField.NAME_HASH) && request.nameHash() == RequestView.ANY_NAME) {
            throw unchecked();
        }
        limits.reads().acquire(tokens, meter.trace().resumedNs());
    }

    private static GrapeException unchecked() {
        return new GrapeException(
                ErrorCode.STALE_CATALOG, "the collection now has strict mode; look it up again and check the request");
    }
}
