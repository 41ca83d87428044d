package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;

/** Takes wishes for shards to move. */
@FunctionalInterface
public interface ShardMoves {
    /** A node that moves none. */
    ShardMoves NONE = (shard, destination, told) -> ErrorCode.UNSUPPORTED_VERSION;

    /** See {@link HandoffDuty#request}. */
    ErrorCode request(int shard, int destination, Told told);

    /** Hears what has become of a wish. Thread: the inbound agent's. */
    @FunctionalInterface
    interface Told {
        /** Who asked looks for itself. */
        Told NOBODY = code -> {};

        /** OK once group 0 says what was wanted; NOT_LEADER if this node does not lead it any more and nothing is known. */
        void said(ErrorCode code);
    }
}
