package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;

/** Drops a collection. */
final class DropCollectionHandler implements WriteHandler {

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        return state.catalog().byId(request.collectionId()) == null
                ? Rejections.unknownCollection(request)
                : ErrorCode.OK;
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        state.dropCollection(collection);
        outcome.finish(1);
    }
}
