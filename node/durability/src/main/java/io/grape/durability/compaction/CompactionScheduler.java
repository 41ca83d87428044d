package io.grape.durability.compaction;

import io.grape.codecs.GrapeException;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.StoreOpener;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.durability.recovery.CheckpointRecovery;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.catalog.Collection;
import io.grape.store.request.DamagedPoints;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.CompactionRequests.Mode;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims space from overwritten and deleted points, one store per group at a time.
 *
 * <p>When {@link CompactionPolicy} or a client asks for it, {@link StoreCompaction} copies the live rows to a new store
 * between batches of entries, limited by {@link CompactionThrottle}. The new store replaces the old one once its
 * indexes have caught up, and history has the rows that it lacks. {@link RetiredStores} closes the old store, and the next checkpoint deletes its files.
 *
 * <p>Replicas compact independently at {@linkplain CompactionWindow staggered times}. Compaction changes neither the
 * state hash nor exact query results. After a crash it starts over, because no checkpoint references the new store.
 *
 * <p>Confined to the apply thread, unless noted otherwise.
 */
public final class CompactionScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionScheduler.class);

    private static final long REQUEST_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Maximum wait for the new store's id map, after which the apply thread builds it. */
    private static final long ID_MAP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_UNINDEXED_ROWS = 1_024;

    private static final long RETRY_DELAY_NS = TimeUnit.MINUTES.toNanos(10);
    /** Maximum wait for indexing to make progress, after which the store is replaced regardless. */
    private static final long CUTOVER_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private final StateMachine machine;
    private final ClientPressure pressure;
    private final StoreOpener opener;
    private final CheckpointDirectory directory;
    private final NanoClock clock;
    private final RetiredStores retiredStores;
    private final CompactionWindow window;
    private final CompactionPolicy policy;
    private final Runnable releaseJournalSpace;

    /** Directories of compacted stores that may not have been deleted yet. */
    private final List<Path> replaced = new ArrayList<>();

    private @Nullable Job activeJob;
    private CompactionRequests.@Nullable Request request;
    private final AtomicBoolean isCheckpointRequested = new AtomicBoolean();
    private long nextRequestPollNs;
    private long nextCheckNs;
    private long minIndexLag;
    private long lastIndexingProgress;
    private long lastProgressNs;
    private volatile @Nullable String targetDirectory;

    private record Job(
            int collectionId,
            MappedStore source,
            MappedStore target,
            StoreCompaction compaction,
            CompactionThrottle throttle,
            CompletableFuture<Boolean> history,
            long startNs) {}

    /**
     * @param retiredStores closes the stores that the state machine discards
     * @param releaseJournalSpace deletes the journal's spare segments; called for each forced compaction
     */
    public CompactionScheduler(
            StateMachine machine,
            ClientPressure pressure,
            StoreOpener opener,
            CheckpointDirectory directory,
            NanoClock clock,
            RetiredStores retiredStores,
            CompactionWindow window,
            Runnable releaseJournalSpace) {
        this.releaseJournalSpace = releaseJournalSpace;
        this.window = window;
        this.retiredStores = retiredStores;
        this.machine = machine;
        this.pressure = pressure;
        this.opener = opener;
        this.directory = directory;
        this.clock = clock;
        this.nextCheckNs = clock.nanoTime();
        this.nextRequestPollNs = nextCheckNs;
        this.policy = new CompactionPolicy(nextCheckNs);
    }

    /** Returns the directory names of all open stores. Thread-safe. */
    public Set<String> directories() {
        Set<String> names = activeDirectories();
        // Read these last: a store is registered as retired before it leaves the catalog.
        names.addAll(retiredStores.directories());
        return names;
    }

    /** Like {@link #directories}, but without the stores that were dropped or replaced. Thread-safe. */
    public Set<String> activeDirectories() {
        Set<String> names = new HashSet<>();
        // Read this first: it is cleared only after the target store has joined the catalog or been retired.
        String inProgress = targetDirectory;
        if (inProgress != null) {
            names.add(inProgress);
        }
        for (CollectionStore store : machine.stores().byId().values()) {
            names.add(MappedStore.of(store).directoryName());
        }
        return names;
    }

    /** Performs a bounded amount of compaction work. Call between entries. */
    public int doWork() {
        long nowNs = clock.nanoTime();
        Job job = activeJob;
        try {
            if (job != null) {
                return advance(job, nowNs);
            }
            if (request != null || machine.stores().compactionRequests().hasPending()) {
                return serveRequest(nowNs);
            }
            return nowNs - nextCheckNs < 0 ? 0 : startIfDue(nowNs);
        } catch (DamagedPointException damage) {
            // The store has recorded the point, and is not due again while that is damaged.
            Collection requested = request == null
                    ? null
                    : machine.stores().collections().byIdIncludingDropped(request.collectionId());
            if (request != null && requested != null) {
                request.outcome().completeExceptionally(DamagedPoints.error(requested, damage));
            }
            abort();
            return 1;
        } catch (VectorsException ex) {
            boolean isCorrupt = job == null
                    ? machine.quarantine().enterIfCorrupt(ex)
                    : machine.quarantine().enterIfCorrupt(job.collectionId(), ex);
            if (!isCorrupt) {
                LOG.warn("Compaction failed and will be retried: error=\"{}\"", ex.getMessage());
            }
            if (request != null) {
                request.outcome()
                        .completeExceptionally(new GrapeException(
                                CheckpointRecovery.codeOf(ex.reason()), String.valueOf(ex.getMessage()), ex));
            }
            abort();
            nextCheckNs = nowNs + RETRY_DELAY_NS;
            return 1;
        }
    }

    /** Returns whether a client waits for a checkpoint to delete files, and clears that condition. */
    public boolean takeCheckpointRequest() {
        return isCheckpointRequested.get() && isCheckpointRequested.getAndSet(false);
    }

    /** Requests a checkpoint that deletes obsolete files, even if no entry has been applied. Thread-safe. */
    public void requestCheckpoint() {
        isCheckpointRequested.set(true);
    }

    /** Starts the next forced compaction, or completes the current one once the old files are gone. */
    private int serveRequest(long nowNs) {
        if (nowNs - nextRequestPollNs < 0 || !retiredStores.isEmpty()) {
            return 0;
        }
        nextRequestPollNs = nowNs + REQUEST_POLL_NS;
        replaced.removeIf(Files::notExists);
        // A purge looks for the old files itself, so that it can report what keeps them.
        if (request != null && (replaced.isEmpty() || request.mode() == Mode.PURGE)) {
            request.outcome().complete(true);
        }
        if (request != null && !request.outcome().isDone()) {
            return 0;
        }
        request = machine.stores().compactionRequests().next();
        Collection collection =
                request == null ? null : machine.stores().collections().byIdIncludingDropped(request.collectionId());
        if (collection != null) {
            MappedStore mapped = MappedStore.of(collection.store());
            releaseJournalSpace.run();
            if (StoreCompaction.hasGarbage(mapped.points())
                    || isRequested(Mode.PURGE)
                    || (isRequested(Mode.REBUILD) && mapped.points().hasGraphs())) {
                mapped.disk().refresh();
                requireSpace(mapped, mapped.points().liveBytes());
                start(collection.id(), mapped, nowNs);
            } else if (!replaced.isEmpty()) {
                // The checkpoint after an earlier compaction may have failed.
                requestCheckpoint();
            }
        }
        return 1;
    }

    private boolean isRequested(Mode mode) {
        return request != null && request.mode() == mode;
    }

    private int startIfDue(long nowNs) {
        replaced.removeIf(Files::notExists);
        nextCheckNs = window.nextStartNs(nowNs);
        // The new store could get the same directory name as a store that is still closing.
        if (!retiredStores.isEmpty()) {
            return 0;
        }
        for (Collection collection : machine.stores().collections().live()) {
            MappedStore mapped = MappedStore.of(collection.store());
            if (policy.isDue(mapped.points(), machine.stores().isExporting(), nowNs)
                    && mapped.disk().fitsCompaction(mapped.points().liveBytes())) {
                start(collection.id(), mapped, nowNs);
                return 1;
            }
        }
        return 0;
    }

    private static void requireSpace(MappedStore source, long bytes) {
        if (!source.disk().fitsCompaction(bytes)) {
            throw new VectorsException(
                    Reason.DISK_FULL, "copying the live points " + source.disk().describeShortage(bytes));
        }
    }

    private void start(int collectionId, MappedStore source, long nowNs) {
        PointStore points = source.points();
        // A rebuild needs no write since the last compaction, but its directory must still get a new name.
        long origin =
                Math.min(-StoreCompaction.startSequence(points), StoreSection.installedAt(points.directory()) - 1);
        StoreSection section =
                new StoreSection(collectionId, origin, StoreCompaction.targetManifest(points), new int[0][]);
        targetDirectory = section.directoryName();
        MappedStore target = MappedStore.of(opener.open(directory.prepareStorePath(section.directoryName()), section));
        target.setDamagePolicy(directory.damage());
        // After a snapshot, the name of an earlier store may recur. Its files have just been deleted.
        replaced.remove(target.points().directory());
        StoreCompaction compaction = new StoreCompaction(points, target.points(), isRequested(Mode.REBUILD));
        minIndexLag = Long.MAX_VALUE;
        activeJob = new Job(
                collectionId,
                source,
                target,
                compaction,
                new CompactionThrottle(pressure, compaction.sourceWrites()),
                isRequested(Mode.PURGE)
                        ? machine.stores().history().erase(collectionId)
                        : machine.stores()
                                .history()
                                .archive(collectionId, points, StoreCompaction.startSequence(points)),
                nowNs);
        LOG.info(
                "Compaction started: collection={} rows={} liveRows={}",
                collectionId,
                points.rowCount(),
                points.size());
    }

    private int advance(Job job, long nowNs) {
        Collection collection = machine.stores().collections().byIdIncludingDropped(job.collectionId());
        // A requested compaction continues after a drop, because its client relies on the old files being gone.
        if (collection == null
                || (collection.definition().isDropped() && request == null)
                || !collection.store().equals(job.source())
                || !job.target().points().damage().isEmpty()) {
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
        job.target().payloadIndex().adoptAutomatic(job.source().payloadIndex());
        requireSpace(
                job.source(),
                job.source().points().liveBytes() - job.target().points().liveBytes());
        if (!job.compaction().copy(budget)) {
            return 1;
        }
        if (awaitsIndexes(job, nowNs) || !job.history().isDone()) {
            return 0;
        }
        if (job.history().isCompletedExceptionally()) {
            throw new VectorsException(
                    Reason.IO_FAILED,
                    "cannot erase the history: " + job.history().exceptionNow());
        }
        job.compaction().finish();
        machine.stores().replace(collection, job.target());
        activeJob = null;
        targetDirectory = null;
        // A forced compaction waits for these files to be deleted, but must not wait for a backup.
        if (!machine.stores().pins().isPinned(collection)) {
            replaced.add(job.source().points().directory());
        }
        policy.onCompacted(nowNs);
        LOG.info(
                "Compaction finished: collection={} rows={} remappedNodes={} durationMs={}",
                job.collectionId(),
                job.target().points().rowCount(),
                job.target().collection().remappedNodes(),
                TimeUnit.NANOSECONDS.toMillis(nowNs - job.startNs()));
        return 1;
    }

    /** Returns whether the new store's indexes are behind those of the old one, and still advancing. */
    private boolean awaitsIndexes(Job job, long nowNs) {
        // Compare the backlogs, because the old store also has unindexed rows when writes outpace indexing.
        long extraUnindexed = job.target().unindexedRows() - job.source().unindexedRows();
        long extraPending = job.target().payloadIndex().pendingRows()
                - job.source().payloadIndex().pendingRows();
        long indexLag = Math.max(extraUnindexed, extraPending);
        // A remap needs the old store. Like a batch, it shortens the backlog only at its end.
        boolean isRemapping = job.target().collection().isRestoringGraphs();
        long indexingProgress = isRemapping
                ? job.target().collection().indexingProgress()
                : job.target().collection().batchWork();
        if (indexLag < minIndexLag || indexingProgress != lastIndexingProgress) {
            minIndexLag = indexLag;
            lastProgressNs = nowNs;
        }
        lastIndexingProgress = indexingProgress;
        return (isRemapping || indexLag > MAX_UNINDEXED_ROWS) && nowNs - lastProgressNs < CUTOVER_TIMEOUT_NS;
    }

    /** Aborts the running compaction, if any. The next checkpoint deletes its files. */
    public void abort() {
        Job job = activeJob;
        // A request without an outcome starts again.
        request = null;
        activeJob = null;
        if (job != null) {
            job.history().cancel(false);
            retiredStores.beforeDiscard(job.target());
            retiredStores.discard(job.target());
        }
        targetDirectory = null;
    }
}
