package io.grape.cluster;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;

/** Takes requests of operators that are no writes of a client. Thread: the inbound agent's. */
@FunctionalInterface
public interface AdminRequests {
    /** A node that knows none. */
    AdminRequests NONE = (templateId, sessionId, correlationId, message, offset) -> ErrorCode.UNSUPPORTED_VERSION;

    /**
     * Takes a request whose frame and role were checked.
     *
     * @return OK if it is answered, or what the answer is; UNSUPPORTED_VERSION for a kind that is not known
     */
    ErrorCode onRequest(int templateId, long sessionId, long correlationId, DirectBuffer message, int offset);

    /**
     * Answers what had to wait.
     *
     * @param nowNs monotonic
     * @return work done
     */
    @HotPath
    default int doWork(long nowNs) {
        return 0;
    }
}
