package io.grape.store.state;

import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeDecoder;
import io.grape.codecs.sbe.ErrorCode;

/** Adds or removes a node. The metadata group's {@link GroupCommands} hold the list of nodes. */
final class ChangeNodeHandler implements WriteHandler {
    private final ChangeNodeDecoder change = new ChangeNodeDecoder();

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        String endpoint = request.decode(change).endpoint();
        ErrorCode code = state.commands().validateNode(change.nodeId(), endpoint);
        return code == ErrorCode.OK
                ? code
                : request.reject(code, state.commands().describeNodeRejection(change.nodeId(), endpoint));
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        String endpoint = request.decode(change).endpoint();
        boolean isForced = change.isForced() == BooleanType.TRUE;
        ErrorCode code = state.commands().changeNode(change.nodeId(), endpoint, isForced);
        if (code == ErrorCode.OK) {
            outcome.finish(1);
        } else {
            outcome.finishRejected(
                    request.reject(code, state.commands().describeNodeRejection(change.nodeId(), endpoint)));
        }
    }
}
