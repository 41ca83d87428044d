package io.grape.store.storage;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dropped collections whose store in a sole replica is corrupt. No request needs them, so the replica stays in
 * service while the node asks for their removal.
 *
 * <p>The list is not saved. Instead, no checkpoint is written until it is empty, so a restart meets the same files.
 * Thread-safe.
 */
public final class DamagedDrops {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedDrops.class);

    private final BooleanSupplier isSoleReplica;
    private final Map<Integer, String> errorsById = new HashMap<>();
    private Set<Integer> liveIds = Set.of();
    private Set<Integer> droppedIds = Set.of();

    /** Creates an empty list. A replica with peers tolerates no corruption, because it can be rebuilt. */
    public DamagedDrops(BooleanSupplier isSoleReplica) {
        this.isSoleReplica = isSoleReplica;
    }

    /**
     * Follows the catalog. Call before a revision becomes visible.
     *
     * @throws FaultException with {@code DATA_CORRUPT} if it brings a listed collection back
     */
    public synchronized void onCatalog(Set<Integer> live, Set<Integer> dropped) {
        errorsById.forEach((id, error) -> {
            if (live.contains(id)) {
                throw corruption("a collection was undropped although it is damaged: " + error);
            }
        });
        errorsById.keySet().retainAll(dropped);
        liveIds = live;
        droppedIds = dropped;
    }

    /**
     * Returns whether a failure reports corruption that the replica can ignore, because it is a sole replica and the
     * store's collection has been dropped or removed. Lists the collection if it is dropped.
     */
    public synchronized boolean tolerate(int storeId, Throwable failure) {
        Throwable corruption = Quarantine.findCorruption(failure);
        if (corruption == null
                || !isSoleReplica.getAsBoolean()
                || liveIds.contains(storeId)
                || SpillStores.isSpill(storeId)) {
            return false;
        }
        if (droppedIds.contains(storeId)) {
            add(storeId, corruption);
        }
        return true;
    }

    /** Lists a dropped collection. */
    public synchronized void add(int collectionId, Throwable corruption) {
        if (errorsById.putIfAbsent(collectionId, String.valueOf(corruption.getMessage())) == null) {
            LOG.error(
                    "Dropped collection damaged: id={} error=\"{}\". It will be removed; check the disk",
                    collectionId,
                    corruption.getMessage());
        }
    }

    /** Returns whether a collection is listed. */
    public synchronized boolean contains(int collectionId) {
        return errorsById.containsKey(collectionId);
    }

    /** Returns whether no collection is listed. */
    public synchronized boolean isEmpty() {
        return errorsById.isEmpty();
    }

    /** Empties the list when all stores are replaced. */
    public synchronized void clear() {
        errorsById.clear();
    }

    /** Throws with {@code DATA_CORRUPT} if an entry, whose outcome depends on every store, cannot be applied. */
    public synchronized void requireEmpty(long entryIndex) {
        if (!errorsById.isEmpty()) {
            throw corruption("committed entry " + entryIndex + " needs a dropped collection, which is damaged: "
                    + String.join("; ", errorsById.values()));
        }
    }

    /** This severity leaves the checkpoint valid, so a restart succeeds if the files have been put back. */
    private static FaultException corruption(String message) {
        return new FaultException(FaultException.Severity.FAIL_GROUP, ErrorCode.DATA_CORRUPT, message, null);
    }
}
