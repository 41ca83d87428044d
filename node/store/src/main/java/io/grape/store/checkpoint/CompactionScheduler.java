package io.grape.store.checkpoint;

import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.MappedStore;
import io.grape.store.state.StateMachine;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreStats;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.model.VectorsException;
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
 * <p>When two thirds of a store's rows or bytes are garbage, {@link StoreCompaction} copies the live rows to a new store
 * between batches of entries, limited by {@link CompactionThrottle}. The new store replaces the old one once its
 * indexes have caught up. {@link RetiredStores} closes the old store, and the next checkpoint deletes its files.
 *
 * <p>Replicas compact independently at {@linkplain CompactionWindow staggered times}. Compaction changes neither the
 * state hash nor exact query results. After a crash it starts over, because no checkpoint references the new store.
 *
 * <p>Confined to the apply thread, except for {@link #directories}.
 */
final class CompactionScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionScheduler.class);

    /** Minimum number of deleted rows for compaction to be worthwhile. */
    private static final long MIN_DELETED_ROWS = 16_384;

    /**
     * Delay after a compaction before a small store is compacted. Under heavy writes, frequent compactions would
     * amplify writes for little space saved.
     */
    private static final long COOLDOWN_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SMALL_STORE_BYTES = 256L << 20;
    private static final int SMALL_STORE_BUDGET_DIVISOR = 4;

    /** Maximum wait for the new store's id map, after which the apply thread builds it. */
    private static final long ID_MAP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_UNINDEXED_ROWS = 1_024;

    private static final long RETRY_DELAY_NS = TimeUnit.MINUTES.toNanos(10);
    /** Maximum wait for indexing, after which the store is replaced regardless. */
    private static final long CUTOVER_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private final StateMachine machine;
    private final StoreOpener opener;
    private final CheckpointDirectory directory;
    private final NanoClock clock;
    private final RetiredStores retiredStores;
    private final CompactionWindow window;
    private @Nullable Job activeJob;
    private long nextCheckNs;
    private long cooldownEndNs;
    private volatile @Nullable String targetDirectory;

    private record Job(
            int collectionId,
            MappedStore source,
            MappedStore target,
            StoreCompaction compaction,
            CompactionThrottle throttle,
            long startNs) {}

    /** @param retiredStores closes the stores that the state machine discards */
    CompactionScheduler(
            StateMachine machine,
            StoreOpener opener,
            CheckpointDirectory directory,
            NanoClock clock,
            RetiredStores retiredStores,
            CompactionWindow window) {
        this.window = window;
        this.retiredStores = retiredStores;
        this.machine = machine;
        this.opener = opener;
        this.directory = directory;
        this.clock = clock;
        this.nextCheckNs = clock.nanoTime();
        this.cooldownEndNs = nextCheckNs;
    }

    /** Returns the directory names of all open stores. Thread-safe. */
    Set<String> directories() {
        Set<String> names = new HashSet<>();
        // Read this first: it is cleared only after the target store has joined the catalog or been retired.
        String inProgress = targetDirectory;
        if (inProgress != null) {
            names.add(inProgress);
        }
        for (CollectionStore store : machine.storesById().values()) {
            if (store instanceof MappedStore mapped) {
                names.add(mapped.directoryName());
            }
        }
        // Read these last: a store is registered as retired before it leaves the catalog.
        names.addAll(retiredStores.directories());
        return names;
    }

    /** Performs a bounded amount of compaction work. Call between entries. */
    int doWork() {
        long nowNs = clock.nanoTime();
        Job job = activeJob;
        if (job == null && nowNs - nextCheckNs < 0) {
            return 0;
        }
        try {
            return job == null ? start(nowNs) : advance(job, nowNs);
        } catch (VectorsException ex) {
            if (!machine.quarantine().enterIfCorrupt(ex)) {
                LOG.warn("Compaction failed and will be retried: error=\"{}\"", ex.getMessage());
            }
            abort();
            nextCheckNs = nowNs + RETRY_DELAY_NS;
            return 1;
        }
    }

    private int start(long nowNs) {
        nextCheckNs = window.nextStartNs(nowNs);
        // The new store could get the same directory name as a store that is still closing.
        if (!retiredStores.isEmpty()) {
            return 0;
        }
        for (Collection collection : machine.catalog().all()) {
            if (collection.store() instanceof MappedStore mapped
                    && StoreCompaction.shouldCompact(mapped.points(), MIN_DELETED_ROWS)
                    && (nowNs - cooldownEndNs >= 0 || !isSmall(mapped.points().stats()))) {
                start(collection.id(), mapped, nowNs);
                return 1;
            }
        }
        return 0;
    }

    private static boolean isSmall(PointStoreStats store) {
        return store.fileBytes() < Math.min(SMALL_STORE_BYTES, store.budgetBytes() / SMALL_STORE_BUDGET_DIVISOR);
    }

    private void start(int collectionId, MappedStore source, long nowNs) {
        PointStore points = source.points();
        long startSequence = StoreCompaction.startSequence(points);

        StoreSection section =
                new StoreSection(collectionId, -startSequence, StoreCompaction.targetManifest(points), new int[0][]);
        targetDirectory = section.directoryName();
        if (!(opener.open(directory.prepareStorePath(section.directoryName()), section)
                instanceof MappedStore target)) {
            throw new IllegalStateException("collection " + collectionId + " does not have a file-backed store");
        }
        StoreCompaction compaction = new StoreCompaction(points, target.points());
        activeJob = new Job(
                collectionId,
                source,
                target,
                compaction,
                new CompactionThrottle(nowNs, compaction.sourceWrites()),
                nowNs);
        LOG.info(
                "Compaction started: collection={} rows={} liveRows={}",
                collectionId,
                points.rowCount(),
                points.size());
    }

    private int advance(Job job, long nowNs) {
        Collection collection = machine.catalog().byId(job.collectionId());
        if (collection == null || !collection.store().equals(job.source())) {
            abort();
            return 1;
        }
        if (!job.compaction().isReady() && nowNs - job.startNs() < ID_MAP_TIMEOUT_NS) {
            return 0;
        }
        int budget = job.throttle().acquire(nowNs, job.compaction().sourceWrites());
        if (budget == 0) {
            return 0;
        }
        if (!job.target().points().columns().equals(job.source().points().columns())) {
            job.target().setColumns(job.source().points().columns());
        }
        job.target().payloadIndex().define(collection.schema());
        if (!job.compaction().copy(budget)) {
            return 1;
        }
        // Compare the backlogs, because the old store also has unindexed rows when writes outpace indexing.
        long extraUnindexed = job.target().unindexedRows() - job.source().unindexedRows();
        long extraPending = job.target().payloadIndex().pendingRows()
                - job.source().payloadIndex().pendingRows();
        boolean isReady = Math.max(extraUnindexed, extraPending) <= MAX_UNINDEXED_ROWS;
        if (!isReady && nowNs - job.startNs() < CUTOVER_TIMEOUT_NS) {
            return 0;
        }
        job.compaction().finish();
        machine.replaceStore(collection, job.target());
        activeJob = null;
        targetDirectory = null;
        cooldownEndNs = nowNs + COOLDOWN_NS;
        LOG.info(
                "Compaction finished: collection={} rows={} durationMs={}",
                job.collectionId(),
                job.target().points().rowCount(),
                TimeUnit.NANOSECONDS.toMillis(nowNs - job.startNs()));
        return 1;
    }

    /** Aborts the running compaction, if any. The next checkpoint deletes its files. */
    void abort() {
        Job job = activeJob;
        activeJob = null;
        if (job != null) {
            retiredStores.beforeDiscard(job.target());
            retiredStores.discard(job.target());
        }
        targetDirectory = null;
    }
}
