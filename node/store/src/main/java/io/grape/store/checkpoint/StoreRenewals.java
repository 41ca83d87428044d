package io.grape.store.checkpoint;

import io.grape.store.state.Collection;
import io.grape.store.state.MappedStore;
import io.grape.store.state.StateMachine;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreStats;
import io.grape.vectors.StoreRenewal;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims space from overwritten and deleted points, one store per group at a time.
 *
 * <p>When two thirds of a store's rows are deleted, {@link StoreRenewal} copies the live rows to a new store between
 * batches of entries, limited by {@link CopyPace}. The new store replaces the old one once its graph has caught up.
 * {@link LeavingStores} closes the old store, and the next checkpoint deletes its files.
 *
 * <p>Replicas compact independently at {@linkplain CopyTurn staggered times}. Compaction changes neither the state
 * hash nor exact query results. After a crash it starts over, because no checkpoint references the new store.
 *
 * <p>Confined to the apply thread, except for {@link #directories}.
 */
final class StoreRenewals {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRenewals.class);

    /** Minimum number of deleted rows for compaction to be worthwhile. */
    private static final long LEAST_ROWS = 16_384;

    /**
     * Delay after a compaction before a small store is compacted. Under heavy writes, frequent compactions would
     * amplify writes for little space saved.
     */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SMALL_BYTES = 256L << 20;
    private static final int SMALL_PARTS_OF_BUDGET = 4;

    /** Maximum wait for the new store's id map, after which the apply thread builds it. */
    private static final long PREPARING_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MOST_UNLINKED_ROWS = 1_024;

    private static final long AGAIN_NS = TimeUnit.MINUTES.toNanos(10);
    /** Maximum wait for indexing and active scrolls, after which the store is replaced regardless. */
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(5);

    private final StateMachine machine;
    private final StoreOpener opener;
    private final CheckpointDirectory directory;
    private final NanoClock clock;
    private final LeavingStores leaving;
    private final CopyTurn turn;
    private @Nullable Renewal going;
    private long nextNs;
    private long restsUntilNs;
    private volatile @Nullable String making;

    private record Renewal(
            int collectionId, MappedStore from, MappedStore into, StoreRenewal copy, CopyPace pace, long beganNs) {}

    /** @param leaving closes the stores that the state machine discards */
    StoreRenewals(
            StateMachine machine,
            StoreOpener opener,
            CheckpointDirectory directory,
            NanoClock clock,
            LeavingStores leaving,
            CopyTurn turn) {
        this.turn = turn;
        this.leaving = leaving;
        this.machine = machine;
        this.opener = opener;
        this.directory = directory;
        this.clock = clock;
        this.nextNs = clock.nanoTime();
        this.restsUntilNs = nextNs;
    }

    /** Returns the directory names of all open stores. Thread-safe. */
    Set<String> directories() {
        Set<String> names = new HashSet<>();
        // Read this first: it is cleared only after the target store has joined the catalog or been retired.
        String made = making;
        if (made != null) {
            names.add(made);
        }
        for (Collection collection : machine.catalog().all()) {
            if (collection.store() instanceof MappedStore mapped) {
                names.add(mapped.directoryName());
            }
        }
        // Read these last: a store is registered as retired before it leaves the catalog.
        names.addAll(leaving.directories());
        return names;
    }

    /** Performs a bounded amount of compaction work. Call between entries. */
    int doWork() {
        long nowNs = clock.nanoTime();
        Renewal current = going;
        if (current == null && nowNs - nextNs < 0) {
            return 0;
        }
        try {
            return current == null ? begin(nowNs) : goOn(current, nowNs);
        } catch (VectorsException ex) {
            LOG.warn("Compaction failed and will be retried: error=\"{}\"", ex.getMessage());
            giveUp();
            nextNs = nowNs + AGAIN_NS;
            return 1;
        }
    }

    private int begin(long nowNs) {
        nextNs = turn.after(nowNs);
        // The new store could get the same directory name as a store that is still closing.
        if (!leaving.isEmpty()) {
            return 0;
        }
        for (Collection collection : machine.catalog().all()) {
            if (collection.store() instanceof MappedStore mapped
                    && StoreRenewal.isWorthIt(mapped.points(), LEAST_ROWS)
                    && (nowNs - restsUntilNs >= 0 || !isSmall(mapped.points().stats()))) {
                begin(collection.id(), mapped, nowNs);
                return 1;
            }
        }
        return 0;
    }

    private static boolean isSmall(PointStoreStats store) {
        return store.fileBytes() < Math.min(SMALL_BYTES, store.budgetBytes() / SMALL_PARTS_OF_BUDGET);
    }

    private void begin(int collectionId, MappedStore from, long nowNs) {
        PointStore points = from.points();
        long begun = StoreRenewal.begun(points);
        StoreManifest.Sizes sizes = points.image(0).sizes();
        StoreSection section = new StoreSection(
                collectionId,
                -begun,
                points.shape(),
                StoreManifest.empty(new StoreManifest.Sizes(0, sizes.segmentRows(), sizes.extentBytes()), begun),
                new int[0][]);
        making = section.directoryName();
        if (!(opener.open(directory.emptyStore(section.directoryName()), section) instanceof MappedStore into)) {
            throw new IllegalStateException("collection " + collectionId + " does not have a file-backed store");
        }
        StoreRenewal copy = new StoreRenewal(points, into.points());
        from.copiedBy(copy);
        going = new Renewal(collectionId, from, into, copy, new CopyPace(nowNs, points.rowCount()), nowNs);
        LOG.info(
                "Compaction started: collection={} rows={} liveRows={}",
                collectionId,
                points.rowCount(),
                points.size());
    }

    private int goOn(Renewal current, long nowNs) {
        Collection collection = machine.catalog().byId(current.collectionId());
        if (collection == null || !collection.store().equals(current.from())) {
            giveUp();
            return 1;
        }
        if (!current.copy().isPrepared() && nowNs - current.beganNs() < PREPARING_NS) {
            return 0;
        }
        int looks = current.pace().take(nowNs, current.from().points().rowCount());
        if (looks == 0) {
            return 0;
        }
        if (!current.copy().copy(looks)) {
            return 1;
        }
        // Compare the backlogs, because the old store also has unindexed rows when writes outpace indexing.
        long unlinked = current.into().unlinkedRows() - current.from().unlinkedRows();
        boolean isReady = unlinked <= MOST_UNLINKED_ROWS && !current.from().isScrolled(nowNs);
        if (!isReady && nowNs - current.beganNs() < PATIENCE_NS) {
            return 0;
        }
        current.copy().finish();
        current.from().copiedBy(null);
        machine.renew(collection, current.into());
        going = null;
        making = null;
        restsUntilNs = nowNs + REST_NS;
        LOG.info(
                "Compaction finished: collection={} rows={} durationMs={}",
                current.collectionId(),
                current.into().points().rowCount(),
                TimeUnit.NANOSECONDS.toMillis(nowNs - current.beganNs()));
        return 1;
    }

    /** Aborts the running compaction, if any. The next checkpoint deletes its files. */
    void giveUp() {
        Renewal current = going;
        going = null;
        if (current != null) {
            current.from().copiedBy(null);
            leaving.announce(current.into());
            leaving.discard(current.into());
        }
        making = null;
    }
}
