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
import io.grape.vectors.model.VectorCheck;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.unindexed.TailCodes;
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
 * and {@link StoreRenewal} reclaims the space by copying the live rows to a new store.
 */
public final class PointStore implements AutoCloseable {
    /** Maximum payload size of a point, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 1 << 16;

    private final PointStoreConfig config;
    private final VectorShape shape;
    private final DirectoryLock lock;
    private final DiskBudget budget;
    private final ReaderPins pins = new ReaderPins();
    private final RowTable rows;
    private final StoreRows rowVectors;
    private final IdMapOpener idMapOpener;
    private final IdMapLoading ids;
    private final VectorCheck check = new VectorCheck();
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final RowEntry before = new RowEntry();

    private volatile @Nullable StoreGraph graph;
    private volatile long live;
    private volatile long stateHash;
    private volatile boolean closed;
    private long sequence;
    private long checkpointPosition;

    private PointStore(PointStoreConfig config, DirectoryLock lock, DiskBudget budget, RowTable rows, Opening opening) {
        StoreManifest at = opening.at();
        this.config = config;
        this.shape = config.shape();
        this.lock = lock;
        this.budget = budget;
        this.rows = rows;
        this.rowVectors = new StoreRows(rows, config);
        this.live = at.live();
        this.stateHash = at.stateHash();
        this.sequence = at.sequence();
        this.checkpointPosition = at.position();
        this.idMapOpener =
                new IdMapOpener(config.directory(), budget, pins, new RowNumbers(rows, config.segmentRows()));
        this.ids = new IdMapLoading(
                () -> idMapOpener.open(at.sequence(), at.live(), config.initialIdEntries()), opening.idMapMaker());
    }

    private record Opening(StoreManifest at, @Nullable Executor idMapMaker) {}

    /**
     * Opens the store in the configured directory at its last checkpoint, or creates an empty store.
     *
     * @throws VectorsException with CORRUPT_FILE, UNSUPPORTED_VERSION, SHAPE_MISMATCH, STORE_LOCKED, BUDGET_EXCEEDED,
     *     DISK_FULL or IO_FAILED
     */
    public static PointStore open(PointStoreConfig config) {
        return open(config, () -> new Opening(StoreManifest.readOrCreate(config.directory(), config.sizes(0)), null));
    }

    /**
     * Opens the store at a state that was captured by {@link #image} and then synced, discarding all later changes.
     * The manifest file written by {@link #checkpoint} is ignored.
     *
     * <p>Searches work immediately, while the executor opens or rebuilds the id map. Until the map is ready, lookups
     * scan the ids, and the first upsert or delete loads the map or waits for it.
     *
     * @throws VectorsException as for {@link #open(PointStoreConfig)}, except that id map failures are thrown by the
     *     first write
     */
    public static PointStore open(PointStoreConfig config, StoreManifest image, Executor background) {
        return open(config, () -> new Opening(image, background));
    }

