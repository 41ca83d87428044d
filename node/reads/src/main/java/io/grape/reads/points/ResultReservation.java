package io.grape.reads.points;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.MemoryBudget;

/**
 * One handler's share of the node's memory for results under construction. It keeps concurrent large reads from
 * exhausting the heap. Confined to the handler's thread.
 */
final class ResultReservation {
    /** Results up to this size need no reservation, so large reads cannot starve them. */
    static final int UNRESERVED_BYTES = 2 * MessageLimits.PART_BYTES;

    private final MemoryBudget budget;
    private long reservedBytes;

    ResultReservation(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Extends the reservation to a result of the given total size, or throws {@code BACK_PRESSURE}. */
    void growTo(long resultBytes) {
        long missingBytes = resultBytes - UNRESERVED_BYTES - reservedBytes;
        if (missingBytes <= 0) {
            return;
        }
        if (!budget.tryAcquire(missingBytes)) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "the results need at least " + resultBytes + " bytes, but other reads hold "
                            + (budget.usedBytes() - reservedBytes)
                            + " bytes of the node's memory for results; retry later");
        }
        reservedBytes += missingBytes;
    }

    void release() {
        if (reservedBytes > 0) {
            budget.release(reservedBytes);
            reservedBytes = 0;
        }
    }
}
