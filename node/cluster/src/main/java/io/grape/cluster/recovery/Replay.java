package io.grape.cluster.recovery;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.journal.SalvagedLog;
import io.grape.store.request.Replies;
import io.grape.store.state.StateMachine;
import java.util.function.Function;

/** A state machine that is fed from a salvaged log instead of a Raft group. Not thread-safe. */
final class Replay<S extends StateMachine> implements Replies {
    private final S machine;
    private ErrorCode outcome = ErrorCode.OK;

    Replay(Function<Replies, S> factory) {
        machine = factory.apply(this);
    }

    S machine() {
        return machine;
    }

    /** Applies an entry completely, and returns the code that its client would receive. */
    ErrorCode apply(long index, SalvagedLog.Entry entry) {
        outcome = ErrorCode.OK;
        machine.apply(index, entry.type(), entry.payload(), 0, entry.payload().capacity());
        while (machine.isApplying()) {
            machine.resume();
        }
        return outcome;
    }

    @Override
    public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

    @Override
    public void rejected(long sessionId, long correlationId, ErrorCode code) {
        outcome = code;
    }
}
