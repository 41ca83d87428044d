package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RenameCollectionDecoder;

/** Renames a collection, unless another collection has the new name. */
final class RenameCollectionHandler implements WriteHandler {
    private final RenameCollectionDecoder rename = new RenameCollectionDecoder();

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        if (state.catalog().byId(request.collectionId()) == null) {
            return ErrorCode.UNKNOWN_COLLECTION;
        }
        return Catalog.isValidName(request.decode(rename).name()) ? ErrorCode.OK : ErrorCode.INVALID_COLLECTION;
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(ErrorCode.UNKNOWN_COLLECTION);
            return;
        }
        String name = request.decode(rename).name();
        Collection existing = state.catalog().byName(name);
        if (existing != null && existing.id() != collection.id()) {
            outcome.finishRejected(ErrorCode.COLLECTION_EXISTS);
            return;
        }
        state.renameCollection(collection, name);
        outcome.finish(1);
    }
}
