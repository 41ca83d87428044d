package io.grape.store.apply;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import io.grape.store.state.WriteHandler;
import io.grape.store.state.WriteLimits;

/** Deletes a batch of points atomically. */
final class DeleteHandler implements WriteHandler<DataStateMachine> {
    private final ExpectedVersionChecker expected = new ExpectedVersionChecker();
    private final DeleteDecoder delete = new DeleteDecoder();

    @Override
    @HotPath
    public ErrorCode validate(RequestView request, DataStateMachine state, WriteLimits limits) {
        DeleteDecoder.PointsDecoder points = request.decode(delete).points();
        while (points.hasNext()) {
            if (!UpsertView.isValidExpectedVersion(points.next().expectedVersion())) {
                return Rejections.fieldTooSmall(request, "expectedVersion", points.expectedVersion(), -1);
            }
        }
        if (state.catalog().byId(request.collectionId()) == null) {
            return Rejections.unknownCollection(request);
        }
        return Ownership.checkBeforeAppend(request, state.shards());
    }

    @Override
    @HotPath
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        OwnedShards owned = state.shards();
        ErrorCode ownership = Ownership.check(request, owned);
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return;
        }
        if (!collection.matchesName(request.nameHash())) {
            outcome.finishRejected(ErrorCode.STALE_CATALOG);
            return;
        }
        int count = request.pointCount();
        for (int i = 0; i < count; i++) {
            owned.recordWrite(collection.id(), request.idHigh(i), request.idLow(i), 0);
        }
        if (!expected.allMatch(collection, request.decode(delete).points())) {
            outcome.finishVersionMismatch(expected.mismatchPosition(), expected.actualVersion());
            return;
        }
        int deleted = 0;
        boolean trackChanges = owned.tracksChanges();
        for (int i = 0; i < count; i++) {
            if (trackChanges) {
                owned.onPointChanged(collection.id(), request.idHigh(i), request.idLow(i), index);
            }
            if (collection.store().delete(request.idHigh(i), request.idLow(i))) {
                deleted++;
            }
        }
        collection.store().publish();
        outcome.finish(deleted);
    }
}
