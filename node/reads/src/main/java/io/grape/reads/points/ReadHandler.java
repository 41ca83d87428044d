package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.group.HostedGroup;

/**
 * Implements one read operation. Handlers are registered in {@code ReadHandlers}.
 *
 * <p>An instance belongs to one query thread and is never re-entered, so it may keep flyweights and buffers in fields.
 */
public interface ReadHandler {
    /**
     * Validates and executes a request. The replica already satisfies the requested consistency level. The caller
     * handles the exception thrown by a store that is closed during the read.
     *
     * @param meter must be charged in every loop whose length depends on the data. It may stop the read with an
     *     exception, and the read may then run again from the start, so send the reply last.
     * @return {@code OK} if the handler sent the reply; otherwise the error, which the caller sends
     */
    ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter);
}
