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
            return Rejections.unknownCollection(request);
        }
        String name = request.decode(rename).name();
        return Catalog.isValidName(name) ? ErrorCode.OK : Rejections.invalidName(request, name);
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        String name = request.decode(rename).name();
        Collection existing = state.catalog().byName(name);
        if (existing != null && existing.id() != collection.id()) {
            outcome.finishRejected(request.reject(
                    ErrorCode.COLLECTION_EXISTS,
                    "cannot rename '" + collection.name() + "' to '" + name
                            + "', which already exists; choose another name or drop that collection"));
            return;
        }
        state.renameCollection(collection, name);
        outcome.finish(1);
    }
}
