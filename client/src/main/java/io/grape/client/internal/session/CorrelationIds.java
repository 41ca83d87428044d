package io.grape.client.internal.session;

import io.grape.codecs.RequestField;

/**
 * Generates correlation ids, which consist of a counter in the high bits and a slot index in the low bits. Not
 * thread-safe.
 *
 * <p>The counter starts at a random value, because a reused ephemeral port can receive late replies that were
 * addressed to a previous client.
 */
final class CorrelationIds {
    /** Number of low bits that hold the slot index. */
    static final int SLOT_BITS = Integer.numberOfTrailingZeros(WriteWindow.LENGTH);

    private static final long SLOT_MASK = (1L << SLOT_BITS) - 1;
    private static final long COUNTER_MASK = (1L << (62 - SLOT_BITS)) - 1;

    private long counter;

    CorrelationIds(long seed) {
        counter = seed & COUNTER_MASK;
    }

    long next(int slot) {
        counter = (counter + 1) & COUNTER_MASK;
        return (counter << SLOT_BITS) | slot;
    }

    /** Assigns a new id to a request. Replies that carry its previous id are ignored from then on. */
    void assign(RequestSlot request) {
        request.correlationId = next(request.index);
        RequestFields.putLong(request.buffer, RequestField.CORRELATION_ID, request.correlationId);
    }

    static int slot(long correlationId) {
        return (int) (correlationId & SLOT_MASK);
    }
}
