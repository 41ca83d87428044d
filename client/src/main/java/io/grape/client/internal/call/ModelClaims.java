package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Bm25;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.RecordedBm25;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The models that have been recorded for one write. The record comes first, so that the metadata log decides between the first
 * writers of two models. It is withdrawn if the write is then rejected. Methods block. Used by one thread at a time.
 */
public final class ModelClaims {
    private final RequestRouter router;
    private final CatalogClient catalog;
    private final List<Claim> claims = new ArrayList<>();

    private record Claim(CollectionInfo collection, VectorColumn column, String identity, boolean wasEmpty) {}

    /** Creates an empty set of claims. */
    public ModelClaims(RequestRouter router, CatalogClient catalog) {
        this.router = router;
        this.catalog = catalog;
    }

    /** Returns the options to record for each vector for which the operations have the first texts. */
    static Map<String, Bm25> unrecordedTexts(List<Update> operations, CollectionInfo collection) {
        Map<String, Bm25> options = new TreeMap<>();
        for (VectorColumn column : collection.schema().columns()) {
            if (!RecordedBm25.isMissing(column.spec())) {
                continue;
            }
            for (Update operation : operations) {
                for (Point point : Updates.points(operation)) {
                    if (point.vectors().get(column.name()) instanceof Vector.Text text) {
                        options.merge(
                                column.name(),
                                text.optionsOrDefault(),
                                (first, next) -> first.equals(Bm25.DEFAULT) ? next : first);
                    }
                }
            }
        }
        options.values().removeIf(first -> !needsRecord(collection, first));
        return options;
    }

    /** A caller that is limited to shard keys may not choose for the others, but can use the defaults without a record. */
    private static boolean needsRecord(CollectionInfo collection, Bm25 options) {
        return collection.callerKeys().isEmpty() || !options.equals(Bm25.DEFAULT);
    }

    /** Records the model of a dense vector, or throws if it has another. */
    public void recordDense(CollectionInfo collection, VectorColumn column, String identity) {
        record(new Claim(collection, column, identity, isEmpty(collection, column)));
    }

    /** Records the options of a sparse vector, unless it has some, or the cluster's feature version is below 6. */
    public void recordBm25(CollectionInfo collection, String vector, Bm25 options) {
        VectorColumn column = collection.schema().column(vector);
        if (!RecordedBm25.isMissing(column.spec()) || !needsRecord(collection, options)) {
            return;
        }
        boolean isEmpty = isEmpty(collection, column);
        String identity = RecordedBm25.identity(isEmpty ? RecordedBm25.forEmptyVector(options) : options);
        try {
            record(new Claim(collection, column, identity, isEmpty));
        } catch (GrapeException failure) {
            // If another writer was first, the caller finds its record in the schema.
            if (failure.code() != ErrorCode.BAD_REQUEST && failure.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw failure;
            }
        }
    }

    /** Takes over the records that a collection has gained since it had a schema, for the vectors that no point has. */
    public void adoptUnused(CollectionSchema before, CollectionInfo collection) {
        for (VectorColumn column : before.columns()) {
            VectorColumn now = collection.schema().findColumn(column.name());
            String identity = now == null || now.id() != column.id() ? "" : RecordedModel.of(now.spec());
            if (!identity.isEmpty() && !identity.equals(RecordedModel.of(column.spec()))) {
                claims.add(new Claim(collection, column, identity, true));
            }
        }
    }

    private void record(Claim claim) {
        catalog.recordModel(claim.collection(), claim.column().name(), claim.identity());
        claims.add(claim);
    }

    boolean isEmpty() {
        return claims.isEmpty();
    }

    /** Withdraws the records after a write without effect, and reports each failure to do so. */
    public void withdraw(Consumer<GrapeException> onFailure) {
        for (Claim claim : claims) {
            String vector = claim.column().name();
            try {
                if (!isUsedByOthers(claim)) {
                    String earlier = RecordedModel.of(claim.column().spec());
                    catalog.recordModel(
                            claim.collection(), vector, RecordedModel.withdrawal(claim.identity(), earlier));
                    if (isUsedByOthers(claim)) {
                        catalog.recordModel(claim.collection(), vector, claim.identity());
                    }
                }
            } catch (GrapeException failure) {
                onFailure.accept(failure);
            }
        }
        claims.clear();
    }

    private boolean isUsedByOthers(Claim claim) {
        return claim.wasEmpty() && !isEmpty(claim.collection(), claim.column());
    }

    /** Returns whether it is certain that no point has the vector. */
    private boolean isEmpty(CollectionInfo collection, VectorColumn column) {
        ScrollRequest first = ScrollRequest.where(Filter.hasVector(column.name()))
                .withPayload(PayloadSelector.NONE)
                .limit(1);
        try {
            return new CollectionBinding(catalog, null, collection)
                    .read(
                            router,
                            ReadOptions.DEFAULT,
                            call -> call.coordinator().scroll(first, Long.MAX_VALUE))
                    .hits()
                    .isEmpty();
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.STRICT_MODE_VIOLATION && failure.code() != ErrorCode.RATE_LIMITED) {
                throw failure;
            }
            return catalog.refresh(collection).points() == 0;
        }
    }
}
