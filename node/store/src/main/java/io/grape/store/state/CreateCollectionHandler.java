package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import java.util.Locale;

/** Creates a collection. Succeeds without a change if an identical collection exists. */
final class CreateCollectionHandler implements WriteHandler {
    private final CreateCollectionDecoder create = new CreateCollectionDecoder();

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        request.decode(create);
        int maxDimension = limits.node().maxDimension();
        if (create.dimension() < 1 || create.dimension() > maxDimension) {
            return request.reject(
                    ErrorCode.INVALID_COLLECTION,
                    "dimension is " + create.dimension() + ", but must be between 1 and " + maxDimension
                            + " (limits.max-dimension); use vectors with a dimension in that range");
        }
        if (create.metric() == Metric.NULL_VAL || create.metric() == Metric.SBE_UNKNOWN) {
            return request.reject(
                    ErrorCode.INVALID_COLLECTION,
                    "unknown metric " + create.metricRaw() + "; use dot, cosine or euclidean");
        }
        if (create.elementType() != ElementType.FLOAT32) {
            return request.reject(
                    ErrorCode.INVALID_COLLECTION,
                    "unsupported element type " + create.elementTypeRaw() + "; use float32");
        }
        String name = create.name();
        return Catalog.isValidName(name) ? ErrorCode.OK : Rejections.invalidName(request, name);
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
                outcome.finishRejected(request.reject(
                        ErrorCode.COLLECTION_EXISTS,
                        "collection '" + name + "' already exists with "
                                + describe(existing.dimension(), existing.metric()) + ", but the request has "
                                + describe(create.dimension(), create.metric())
                                + "; use the same parameters, choose another name, or drop the collection"));
            }
            return;
        }
        if (state.catalog().size() >= state.limits().maxCollections()) {
            outcome.finishRejected(request.reject(
                    ErrorCode.COLLECTION_LIMIT,
                    "cannot create '" + name + "': the cluster has "
                            + state.catalog().size()
                            + " collections and the maximum is "
                            + state.limits().maxCollections()
                            + "; drop a collection or raise limits.max-collections"));
            return;
        }
        outcome.finish(state.createCollection(name, create.dimension(), create.metric()));
    }

    private static String describe(int dimension, Metric metric) {
        return "dimension " + dimension + " and metric " + metric.name().toLowerCase(Locale.ROOT);
    }
}
