package io.grape.cluster.rebalance;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.store.state.ResponseSender;

/** Takes what operators want of rebalancing. Thread: the inbound agent's. */
@FunctionalInterface
public interface RebalanceDesk {
    /** A node that plans nothing. */
    RebalanceDesk NONE = (request, replies) -> ErrorCode.UNSUPPORTED_VERSION;

    /**
     * Answers a request.
     *
     * @return OK if it was answered, else why it is refused
     */
    ErrorCode answer(RebalanceRequestDecoder request, ResponseSender replies);
}
