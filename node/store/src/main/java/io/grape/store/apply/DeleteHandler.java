package io.grape.store.apply;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import io.grape.store.state.WriteHandler;

/** Deletes a batch of points atomically. */
final class DeleteHandler implements WriteHandler<DataStateMachine> {
    private final ListedPoints points = new ListedPoints();

    @Override
    @HotPath
    public ErrorCode validate(RequestView request, DataStateMachine state, NodeLimits limits) {
        for (int i = 0, count = request.pointCount(); i < count; i++) {
            if (!UpsertView.isValidExpectedVersion(request.expectedVersion(i))) {
                return Rejections.fieldTooSmall(request, "expectedVersion", request.expectedVersion(i), -1);
            }
        }
        return ErrorCode.OK;
    }

    @Override
    @HotPath
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = PlainPreconditions.findTarget(request, points, state, outcome);
        if (collection == null) {
            return;
        }
        Expiry expiry = state.expiryFor(request, collection);
        boolean needsKey = state.featureVersion() < FeatureVersion.V6;
        if (!PlainPreconditions.checkPoints(request, points, collection, expiry, needsKey, outcome)) {
            return;
        }
        PointWriter writer = state.beginWrite(collection, index);
        int deleted = 0;
        int expired = 0;
        for (int i = 0, count = points.count(); i < count; i++) {
            expired += PlainPreconditions.isExpired(points, i, collection, expiry) ? 1 : 0;
            if (writer.delete(points.idHigh(i), points.idLow(i))) {
                deleted++;
            }
        }
        writer.publish();
        outcome.finish(deleted - expired);
        state.effects().record(index, deleted > 0);
    }
}
