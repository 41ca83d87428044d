package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;

/** Executes one read at a time on behalf of a {@link QueryWorker}. */
@FunctionalInterface
interface ReadExecutor {
    /** Has the contract of {@link ReadHandler#execute}. */
    ErrorCode execute(RequestView request, int groupId, ReadMeter meter);
}
