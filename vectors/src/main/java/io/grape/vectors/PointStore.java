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
 * The points of one (collection, group): vectors, payloads and versions in mapped files, with exact search.
 *
 * <h2>Threads</h2>
 *
 * {@link #upsert}, {@link #delete}, {@link #checkpoint} and {@link #close} belong to one thread, the writer. Everything
 * else is for any thread. Readers never block the writer nor each other, and a search sees the store as it was at one
 * moment: each point at most once, and exactly once if it lived throughout.
 *
 * <h2>Durability</h2>
 *
 * The store is the state of a log. {@link #checkpoint} makes everything applied so far durable together with the
 * caller's log position; opening the store again brings back exactly the last checkpoint, also after a crash, and
 * {@link #checkpointPosition} says where to replay from. Operations after the last checkpoint are forgotten by design:
 * applying them again would otherwise apply them twice.
 *
 * <h2>Space</h2>
 *
 * A replaced or deleted row keeps its place: {@link PointStoreStats} tells how many there are, and {@link StoreRenewal} copies
 * what lives into another store.
 */
public final class PointStore implements AutoCloseable {
    /** Longest payload of a point. */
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
     * Opens the store of a directory at its last checkpoint, or creates an empty one.
     *
     * @throws VectorsException CORRUPT_FILE, UNSUPPORTED_VERSION, SHAPE_MISMATCH, STORE_LOCKED, BUDGET_EXCEEDED,
     *     DISK_FULL, IO_FAILED
     */
    public static PointStore open(PointStoreConfig config) {
        return open(config, () -> new Opening(StoreManifest.readOrCreate(config.directory(), config.sizes(0)), null));
    }

    /**
     * Opens the store of a directory as it was at an {@link #image} that was forced, whatever happened to it since. The
     * manifest that {@link #checkpoint} keeps has no say. Searches work at once; the id map is opened or rebuilt when the
     * executor gets to it: until it is there a look-up scans the ids, and the first upsert or delete makes it or waits.
     *
     * @throws VectorsException as {@link #open(PointStoreConfig)}; what is wrong with the id map comes with the first write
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
     * Adds a point, or replaces the one with this id. Writer only; allocates nothing in steady state. A search that
     * starts after the call returns sees it; one that is running sees either the old point or the new one.
     *
     * @param vectors holds {@code dimension} little-endian float32 values from {@code offset}
     * @throws VectorsException INVALID_VECTOR, PAYLOAD_TOO_LARGE, BUDGET_EXCEEDED, DISK_FULL, STORE_CLOSED; nothing
     *     has changed then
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
     * Says that the next upserts bring these vectors, which lie one behind the other from {@code offset}, in this order: together they
     * are written faster, and a few wait for no huge page. Writer only. Throws as {@link #upsert}.
     */
    @HotPath
    public void announce(int count, DirectBuffer vectors, int offset) {
        requireOpen();
        rows.writeAhead(count, vectors, offset);
    }

    /**
     * Removes a point. Writer only; allocates nothing in steady state.
     *
     * @param version of the removal; not kept, as a removed point leaves nothing to compare it with
     * @return whether there was such a point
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

    /** Ends the row of a point as of an operation that readers do not see yet, and needs no room; returns whether there was one. */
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

    /** Lets readers see everything up to an operation, behind which the next one comes. Writer only. */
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
     * Whether {@code points} more points with {@code payloadBytes} of payload in all would stay within the budget, so
     * that a leader can refuse a batch before it is logged. Any thread.
     */
    public boolean admits(long points, long payloadBytes) {
        StoreGraph linked = graph;
        long graphBytes = linked == null ? 0 : linked.graph().newFileBytes(rows.rowCount() + points);
        return budget.fits(newFileBytes(points, payloadBytes) + graphBytes);
    }

    /** Bytes of the new files that so many more points cannot do without: a graph may wait. Any thread. */
    @HotPath
    public long newFileBytes(long points, long payloadBytes) {
        return rows.newFileBytes(points, payloadBytes) + ids.newFileBytes(live + points);
    }

    /** Bytes of all files, id map included. Any thread. */
    @HotPath
    public long fileBytes() {
        return budget.reservedBytes();
    }

    /** A new searcher, for one thread. Close it when done. */
    public Searcher newSearcher() {
        return new Searcher(this, Kernels.chosen());
    }

    /** A searcher on a given kernel, for tests and measurements. */
    Searcher newSearcher(DistanceKernel kernel) {
        return new Searcher(this, kernel);
    }

    /** A new point reader, for one thread. Close it when done. */
    public PointReader newReader() {
        return new PointReader(this);
    }

    /**
     * Gives the store a graph and returns what fills it. At most once; off by default. The graph is derived state in
     * files of its own, counted against the budget and kept by checkpoints; what was linked at the last one is there
     * again at once, what is damaged is built anew. Any thread, one at a time.
     *
     * @throws VectorsException DISK_FULL
     */
    public GraphIndexer newIndexer(GraphConfig graphConfig) {
        requireOpen();
        if (graph != null || graphConfig.dimension() != shape.dimension()) {
            throw new IllegalStateException("one graph a store, of the store's dimension");
        }
        return GraphIndexer.open(this, () -> {
            VectorGraph opened = VectorGraph.open(config.directory(), graphConfig, rowVectors, budget);
            StoreGraph made = new StoreGraph(opened, new TailCodes(opened, rowVectors));
            graph = made;
            return made;
        });
    }

    /** Where its files lie. */
    public Path directory() {
        return config.directory();
    }

    /** Dimension and metric. */
    public VectorShape shape() {
        return shape;
    }

    /** Rows appended, dead ones included. Any thread. */
    public long rowCount() {
        return rows.rowCount();
    }

    /** Live points. Any thread. */
    public long size() {
        return live;
    }

    /**
     * Order-free 64-bit hash of the live (id, version, vector) triples: equal on replicas that hold the same points.
     * Payloads are not part of it. Any thread; between operations of the writer.
     */
    public long stateHash() {
        return stateHash;
    }

    /** Numbers for operators. Any thread; not a snapshot. */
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
     * Makes everything applied so far durable, and remembers {@code position} with it. Writer only; takes as long as the
     * device needs.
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
     * Returns what an opening needs to bring back this moment. Nothing is forced: once {@link StoreImage#force} has returned,
     * {@link #open(PointStoreConfig, StoreManifest, Executor)} may be given it, for as long as the files exist. Writer only; fast.
     *
     * @param position the caller's log position
     */
    public StoreManifest image(long position) {
        requireOpen();
        StoreManifest.Sizes sizes = config.sizes(rows.segmentsAcquire().length);
        return new StoreManifest(
                position, sequence, live, stateHash, rows.rowCount(), sizes, rows.oldest(), rows.extentUsed());
    }

    /** Log position of the last checkpoint; 0 for a new store. Writer only. */
    public long checkpointPosition() {
        return checkpointPosition;
    }

    /** Unmaps the files once every running search has ended; later searches are refused. Writer only; does not force. */
    @Override
    public void close() {
        // The voucher names the sequence: an opening at any other rebuilds the map.
        shut(idMap -> idMapOpener.closeAndVouch(idMap, sequence)).run();
    }

    /**
     * As {@link #close}, of files that are about to go: what would spare their next opening some time is not written. Refuses all use at once, and
     * returns the rest, which waits for running searches and for the builder: to be run once, by any thread, before the files are deleted. Writer only.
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

    /** Enters the pin of a reader, or refuses because the store is closed. */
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
                    "payload of " + length + " bytes; the limit is " + MAX_PAYLOAD_BYTES);
        }
    }

    /** Rows by number across segments, for the id map. Any thread, as long as the store is open. */
    private record RowNumbers(RowTable rows, int segmentRows) implements LiveRows {
        @Override
        public long rowCount() {
            return rows.rowCount();
        }

        /** A segment, and as much payload. */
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
