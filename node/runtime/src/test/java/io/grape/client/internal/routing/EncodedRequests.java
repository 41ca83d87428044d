package io.grape.client.internal.routing;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Lets a test send a frame that the client itself never encodes. */
public final class EncodedRequests {
    private EncodedRequests() {}

    public static ClientRequest of(RequestRouter router, MessageEncoderFlyweight message) {
        return router.request().restore(new UnsafeBuffer(message.buffer(), 0, message.limit()));
    }
}
