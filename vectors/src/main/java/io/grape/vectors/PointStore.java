package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.IdMapOpener;
import io.grape.vectors.id.LiveRows;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorParams;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.unindexed.UnindexedCodes;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the points of one collection in one Raft group. Vectors, payloads and versions are kept in memory-mapped
 * files.
 *
 * <h2>Threading</h2>
 *
 * <p>{@link #upsert}, {@link #delete}, {@link #checkpoint} and {@link #close} must be called by a single writer
 * thread. Other methods are thread-safe unless noted. Readers never block the writer or each other. A search reads a
 * snapshot: it sees each point at most once, and exactly once if the point existed throughout.
 *
 * <h2>Durability</h2>
 *
 * <p>The store is the state machine of a log. {@link #checkpoint} makes all applied operations durable together with
 * the caller's log position. Reopening restores exactly the last checkpoint, even after a crash, and
 * {@link #checkpointPosition} gives the position to replay from. Later operations are deliberately discarded so that
 * replay does not apply them twice.
 *
 * <h2>Space reclamation</h2>
 *
 * <p>Rows of overwritten and deleted points continue to occupy space. {@link PointStoreStats} reports their number,
 * and {@link StoreCompaction} reclaims the space by copying the live rows to a new store.
 */
public final class PointStore implements AutoCloseable {
    /** Maximum payload size of a point, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 1 << 16;

    private final PointStoreConfig config;
    private final VectorParams params;
    private final DirectoryLock lock;
    private final DiskBudget budget;
    private final ReaderPins pins = new ReaderPins();
    private final RowTable rows;
    private final StoreRows rowVectors;
    private final IdMapOpener idMapOpener;
    private final IdMapLoader idMapLoader;
    private final VectorValidator validator = new VectorValidator();
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final RowEntry previousEntry = new RowEntry();

    private volatile @Nullable StoreGraph graph;
    private volatile long liveCount;
    private volatile long stateHash;
    private volatile boolean closed;
    private long sequence;
    private long checkpointPosition;

    private PointStore(
            PointStoreConfig config, DirectoryLock lock, DiskBudget budget, RowTable rows, OpenOptions options) {
        StoreManifest manifest = options.manifest();
        this.config = config;
        this.params = config.params();
        this.lock = lock;
        this.budget = budget;
        this.rows = rows;
        this.rowVectors = new StoreRows(rows, config);
        this.liveCount = manifest.liveCount();
        this.stateHash = manifest.stateHash();
        this.sequence = manifest.sequence();
        this.checkpointPosition = manifest.position();
        this.idMapOpener =
                new IdMapOpener(config.directory(), budget, pins, new LiveRowsView(rows, config.segmentRows()));
        this.idMapLoader = new IdMapLoader(
                () -> idMapOpener.open(manifest.sequence(), manifest.liveCount(), config.initialIdEntries()),
                options.idMapExecutor());
    }

    private record OpenOptions(
            StoreManifest manifest, @Nullable Executor idMapExecutor) {}

    /**
     * Opens the store in the configured directory at its last checkpoint, or creates an empty store.
     *
     * @throws VectorsException with CORRUPT_FILE, UNSUPPORTED_VERSION, SHAPE_MISMATCH, STORE_LOCKED, BUDGET_EXCEEDED,
     *     DISK_FULL or IO_FAILED
     */
    public static PointStore open(PointStoreConfig config) {
        return open(
                config, () -> new OpenOptions(StoreManifest.readOrCreate(config.directory(), config.sizes(0)), null));
    }

    /**
     * Opens the store at a state that was captured by {@link #captureManifest} and then synced, discarding all later
     * changes. The manifest file written by {@link #checkpoint} is ignored.
     *
     * <p>Searches work immediately, while the executor opens or rebuilds the id map. Until the map is ready, lookups
     * scan the ids, and the first upsert or delete loads the map or waits for it.
     *
     * @throws VectorsException as for {@link #open(PointStoreConfig)}, except that id map failures are thrown by the
     *     first write
     */
    public static PointStore open(PointStoreConfig config, StoreManifest manifest, Executor background) {
        return open(config, () -> new OpenOptions(manifest, background));
    }

    private static PointStore open(PointStoreConfig config, Supplier<OpenOptions> optionsSupplier) {
        DirectoryLock lock = DirectoryLock.acquire(config.directory());
        RowTable rows = null;
        try {
            DiskBudget budget = new DiskBudget(config.budgetBytes(), config.diskSpace());
            rows = new RowTable(
                    config.directory(), config.layout(), config.payloadExtentBytes(), budget, config.preallocator());
            OpenOptions options = optionsSupplier.get();
            rows.open(options.manifest());
            return new PointStore(config, lock, budget, rows, options);
        } catch (RuntimeException e) {
            if (rows != null) {
                rows.close();
            }
            lock.close();
            throw e;
        }
    }

    /**
     * Inserts a point, or overwrites the point with the same id. Searches that start after this call see the new
     * point; a concurrent search sees either the old or the new one. Writer thread only; allocation-free in steady
     * state.
     *
     * @param vectors buffer with {@code dimension} little-endian float32 values at {@code offset}
     * @throws VectorsException with INVALID_VECTOR, PAYLOAD_TOO_LARGE, BUDGET_EXCEEDED, DISK_FULL or STORE_CLOSED;
     *     the store is left unchanged
     */
    @HotPath
    public void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        requireOpen();
        int prewrittenRow = rows.nextPrewrittenRow();
        float inverseNorm = validator.inverseNorm(vectors, offset, params);
        checkPayloadLength(payloadLength);
        IdMap idMap = idMapLoader.map();
        housekeeping(idMap);
        idMap.ensureCapacity(liveCount);
        Segment segment = rows.segmentForAppend();
        long payloadRef = rows.appendPayload(payload, payloadOffset, payloadLength);

        long writeSequence = sequence + 1;
        int row = segment.rowsAcquire();
        segment.writePoint(row, idHigh, idLow, version, writeSequence);
        segment.writePayloadRef(row, payloadRef, payloadLength);
        segment.writeInverseNorm(row, inverseNorm);
        if (prewrittenRow != row) {
            segment.writeVector(row, vectors, offset);
        }

        key.set(idHigh, idLow);
        boolean isOverwrite = idMap.replace(key, entry.set(segment.index(), row, version), previousEntry);
        long hash = stateHash + RowHash.of(idHigh, idLow, version, vectors, offset, segment.layout());
        if (isOverwrite) {
            hash -= markDeleted(previousEntry.segment(), previousEntry.ordinal(), writeSequence);
        } else {
            liveCount = size() + 1;
        }
        stateHash = hash;
        segment.rowsRelease(row + 1);
        publish(writeSequence);
    }

    /**
     * Writes the vectors of the next {@code count} upserts in advance. They must be contiguous from {@code offset}
     * and in upsert order. A batched write is faster, and small batches avoid stalling on a huge-page fault. Writer
     * thread only.
     *
     * @throws VectorsException as for {@link #upsert}
     */
    @HotPath
    public void prewriteVectors(int count, DirectBuffer vectors, int offset) {
        requireOpen();
        rows.prewriteVectors(count, vectors, offset);
    }

    /**
     * Deletes a point. Writer thread only; allocation-free in steady state.
     *
     * @param version version of the deletion; not stored, because the store keeps no tombstone to compare it with
     * @return whether the point existed
     */
    @HotPath
    public boolean delete(long idHigh, long idLow, long version) {
        requireOpen();
        housekeeping(idMapLoader.map());
        long writeSequence = sequence + 1;
        if (!markDeleted(idHigh, idLow, writeSequence)) {
            return false;
        }
        publish(writeSequence);
        return true;
    }

    /**
     * Marks a point's row as deleted at the given sequence number without publishing it. Needs no disk space.
     *
     * @return whether the point existed
     */
    @HotPath
    boolean markDeleted(long idHigh, long idLow, long writeSequence) {
        IdMap idMap = idMapLoader.map();
        key.set(idHigh, idLow);
        if (!idMap.get(key, entry)) {
            return false;
        }
        idMap.remove(key);
        long hash = stateHash - markDeleted(entry.segment(), entry.ordinal(), writeSequence);
        stateHash = hash;
        liveCount = size() - 1;
        return true;
    }

    /** Sets the current sequence number and makes all operations up to it visible to readers. Writer thread only. */
    @HotPath
    void publish(long newSequence) {
        sequence = newSequence;
        rows.publish(newSequence);
    }

    @HotPath
    private long markDeleted(int segmentIndex, int row, long writeSequence) {
        Segment segment = rows.segmentsAcquire()[segmentIndex];
        segment.deletedAtRelease(row, writeSequence);
        return RowHash.of(segment, row);
    }

    @HotPath
    private void housekeeping(IdMap idMap) {
        idMap.advanceResize(liveCount);
        if (pins.hasRetired()) {
            pins.reclaim();
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new VectorsException(Reason.STORE_CLOSED, "store " + config.directory() + " is closed");
        }
    }

    /**
     * Returns whether {@code points} additional points with a total of {@code payloadBytes} of payload fit within the
     * budget. Lets a leader reject a batch before appending it to the log. Thread-safe.
     */
    public boolean hasCapacityFor(long points, long payloadBytes) {
        StoreGraph storeGraph = graph;
        long graphBytes = storeGraph == null ? 0 : storeGraph.graph().newFileBytes(rows.rowCount() + points);
        return budget.fits(newFileBytes(points, payloadBytes) + graphBytes);
    }

    /**
     * Returns the size of the new files required for the given additional points. Excludes graph files, because
     * indexing can be deferred. Thread-safe.
     */
    @HotPath
    public long newFileBytes(long points, long payloadBytes) {
        return rows.newFileBytes(points, payloadBytes) + idMapLoader.newFileBytes(liveCount + points);
    }

    /** Returns the total size of all files, including the id map. Thread-safe. */
    @HotPath
    public long fileBytes() {
        return budget.reservedBytes();
    }

    /** Creates a searcher for use by one thread. The caller must close it. */
    public Searcher newSearcher() {
        return new Searcher(this, Kernels.distanceKernel());
    }

    /** Creates a searcher that uses the given kernel, for tests and benchmarks. */
    Searcher newSearcher(DistanceKernel kernel) {
        return new Searcher(this, kernel);
    }

    /** Creates a point reader for use by one thread. The caller must close it. */
    public PointReader newReader() {
        return new PointReader(this);
    }

    /**
     * Attaches a graph index to the store and returns its indexer. A store has no graph by default. May be called
     * from any thread, but at most once.
     *
     * <p>The graph is derived state in separate files, which count against the budget and are included in
     * checkpoints. Rows indexed at the last checkpoint are available immediately. A corrupt graph is rebuilt.
     *
     * @throws VectorsException with DISK_FULL if there is no space to open the graph
     */
    public GraphIndexer newIndexer(GraphConfig graphConfig) {
        requireOpen();
        if (graph != null || graphConfig.dimension() != params.dimension()) {
            throw new IllegalStateException(
                    "a store supports one graph with a matching dimension: hasGraph=" + (graph != null)
                            + " graphDimension=" + graphConfig.dimension() + " storeDimension=" + params.dimension());
        }
        return GraphIndexer.open(this, () -> {
            VectorGraph vectorGraph = VectorGraph.open(config.directory(), graphConfig, rowVectors, budget);
            StoreGraph storeGraph = new StoreGraph(vectorGraph, new UnindexedCodes(vectorGraph, rowVectors));
            graph = storeGraph;
            return storeGraph;
        });
    }

    /** Returns the directory that contains the store's files. */
    public Path directory() {
        return config.directory();
    }

    /** Returns the dimension and metric. */
    public VectorParams params() {
        return params;
    }

    /** Returns the number of rows, including deleted rows. Thread-safe. */
    public long rowCount() {
        return rows.rowCount();
    }

    /** Returns the number of live points. Thread-safe. */
    public long size() {
        return liveCount;
    }

    /**
     * Returns an order-independent 64-bit hash of the live (id, version, vector) triples, excluding payloads.
     * Replicas with the same points have the same hash. Thread-safe, but only meaningful between writes.
     */
    public long stateHash() {
        return stateHash;
    }

    /** Returns the store's statistics. Thread-safe; the values are not read atomically. */
    public PointStoreStats stats() {
        long livePoints = liveCount;
        return new PointStoreStats(
                livePoints,
                Math.max(0, rows.rowCount() - livePoints),
                rows.segmentsAcquire().length,
                rows.extentCount(),
                budget.reservedBytes(),
                budget.limitBytes(),
                idMapLoader.entries(),
                rows.publishedAcquire());
    }

    /**
     * Makes all applied operations durable and records the log {@code position} with them. Blocks until the files are
     * synced. Writer thread only.
     */
    public void checkpoint(long position) {
        requireOpen();
        rows.sync();
        captureManifest(position).write(config.directory());
        checkpointPosition = position;
        StoreGraph storeGraph = graph;
        if (storeGraph != null) {
            storeGraph.graph().checkpoint();
        }
    }

    /**
     * Returns a manifest of the current state without syncing any files. Once {@link StoreImage#sync} has returned,
     * the manifest can be passed to {@link #open(PointStoreConfig, StoreManifest, Executor)} for as long as the files
     * exist. Writer thread only; does not block.
     *
     * @param position the caller's log position
     */
    public StoreManifest captureManifest(long position) {
        requireOpen();
        StoreManifest.Sizes sizes = config.sizes(rows.segmentsAcquire().length);
        return new StoreManifest(
                position,
                sequence,
                liveCount,
                stateHash,
                rows.rowCount(),
                sizes,
                rows.oldestSequence(),
                rows.extentUsed());
    }

    /** Returns the log position of the last checkpoint, or 0 for a new store. Writer thread only. */
    public long checkpointPosition() {
        return checkpointPosition;
    }

    /**
     * Rejects new searches, waits for running searches, and unmaps the files. Does not sync the rows. Writer thread
     * only.
     */
    @Override
    public void close() {
        // The clean-shutdown marker records the sequence number. Opening at any other sequence rebuilds the id map.
        beginClose(idMap -> idMapOpener.closeAndMarkClean(idMap, sequence)).run();
    }

    /**
     * Starts closing a store whose files are about to be deleted. Further use is rejected immediately. Unlike
     * {@link #close}, this does not write the id map's clean-shutdown marker. Writer thread only.
     *
     * @return a task that waits for running searches and the indexer and then unmaps the files; run it once, on any
     *     thread, before deleting them
     */
    public Runnable beginDiscard() {
        return beginClose(IdMap::close);
    }

    private Runnable beginClose(Consumer<IdMap> idMapCloser) {
        if (!closed) {
            closed = true;
            pins.retire(() -> closeFiles(idMapCloser));
            return pins::reclaimAll;
        }
        return () -> {};
    }

    private void closeFiles(Consumer<IdMap> idMapCloser) {
        idMapLoader.close(idMapCloser);
        if (graph != null) {
            graph.graph().close();
        }
        rows.close();
        lock.close();
    }

    ReaderPins pins() {
        return pins;
    }

    @Nullable
    StoreGraph graph() {
        return graph;
    }

    RowTable rows() {
        return rows;
    }

    @HotPath
    StoreRows rowVectors() {
        return rowVectors;
    }

    @Nullable
    IdMap idMapIfReady() {
        return idMapLoader.mapIfReady();
    }

    /** Enters a reader pin, or throws if the store is closed. */
    @HotPath
    void enter(ReaderPins.Pin pin) {
        pin.enter();
        if (closed) {
            pin.leave();
            requireOpen();
        }
    }

    private static void checkPayloadLength(int length) {
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new VectorsException(
                    Reason.PAYLOAD_TOO_LARGE,
                    "payload length must be between 0 and " + MAX_PAYLOAD_BYTES + " bytes, but was " + length);
        }
    }

    /** Gives the id map access to rows by store-wide row number. Thread-safe while the store is open. */
    private record LiveRowsView(RowTable rows, int segmentRows) implements LiveRows {
        @Override
        public long rowCount() {
            return rows.rowCount();
        }

        /** Returns the size of one more segment plus an equal amount of payload. */
        @Override
        public long nextFileBytes() {
            return rows.newFileBytes(segmentRows, rows.segmentBytes());
        }

        @Override
        public boolean read(long rowNumber, PointKey keyOut, RowEntry entryOut) {
            Segment segment = rows.segmentsAcquire()[(int) (rowNumber / segmentRows)];
            int row = (int) (rowNumber % segmentRows);
            if (segment.deletedAtAcquire(row) != 0) {
                return false;
            }
            keyOut.set(segment.idHigh(row), segment.idLow(row));
            entryOut.set(segment.index(), row, segment.version(row));
            return true;
        }
    }
}
