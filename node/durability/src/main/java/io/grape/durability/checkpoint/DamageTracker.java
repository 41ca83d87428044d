package io.grape.durability.checkpoint;

import io.grape.raft.core.membership.Membership;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.DamagedDrops;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.SpillStores;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageVerifier;
import io.grape.vectors.segment.MismatchHandler;
import io.grape.vectors.segment.StoreDamage;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Keeps the stores and checkpoints of a sole replica in agreement about damaged vectors and payloads.
 *
 * <p>Damage that a store finds triggers a checkpoint, which records it as a {@link StoreSection#DAMAGED_BLOCK}. That
 * checkpoint also keeps a restart from replaying entries that read the value while it was intact. Damage that is found
 * in a block is passed to the store. A replica with peers tolerates no damage, because it can be rebuilt. Thread-safe.
 */
public final class DamageTracker implements StoreDamage.Policy {
    private final Set<Path> staleChecksums = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isCheckpointRequested = new AtomicBoolean();
    private volatile Supplier<Catalog<Collection>> catalog = Catalog::empty;
    private volatile DamagedDrops drops = new DamagedDrops(() -> false);
    private volatile boolean isSoleReplica;

    /** Connects the tracker to a replica that is being opened. No damage is tolerated before. */
    public void bind(Supplier<Catalog<Collection>> currentCatalog, DamagedDrops damagedDrops, boolean isSole) {
        drops = damagedDrops;
        catalog = currentCatalog;
        isSoleReplica = isSole;
    }

    /** Returns the dropped collections that are corrupt. */
    public DamagedDrops drops() {
        return drops;
    }

    /** Follows the applied membership. Learners are not peers, because they may have no data yet. */
    public void onMembership(Membership members, int nodeId) {
        isSoleReplica = !members.isJoint() && members.incomingCount() == 1 && members.isIncoming(nodeId);
    }

    @Override
    public boolean toleratesDamage() {
        return isSoleReplica;
    }

    @Override
    public void onDamage(Path store) {
        staleChecksums.add(store.getFileName());
        isCheckpointRequested.set(true);
    }

    /** Returns whether new damage awaits a checkpoint, and clears that condition. */
    public boolean takeCheckpointRequest() {
        return isCheckpointRequested.get() && isCheckpointRequested.getAndSet(false);
    }

    /** Returns whether a checkpoint must read even the unchanged blocks of a store, and clears that condition. */
    boolean takeStaleChecksums(StoreSection section) {
        return staleChecksums.remove(Path.of(section.directoryName()));
    }

    /** Undoes {@link #takeStaleChecksums} for a checkpoint that was not written. */
    void restoreStaleChecksums(StoreSection section) {
        staleChecksums.add(Path.of(section.directoryName()));
    }

    /** Returns the handler for the damaged values in the files of a store. */
    MismatchHandler handlerFor(StoreSection section) {
        return tolerates(section) ? (row, mismatch) -> addToStore(section, row, mismatch) : MismatchHandler.THROW;
    }

    /** The rows of an incoming shard are not tolerated, because no client can replace them. */
    private boolean tolerates(StoreSection section) {
        return toleratesDamage() && !SpillStores.isSpill(section.collectionId());
    }

    private void addToStore(StoreSection section, int row, VectorsException mismatch) {
        MappedStore store = section.findStore(catalog.get());
        if (store != null) {
            store.points().damage().add(row, mismatch);
        }
    }

    /** Examines a block that differs from its checksum, and returns whether the replica can stay in service. */
    public boolean toleratesBlock(StoreSection section, Path collections, int file, int block) {
        if (!tolerates(section)) {
            return false;
        }
        ImageVerifier.Result result;
        try (ImageVerifier verifier = new ImageVerifier(section.image(collections), handlerFor(section))) {
            result = verifier.verify(file, (long) block * StoreSection.BLOCK_BYTES, StoreSection.BLOCK_BYTES);
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            // A record or file header is damaged. The caller reports the block.
            return false;
        }
        boolean isRecorded = section.checksums()[file][block] == StoreSection.DAMAGED_BLOCK;
        if (!isRecorded && result == ImageVerifier.Result.INTACT) {
            // Valid but different contents mean that the file is from another store or another history.
            return false;
        }
        if (!isRecorded || result != ImageVerifier.Result.DAMAGED_VALUE) {
            onDamage(collections.resolve(section.directoryName()));
        }
        return true;
    }
}
