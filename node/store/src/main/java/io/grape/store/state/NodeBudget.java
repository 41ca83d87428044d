package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.vectors.PointStore;
import java.util.Arrays;

/**
 * The off-heap bytes that all stores of a node may take together.
 *
 * <p>A write is let into the log only if what it and everything else on its way to its store may need still fits: what is in
 * the log must be applied. Threads: any may ask; stores come and go on apply threads, under a lock that asking does not take.
 */
public final class NodeBudget {
    private final long limitBytes;
    private final DiskRoom disk;
    private volatile PointStore[] stores = {};

    /**
     * @param limitBytes most bytes of files of vectors, payloads and id maps
     * @param disk       that they lie on
     */
    public NodeBudget(long limitBytes, DiskRoom disk) {
        this.limitBytes = limitBytes;
        this.disk = disk;
    }

    /** On a disk that is not watched. */
    public NodeBudget(long limitBytes) {
        this(limitBytes, DiskRoom.unlimited());
    }

    /** Returns OK if so many bytes more fit; MEMORY_LIMIT if the budget does not have them, STORAGE_FULL if the disk does not. */
    @HotPath
    public ErrorCode admission(long bytes) {
        if (usedBytes() > limitBytes - bytes) {
            return ErrorCode.MEMORY_LIMIT;
        }
        return disk.fits(bytes) ? ErrorCode.OK : ErrorCode.STORAGE_FULL;
    }

    /** Returns the disk. */
    public DiskRoom disk() {
        return disk;
    }

    /** Returns the bytes that the stores take now. */
    @HotPath
    public long usedBytes() {
        PointStore[] open = stores;
        long used = 0;
        for (int i = 0; i < open.length; i++) {
            used += open[i].fileBytes();
        }
        return used;
    }

    /** Returns the limit. */
    public long limitBytes() {
        return limitBytes;
    }

    synchronized void add(PointStore store) {
        PointStore[] more = Arrays.copyOf(stores, stores.length + 1);
        more[stores.length] = store;
        stores = more;
    }

    @SuppressWarnings("ReferenceEquality") // this very store
    synchronized void remove(PointStore store) {
        stores = Arrays.stream(stores).filter(open -> open != store).toArray(PointStore[]::new);
    }
}
