package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * How much an update may write. A small update by filter can write gigabytes, and the amount is known only when it is
 * applied. Free space differs between replicas, so the leader measures it and records the allowance in the log entry.
 *
 * @param limit maximum value of {@link io.grape.store.state.ReplicaStores#updatedBytes} after the update; a limit on the running total also
 *     covers the updates that are ahead of this one in the log
 * @param isDiskLimit whether free disk space, and not a budget, determined the limit
 */
public record StorageAllowance(long limit, boolean isDiskLimit) {

    /** Returns the error for an update that needs more than the allowance, or null if it fits. */
    @Nullable
    GrapeException check(long requiredBytes, long updatedBytes) {
        long available = Math.max(0, limit - updatedBytes);
        if (requiredBytes <= available) {
            return null;
        }
        String problem = "the update needs " + requiredBytes + " bytes in one group, but may use only " + available;
        return isDiskLimit
                ? new GrapeException(
                        ErrorCode.STORAGE_FULL,
                        problem + " of the leader's free disk space; free some space or change fewer points at once")
                : new GrapeException(
                        ErrorCode.MEMORY_LIMIT,
                        problem
                                + " of the storage budget; delete points, change fewer at once, or raise limits.budget-mib and limits.node-budget-mib");
    }
}
