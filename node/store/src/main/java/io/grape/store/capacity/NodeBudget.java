package io.grape.store.capacity;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.vectors.PointStore;
import java.util.Arrays;
import org.agrona.collections.ArrayUtil;

/**
 * Limits the total off-heap size of a node's stores.
 *
 * <p>A committed entry must be applied, so a write is appended to the log only if it fits together with all other
 * pending writes.
 *
 * <p>Thread-safe. Adding and removing stores takes a lock; reads are lock-free.
 */
public final class NodeBudget {
    private final long limitBytes;
    private final DiskSpaceMonitor disk;
    private volatile PointStore[] stores = {};

    /**
     * @param limitBytes maximum total size of the vector, payload and id map files
     * @param disk monitors the volume that holds those files
     */
    public NodeBudget(long limitBytes, DiskSpaceMonitor disk) {
        this.limitBytes = limitBytes;
        this.disk = disk;
    }

    /** Creates a budget that does not check disk space. */
    public NodeBudget(long limitBytes) {
        this(limitBytes, DiskSpaceMonitor.UNLIMITED);
    }

    /** Returns {@code OK} if the additional bytes fit in the budget, otherwise {@code MEMORY_LIMIT}. */
    @HotPath
    public ErrorCode checkCapacity(long bytes) {
        // Summing visits every store, which a node without a quota need not pay for on each write.
        if (limitBytes < NodeLimits.UNLIMITED_BYTES && usedBytes() > limitBytes - bytes) {
            return ErrorCode.MEMORY_LIMIT;
        }
        return ErrorCode.OK;
    }

    /** Returns the disk space monitor. */
    public DiskSpaceMonitor disk() {
        return disk;
    }

    /** Returns the current total size of the stores. */
    @HotPath
    public long usedBytes() {
        PointStore[] openStores = stores;
        long used = 0;
        for (int i = 0; i < openStores.length; i++) {
            used += openStores[i].fileBytes();
        }
        return used;
    }

    /** Returns the limit. */
    public long limitBytes() {
        return limitBytes;
    }

    /** Counts a store towards the budget. */
    public synchronized void add(PointStore store) {
        stores = ArrayUtil.add(stores, store);
    }

    @SuppressWarnings("ReferenceEquality") // stores are compared by identity
    public synchronized void remove(PointStore store) {
        stores = Arrays.stream(stores).filter(candidate -> candidate != store).toArray(PointStore[]::new);
    }
}
