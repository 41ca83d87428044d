package io.grape.cluster.metadata;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.state.WriteHandler;

/** Adds or removes a node. */
final class ChangeNodeHandler implements WriteHandler<MetadataStateMachine> {
    private final ChangeNodeDecoder change = new ChangeNodeDecoder();

    @Override
    public ErrorCode validate(RequestView request, MetadataStateMachine state, NodeLimits limits) {
        String endpoint = request.decode(change).endpoint();
        ErrorCode code = state.cluster().validateNode(change.nodeId(), endpoint);
        return code == ErrorCode.OK
                ? code
                : request.reject(code, state.cluster().describeNodeRejection(change.nodeId(), endpoint));
    }

    @Override
    public void apply(RequestView request, long index, MetadataStateMachine state, WriteDeduplicator outcome) {
        String endpoint = request.decode(change).endpoint();
        boolean isForced = change.isForced() == BooleanType.TRUE;
        ErrorCode code = state.cluster().changeNode(change.nodeId(), endpoint, isForced);
        if (code == ErrorCode.OK) {
            outcome.finish(1);
        } else {
            outcome.finishRejected(
                    request.reject(code, state.cluster().describeNodeRejection(change.nodeId(), endpoint)));
        }
    }
}