    private static PointStore open(PointStoreConfig config, Supplier<Opening> opening) {
        DirectoryLock lock = DirectoryLock.acquire(config.directory());
        RowTable rows = null;
        try {
            DiskBudget budget = new DiskBudget(config.budgetBytes(), config.diskSpace());
            rows = new RowTable(config.directory(), config.layout(), config.payloadExtentBytes(), budget, config.helper());
            Opening how = opening.get();
            rows.open(how.at());
            return new PointStore(config, lock, budget, rows, how);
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
            long idMost,
            long idLeast,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        requireOpen();
        int ahead = rows.nextAhead();
        float inverseNorm = check.inverseNorm(vectors, offset, shape);
        requirePayload(payloadLength);
        IdMap idMap = ids.map();
        housekeeping(idMap);
        idMap.requireRoom(live);
        Segment segment = rows.openSegment();
        long payloadRef = rows.appendPayload(payload, payloadOffset, payloadLength);

        long now = sequence + 1;
        int row = segment.rowsAcquire();
        segment.writePoint(row, idMost, idLeast, version, now);
        segment.writePayloadRef(row, payloadRef, payloadLength);
        segment.writeInverseNorm(row, inverseNorm);
        if (ahead != row) {
            segment.writeVector(row, vectors, offset);
        }

        key.set(idMost, idLeast);
        boolean replaces = idMap.replace(key, entry.set(segment.index(), row, version), before);
        long hash = stateHash + RowHash.of(idMost, idLeast, version, vectors, offset, segment.layout());
        if (replaces) {
            hash -= end(before.segment(), before.ordinal(), now);
        } else {
            live = size() + 1;
        }
        stateHash = hash;
        segment.rowsRelease(row + 1);
        follow(now);
    }

    /**
     * Writes the vectors of the next {@code count} upserts in advance. They must be contiguous from {@code offset}
     * and in upsert order. A batched write is faster, and small batches avoid stalling on a huge-page fault. Writer
     * thread only.
     *
     * @throws VectorsException as for {@link #upsert}
     */
    @HotPath
    public void announce(int count, DirectBuffer vectors, int offset) {
        requireOpen();
        rows.writeAhead(count, vectors, offset);
    }

    /**
     * Deletes a point. Writer thread only; allocation-free in steady state.
     *
     * @param version version of the deletion; not stored, because the store keeps no tombstone to compare it with
     * @return whether the point existed
     */
    @HotPath
    public boolean delete(long idMost, long idLeast, long version) {
        requireOpen();
        housekeeping(ids.map());
        long now = sequence + 1;
        if (!end(idMost, idLeast, now)) {
            return false;
        }
        follow(now);
        return true;
    }

    /**
     * Marks a point's row as deleted at the given sequence number without publishing it. Needs no disk space.
     *
     * @return whether the point existed
     */
    @HotPath
    boolean end(long idMost, long idLeast, long now) {
        IdMap idMap = ids.map();
        key.set(idMost, idLeast);
        if (!idMap.get(key, entry)) {
            return false;
        }
        idMap.remove(key);
        long hash = stateHash - end(entry.segment(), entry.ordinal(), now);
        stateHash = hash;
        live = size() - 1;
        return true;
    }

    /** Sets the current sequence number and makes all operations up to it visible to readers. Writer thread only. */
    @HotPath
    void follow(long operation) {
        sequence = operation;
        rows.publish(operation);
    }

    @HotPath
    private long end(int segmentIndex, int row, long now) {
        Segment segment = rows.segmentsAcquire()[segmentIndex];
        segment.deletedAtRelease(row, now);
        return RowHash.of(segment, row);
    }

    @HotPath
    private void housekeeping(IdMap idMap) {
        idMap.advance(live);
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
    public boolean admits(long points, long payloadBytes) {
        StoreGraph linked = graph;
        long graphBytes = linked == null ? 0 : linked.graph().newFileBytes(rows.rowCount() + points);
        return budget.fits(newFileBytes(points, payloadBytes) + graphBytes);
    }

    /**
     * Returns the size of the new files required for the given additional points. Excludes graph files, because
     * indexing can be deferred. Thread-safe.
     */
    @HotPath
    public long newFileBytes(long points, long payloadBytes) {
        return rows.newFileBytes(points, payloadBytes) + ids.newFileBytes(live + points);
    }

    /** Returns the total size of all files, including the id map. Thread-safe. */
    @HotPath
    public long fileBytes() {
        return budget.reservedBytes();
    }

    /** Creates a searcher for use by one thread. The caller must close it. */
    public Searcher newSearcher() {
        return new Searcher(this, Kernels.chosen());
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
        if (graph != null || graphConfig.dimension() != shape.dimension()) {
            throw new IllegalStateException("a store supports one graph with a matching dimension: hasGraph=" + (graph != null) + " graphDimension=" + graphConfig.dimension() + " storeDimension=" + shape.dimension());
        }
        return GraphIndexer.open(this, () -> {
            VectorGraph opened = VectorGraph.open(config.directory(), graphConfig, rowVectors, budget);
            StoreGraph made = new StoreGraph(opened, new TailCodes(opened, rowVectors));
            graph = made;
            return made;
        });
    }

    /** Returns the directory that contains the store's files. */
    public Path directory() {
        return config.directory();
    }

    /** Returns the dimension and metric. */
    public VectorShape shape() {
        return shape;
    }

    /** Returns the number of rows, including deleted rows. Thread-safe. */
    public long rowCount() {
        return rows.rowCount();
    }

    /** Returns the number of live points. Thread-safe. */
    public long size() {
        return live;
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
        long livePoints = live;
        return new PointStoreStats(
                livePoints,
                Math.max(0, rows.rowCount() - livePoints),
                rows.segmentsAcquire().length,
                rows.extentCount(),
                budget.reservedBytes(),
                budget.limitBytes(),
                ids.entries(),
                rows.publishedAcquire());
    }

    /**
     * Makes all applied operations durable and records the log {@code position} with them. Blocks until the files are
     * synced. Writer thread only.
     */
    public void checkpoint(long position) {
        requireOpen();
        rows.force();
        image(position).write(config.directory());
        checkpointPosition = position;
        StoreGraph linked = graph;
        if (linked != null) {
            linked.graph().checkpoint();
        }
    }

    /**
     * Returns a manifest of the current state without syncing any files. Once {@link StoreImage#force} has returned,
     * the manifest can be passed to {@link #open(PointStoreConfig, StoreManifest, Executor)} for as long as the files
     * exist. Writer thread only; does not block.
     *
     * @param position the caller's log position
     */
    public StoreManifest image(long position) {
        requireOpen();
        StoreManifest.Sizes sizes = config.sizes(rows.segmentsAcquire().length);
        return new StoreManifest(
                position, sequence, live, stateHash, rows.rowCount(), sizes, rows.oldest(), rows.extentUsed());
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
        shut(idMap -> idMapOpener.closeAndVouch(idMap, sequence)).run();
    }

    /**
     * Starts closing a store whose files are about to be deleted. Further use is rejected immediately. Unlike
     * {@link #close}, this does not write the id map's clean-shutdown marker. Writer thread only.
     *
     * @return a task that waits for running searches and the indexer and then unmaps the files; run it once, on any
     *     thread, before deleting them
     */
    public Runnable beginDiscard() {
        return shut(IdMap::close);
    }

    private Runnable shut(Consumer<IdMap> closingIds) {
        if (!closed) {
            closed = true;
            pins.retire(() -> closeFiles(closingIds));
            return pins::reclaimAll;
        }
        return () -> {};
    }

    private void closeFiles(Consumer<IdMap> closingIds) {
        ids.close(closingIds);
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
        return ids.ifReady();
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

    private static void requirePayload(int length) {
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new VectorsException(
                    Reason.PAYLOAD_TOO_LARGE,
                    "payload length must be between 0 and " + MAX_PAYLOAD_BYTES + " bytes, but was " + length);
        }
    }

    /** Gives the id map access to rows by store-wide row number. Thread-safe while the store is open. */
    private record RowNumbers(RowTable rows, int segmentRows) implements LiveRows {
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
        public boolean read(long number, PointKey into, RowEntry intoEntry) {
            Segment segment = rows.segmentsAcquire()[(int) (number / segmentRows)];
            int row = (int) (number % segmentRows);
            if (segment.deletedAtAcquire(row) != 0) {
                return false;
            }
            into.set(segment.idMost(row), segment.idLeast(row));
            intoEntry.set(segment.index(), row, segment.version(row));
            return true;
        }
    }
}
