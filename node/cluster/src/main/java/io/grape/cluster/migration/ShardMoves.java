package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;

/** Accepts requests to migrate shards. */
@FunctionalInterface
public interface ShardMoves {
    /** Rejects every request as unsupported. */
    ShardMoves NONE = (shard, destination, told) -> ErrorCode.UNSUPPORTED_VERSION;

    /** See {@link HandoffDuty#request}. */
    ErrorCode request(int shard, int destination, Told told);

    /** Receives the outcome of a request on the inbound agent's thread. */
    @FunctionalInterface
    interface Told {
        /** For callers that poll the cluster state instead. */
        Told NOBODY = code -> {};

        /**
         * Called with OK once the metadata group has applied the request, or with an error. After NOT_LEADER the
         * outcome is unknown.
         */
        void said(ErrorCode code);
    }
}
