package io.grape.cluster;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;

/** Takes requests of operators that are no writes of a client. Thread: the inbound agent's. */
public interface AdminRequests {
    /** A node that knows none. */
    AdminRequests NONE = new AdminRequests() {
        @Override
        public ErrorCode changePlacement(RequestView request) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }

        @Override
        public ErrorCode queryPlacement(RequestView request) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
    };

    /** Handles {@link Operation#CHANGE_PLACEMENT}. Returns {@code OK} if a reply was or will be sent, otherwise the error. */
    ErrorCode changePlacement(RequestView request);

    /** Handles {@link Operation#PLACEMENT_QUERY}. Returns {@code OK} if a reply was sent, otherwise the error. */
    ErrorCode queryPlacement(RequestView request);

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
