package io.grape.cluster;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;

/** Handles admin requests that do not go through the client write path. Called only on the inbound agent's thread. */
public interface AdminRequests {

    /**
     * Handles {@link Operation#CHANGE_PLACEMENT}. Returns {@code OK} if a reply was or will be sent, otherwise the
     * error.
     */
    ErrorCode changePlacement(RequestView request);

    /** Handles {@link Operation#PLACEMENT_QUERY}. Returns {@code OK} if a reply was sent, otherwise the error. */
    ErrorCode queryPlacement(RequestView request);

    /** Handles {@link Operation#JOIN_CLUSTER}. Returns {@code OK} if a reply was or will be sent. */
    ErrorCode join(RequestView request);

    /**
     * Completes pending requests whose outcome is now known.
     *
     * @param nowNs monotonic time in nanoseconds
     * @return the amount of work done
     */
    @HotPath
    default int doWork(long nowNs) {
        return 0;
    }
}
