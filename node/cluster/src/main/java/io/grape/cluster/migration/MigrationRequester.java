package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;

/** Accepts requests to migrate shards. */
@FunctionalInterface
public interface MigrationRequester {

    /** See {@link MigrationDriver#request}. */
    ErrorCode request(int shard, int destination, Callback callback);

    /** Receives the outcome of a request on the inbound agent's thread. */
    @FunctionalInterface
    interface Callback {
        /** For callers that poll the cluster state instead. */
        Callback NO_OP = code -> {};

        /**
         * Called with OK once the metadata group has applied the request, or with an error. After NOT_LEADER the
         * outcome is unknown.
         */
        void onComplete(ErrorCode code);
    }
}
