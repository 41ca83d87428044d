package io.grape.store.query;

import io.grape.query.trace.RequestTrace;
import io.grape.vectors.query.WorkMeter;

/** The work meter that a {@link QueryWorker} gives to a handler. */
interface ReadMeter extends WorkMeter {
    /** Returns the trace of the running read, to which the handler reports its plan and the rows that it read. */
    RequestTrace trace();

    /** Returns whether the client may send the read again even though it was admitted. */
    default boolean isTentative() {
        return false;
    }

    /** Returns whether the read has run before, and was stopped to let shorter ones pass. */
    default boolean isRestarted() {
        return false;
    }
}
