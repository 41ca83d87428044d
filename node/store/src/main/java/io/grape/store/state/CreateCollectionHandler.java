package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;

/** Creates a collection. Succeeds without a change if an identical collection exists. */
final class CreateCollectionHandler implements WriteHandler {
    private final CreateCollectionDecoder create = new CreateCollectionDecoder();

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        request.decode(create);
        boolean isValid = create.dimension() >= 1
                && create.dimension() <= limits.node().maxDimension()
                && create.metric() != Metric.NULL_VAL
                && create.metric() != Metric.SBE_UNKNOWN
                && create.elementType() == ElementType.FLOAT32
                && Catalog.isValidName(create.name());
        return isValid ? ErrorCode.OK : ErrorCode.INVALID_COLLECTION;
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        String name = request.decode(create).name();
        Collection existing = state.catalog().byName(name);
        if (existing != null) {
            boolean same = existing.dimension() == create.dimension() && existing.metric() == create.metric();
            if (same) {
                outcome.finish(existing.id());
                outcome.effects().record(index, false);
            } else {
                outcome.finishRejected(ErrorCode.COLLECTION_EXISTS);
            }
            return;
        }
        if (state.catalog().size() >= state.limits().maxCollections()) {
            outcome.finishRejected(ErrorCode.COLLECTION_LIMIT);
            return;
        }
        outcome.finish(state.createCollection(name, create.dimension(), create.metric()));
    }
}
