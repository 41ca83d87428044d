package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeDecoder;
import io.grape.codecs.sbe.ErrorCode;

/** Adds or removes a node. The metadata group's {@link GroupCommands} hold the list of nodes. */
final class ChangeNodeHandler implements WriteHandler {
    private final ChangeNodeDecoder change = new ChangeNodeDecoder();

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        request.decode(change);
        return state.commands().validateNode(change.nodeId(), change.endpoint());
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        request.decode(change);
        boolean isForced = change.isForced() == BooleanType.TRUE;
        ErrorCode code = state.commands().changeNode(change.nodeId(), change.endpoint(), isForced);
        if (code == ErrorCode.OK) {
            outcome.finish(1);
        } else {
            outcome.finishRejected(code);
        }
    }
}
