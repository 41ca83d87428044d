package io.grape.engine.index;

import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.PointStore;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.agrona.concurrent.NanoClock;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains one Lucene index of a store: decides when to index, publishes snapshots and recovers from failures. The task
 * reschedules itself while the layout has anything to index. Thread-safe; only indexing and closing take the lock.
 */
final class IndexTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(IndexTask.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BATCH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long COMMIT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_DELAY_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int IDLE_TIME_PER_POLL_INTERVAL = 16;
    static final int BATCH_ROWS = 1 << 16;

    /** Fewer changes cost searches too little to justify a flush before {@link #MAX_LAG_NS}. */
    private static final int MIN_EARLY_WRITES = 256;

    /** Filters read the payloads of rows that the index lacks. Fewer than this take about as long as a commit or an opening. */
    private static final int MIN_ROWS_WORTH_FILES = 1 << 12;

    private static final long OPENING_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A new process reads about this many payloads in that time. */
    private static final int ROWS_PER_OPENING_POLL = 100;

    private final Path directory;
    private final boolean hadFiles;
    private final PointStore store;
    private final Consumer<VectorsException> onCorruption;
    private final ObjLongConsumer<Runnable> scheduler;
    private final NanoClock clock;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private volatile @Nullable CollectionSchema schema;
    private volatile IndexLayout layout = IndexLayout.EMPTY;
    private volatile @Nullable Published published;

    /** Serves views that began just before the latest snapshot was taken. */
    private volatile @Nullable IndexSnapshot previous;

    private volatile @Nullable IOException damage;
    private volatile boolean hasRun;
    private volatile boolean searched;
    private volatile boolean closed;

    private @Nullable LuceneIndex index;
    private IndexLayout builtLayout = IndexLayout.EMPTY;
    private boolean isMerged;
    private long lastBatchNs;
    private long lastCommitNs;
    private long committedRowsRead;
    private long lastFailureNs;

    /** The latest snapshot, and the number of rows that it lacks in order to have the target layout. */
    private record Published(IndexSnapshot snapshot, ChecksummedDirectory files, IndexLayout target, long backlog) {}

    /** @param scheduler runs a task after a delay in nanoseconds */
    IndexTask(
            Path directory,
            PointStore store,
            Consumer<VectorsException> onCorruption,
            ObjLongConsumer<Runnable> scheduler,
            NanoClock clock) {
        this.directory = directory;
        this.hadFiles = Files.exists(directory);
        this.store = store;
        this.onCorruption = onCorruption;
        this.scheduler = scheduler;
        this.clock = clock;
        this.lastCommitNs = clock.nanoTime();
        this.lastFailureNs = lastCommitNs - 2 * RETRY_DELAY_NS;
    }

    void define(CollectionSchema next) {
        if (!next.equals(schema)) {
            schema = next;
            define(IndexLayout.of(next));
        }
    }

    void define(IndexLayout next) {
        layout = next;
        schedule(0);
    }

    /** Returns whether the latest snapshot has the whole layout and no backlog. */
    boolean isBuilt() {
        Published latest = published;
        return latest != null && latest.backlog() == 0 && latest.target().equals(layout);
    }

    /** Returns a snapshot that is not ahead of a sequence number, or null. The caller releases it. */
    @Nullable
    IndexSnapshot acquire(long sequence) {
        Published latest = published;
        if (latest == null || damage != null) {
            return null;
        }
        if (!searched) {
            searched = true;
        }
        IndexSnapshot snapshot = latest.snapshot().sequence() <= sequence ? latest.snapshot() : previous;
        return snapshot != null
                        && snapshot.sequence() <= sequence
                        && snapshot.reader().tryIncRef()
                ? snapshot
                : null;
    }

    /** Waits until the files of an earlier process are open, but for no longer than it would take to read all payloads. */
    void awaitOpening(WorkMeter meter) {
        long rows = hadFiles && store.size() >= MIN_ROWS_WORTH_FILES ? store.size() : 0;
        for (; rows > 0 && isOpening() && !closed; rows -= ROWS_PER_OPENING_POLL) {
            LockSupport.parkNanos(OPENING_POLL_NS);
            meter.charge((long) ROWS_PER_OPENING_POLL * IndexSegment.SEEK_COST);
        }
    }

    long pendingRows() {
        Published latest = published;
        if (layout.isEmpty() || closed) {
            return 0;
        }
        return latest == null || damage != null || !latest.target().equals(layout)
                ? store.size()
                : latest.backlog() + store.sequence() - latest.snapshot().sequence();
    }

    void reportDamage(IndexSnapshot snapshot, IOException failure) {
        Published latest = published;
        // A slow reader may report files that have already been replaced.
        if (latest != null && latest.files().equals(snapshot.reader().directory())) {
            damage = failure;
        }
    }

    /** Calls {@link ChecksummedDirectory#scrub}. Damage ends the pass, and has the index rebuilt. */
    long scrub(long maxBytes) {
        Published latest = published;
        if (latest == null || damage != null) {
            return 0;
        }
        try {
            return latest.files().scrub(maxBytes);
        } catch (IOException ex) {
            reportDamage(latest.snapshot(), ex);
            return 0;
        }
    }

    @Override
    public synchronized void run() {
        if (closed) {
            return;
        }
        long delayNs = POLL_INTERVAL_NS;
        try {
            delayNs = poll() ? 0 : pollIntervalNs();
        } catch (IOException | RuntimeException | OutOfMemoryError | InternalError ex) {
            delayNs = fail(ex);
        } finally {
            hasRun = !layout.isEmpty();
            scheduled.set(false);
            if (!layout.isEmpty() || index != null) {
                schedule(delayNs);
            }
        }
    }

    /** Polls less often the longer the store has been unchanged, because a node may have thousands. */
    private long pollIntervalNs() {
        return Math.clamp((clock.nanoTime() - lastBatchNs) / IDLE_TIME_PER_POLL_INTERVAL, POLL_INTERVAL_NS, MAX_LAG_NS);
    }

    /** Indexes up to {@code maxRows} rows and publishes the result. */
    synchronized void indexBatch(int maxRows) throws IOException {
        IndexLayout target = layout;
        boolean opening = index == null;
        if (index == null) {
            index = LuceneIndex.open(directory, target);
        }
        try (StoreView view = store.newView()) {
            view.begin();
            if (opening) {
                index.recover(view, () -> closed);
                LOG.debug("Payload index opened: directory={} pendingRows={}", directory, index.backlog());
            }
            searched = false;
            isMerged = false;
            lastBatchNs = clock.nanoTime();
            index.define(target);
            index.update(view, maxRows, () -> closed || clock.nanoTime() - lastBatchNs > MAX_BATCH_NS);
        }
        if (!closed) {
            publish(new Published(index.snapshot(), index.files(), target, index.backlog()));
        }
    }

    /** Returns the number of rows that indexing has read since the files were opened. */
    synchronized long rowsRead() {
        return index == null ? 0 : index.rowsRead();
    }

    boolean isOpening() {
        return !hasRun && !layout.isEmpty();
    }

    boolean exists() {
        return published != null;
    }

    synchronized void linkInto(Path storeDirectory) throws IOException {
        if (index != null && damage == null) {
            index.commit();
            Path target = Files.createDirectories(storeDirectory.resolve(directory.getFileName()));
            for (String name : index.committedFiles()) {
                Files.createLink(target.resolve(name), directory.resolve(name));
            }
        }
    }

    void close(boolean save) {
        closed = true;
        synchronized (this) {
            try {
                if (save && index != null) {
                    index.commit();
                }
            } catch (IOException | RuntimeException ex) {
                LOG.warn(
                        "Payload index was not saved and will be rebuilt: directory={} error=\"{}\"",
                        directory,
                        ex.toString());
            } finally {
                closeFiles();
            }
        }
    }

    /** Does the work that is due, and returns whether there is more. */
    private boolean poll() throws IOException {
        IOException reported = damage;
        if (reported != null) {
            throw reported;
        }
        if (layout.isEmpty()) {
            deleteFiles();
            return false;
        }
        if (isBatchDue()) {
            indexBatch(BATCH_ROWS);
        } else if (clock.nanoTime() - lastBatchNs >= MAX_LAG_NS) {
            replacePrevious(null);
            if (rowsRead() - committedRowsRead >= MIN_ROWS_WORTH_FILES) {
                commit();
            }
            mergeOnce();
        }
        if (hasFinishedLongBuild() || clock.nanoTime() - lastCommitNs >= COMMIT_INTERVAL_NS) {
            commit();
        }
        return Objects.requireNonNull(index).backlog() > 0;
    }

    private void commit() throws IOException {
        Objects.requireNonNull(index).commit();
        committedRowsRead = rowsRead();
        lastCommitNs = clock.nanoTime();
    }

    /** Reduces the number of segments, once per pause in the writes. */
    private void mergeOnce() throws IOException {
        Published latest = published;
        if (!isMerged
                && index != null
                && latest != null
                && latest.snapshot().segments().size() > 1) {
            index.reduceSegments();
            publish(new Published(index.snapshot(), index.files(), latest.target(), latest.backlog()));
        }
        isMerged = true;
    }

    /** Returns true once per layout. After a crash, filters would read the payloads of all uncommitted rows. */
    private boolean hasFinishedLongBuild() {
        Published latest = published;
        if (latest == null || latest.backlog() > 0 || latest.target().equals(builtLayout)) {
            return false;
        }
        builtLayout = latest.target();
        return rowsRead() > BATCH_ROWS;
    }

    private boolean isBatchDue() {
        if (!isBuilt()) {
            return true;
        }
        return clock.nanoTime() - lastBatchNs >= MAX_LAG_NS
                ? pendingRows() > 0 || (index != null && index.isRenewalDue())
                : searched && pendingRows() >= MIN_EARLY_WRITES;
    }

    /** Deletes the index, and returns the delay before it is rebuilt. */
    private long fail(Throwable failure) {
        if (failure instanceof VectorsException cause
                && (cause.reason() == Reason.STORE_CLOSED || cause.reason() == Reason.CORRUPT_FILE)) {
            close(false);
            if (cause.reason() == Reason.CORRUPT_FILE) {
                onCorruption.accept(cause);
            }
            return 0;
        }
        long delayNs = clock.nanoTime() - lastFailureNs < 2 * RETRY_DELAY_NS ? RETRY_DELAY_NS : 0;
        lastFailureNs = clock.nanoTime();
        try {
            deleteFiles();
        } catch (IOException ex) {
            failure.addSuppressed(ex);
        }
        LOG.warn("Payload index failed; filters read payloads until it is rebuilt: directory={}", directory, failure);
        return delayNs;
    }

    private void schedule(long delayNs) {
        if (!closed && scheduled.compareAndSet(false, true)) {
            scheduler.accept(this, delayNs);
        }
    }

    private void publish(@Nullable Published next) {
        Published replaced = published;
        replacePrevious(replaced == null ? null : replaced.snapshot());
        published = next;
    }

    private void replacePrevious(@Nullable IndexSnapshot next) {
        IndexSnapshot replaced = previous;
        previous = next;
        if (replaced != null) {
            replaced.release();
        }
    }

    private void closeFiles() {
        builtLayout = IndexLayout.EMPTY;
        committedRowsRead = 0;
        publish(null);
        replacePrevious(null);
        if (index != null) {
            IOUtils.closeWhileHandlingException(index);
            index = null;
        }
    }

    private void deleteFiles() throws IOException {
        closeFiles();
        damage = null;
        if (Files.exists(directory)) {
            IOUtils.rm(directory);
        }
    }
}
