package io.grape.cluster.rebalance;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.store.request.ResponseSender;

/** Handles admin requests for rebalancing. Called only on the inbound agent's thread. */
@FunctionalInterface
public interface RebalanceRequestHandler {

    /**
     * Handles a request.
     *
     * @return OK if a response was or will be sent, otherwise the error
     */
    ErrorCode handle(RebalanceRequestDecoder request, ResponseSender replies);
}
