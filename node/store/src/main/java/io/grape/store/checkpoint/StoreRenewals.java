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
 * Gives back the room of replaced and deleted points. Where two of three rows of a collection are dead, what lives is copied into a store
 * beside it ({@link StoreRenewal}), a few rows between two batches of entries ({@link CopyPace}), and searched through a graph of its own by the time that it takes
 * the place of the first. Another thread closes the first ({@link LeavingStores}); its files go with
 * the checkpoint after that.
 *
 * <p>Each replica does so at {@link CopyTurn a moment of its own}: stores of the same points hash alike, and answer alike but for what a graph leaves out. A process that
 * dies meanwhile begins again, because no checkpoint names the second store. One store of a group at a time.
 *
 * <p>Thread: the apply agent's; {@link #directories} any.
 */
final class StoreRenewals {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRenewals.class);

    /** Dead rows that are worth the work. */
    private static final long LEAST_ROWS = 16_384;

    /**
     * After a copy, before the next of a small store. A copy has to catch up with what is written meanwhile, so one that began each second
     * under a flood would write a third of all rows twice, to save some megabytes.
     */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SMALL_BYTES = 256L << 20;
    private static final int SMALL_PARTS_OF_BUDGET = 4;

    /** For the id map of the second store; then the apply thread makes it. */
    private static final long PREPARING_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MOST_UNLINKED_ROWS = 1_024;

    private static final long AGAIN_NS = TimeUnit.MINUTES.toNanos(10);
    /** For graph and scrolls; then they have to do with what there is. */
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

    /** @param leaving takes the stores that the machine discards */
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

    /** Returns the names of the directories of open stores. Any thread. */
    Set<String> directories() {
        Set<String> names = new HashSet<>();
        // First: a store that is made no more is in the catalog by then, or closed.
        String made = making;
        if (made != null) {
            names.add(made);
        }
        for (Collection collection : machine.catalog().all()) {
            if (collection.store() instanceof MappedStore mapped) {
                names.add(mapped.directoryName());
            }
        }
        // Last: a store is named here before it leaves the catalog.
        names.addAll(leaving.directories());
        return names;
    }

    /** Does a little of what is due, between two entries. */
    int doWork() {
        long nowNs = clock.nanoTime();
        Renewal current = going;
        if (current == null && nowNs - nextNs < 0) {
            return 0;
        }
        try {
            return current == null ? begin(nowNs) : goOn(current, nowNs);
        } catch (VectorsException ex) {
            LOG.warn("the room of dead rows is not given back now text=\"{}\"", ex.getMessage());
            giveUp();
            nextNs = nowNs + AGAIN_NS;
            return 1;
        }
    }

    private int begin(long nowNs) {
        nextNs = turn.after(nowNs);
        // A copy might get the name of a store that has not been closed yet.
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
            throw new IllegalStateException("collection " + collectionId + " is not in files");
        }
        StoreRenewal copy = new StoreRenewal(points, into.points());
        from.copiedBy(copy);
        going = new Renewal(collectionId, from, into, copy, new CopyPace(nowNs, points.rowCount()), nowNs);
        LOG.info(
                "room of dead rows is being given back collection={} rows={} live={}",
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
        // Where points are written faster than they are linked, the first store has a tail as well.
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
                "room of dead rows is given back with the next checkpoint collection={} rows={} ms={}",
                current.collectionId(),
                current.into().points().rowCount(),
                TimeUnit.NANOSECONDS.toMillis(nowNs - current.beganNs()));
        return 1;
    }

    /** Gives up what is half done; its files go with the next checkpoint. */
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
