package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.id.RowIds;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.recall.RecallAudit;
import io.grape.vectors.recall.RecallEstimate;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.RowTable.Change;
import io.grape.vectors.segment.Scrubber;
import io.grape.vectors.segment.StoreDamage;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.segment.StoredColumn;
import io.grape.vectors.tokens.TokenIndex;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the points of one collection in one Raft group, in memory-mapped files.
 *
 * <h2>Threading</h2>
 *
 * <p>A single writer thread changes, checkpoints and closes the store. Its writes become visible together when it
 * calls {@link #publish}. Other threads read snapshots through {@link #newView}. Methods that only report a value are
 * thread-safe unless noted, and describe the published state.
 *
 * <h2>Durability</h2>
 *
 * <p>The store is the state machine of a log. {@link #captureManifest} describes all applied operations together with
 * the caller's log position. The caller syncs that {@link StoreImage} and saves the manifest. {@link #open} restores
 * exactly that state, even after a crash. Later operations are deliberately discarded so that replay does not apply
 * them twice.
 *
 * <p>Any method that reads stored data may throw a {@link VectorsException} with CORRUPT_FILE. If a write does, the
 * store must not be written again. A {@link StoreDamage.Policy} can limit the effect of a damaged vector or payload to the
 * reads that need it, which then throw {@link DamagedPointException}.
 *
 * <h2>Space reclamation</h2>
 *
 * <p>Replaced rows and payloads, deleted rows and dropped columns occupy space until {@link StoreCompaction} copies
 * the live data to a new store.
 */
public final class PointStore implements AutoCloseable {
    /** A row record of 64 bytes, and about 100 for the id map and other native arrays. */
    private static final int MEMORY_PER_ROW_BYTES = 164;

    private final Path directory;
    private final DirectoryLock lock;
    private final DiskBudget budget;
    private final ReaderPins pins = new ReaderPins();
    private final ReaderPins.Pin scrubPin = pins.newPin();
    private final RowTable rows;
    private final IdOrder idOrder;
    private final Map<RowPosition.Order, IdOrder> keyedOrders = new ConcurrentHashMap<>();
    private final Scrubber scrubber;
    private final IdMapLoader idMapLoader;
    private final MappedView writerView;
    private final PointKey key = new PointKey();

    /** The graphs that a compaction into this store has yet to remap. */
    private final Map<Column, GraphTransfer> graphTransfers = new ConcurrentHashMap<>();

    private final Map<Integer, TokenIndex> tokenIndexes = new ConcurrentHashMap<>();
    private final Map<Integer, RecallAudit> recallAudits = new ConcurrentHashMap<>();

    /** Copy-on-write, by column id. The graphs of dropped columns stay open for older snapshots. */
    private volatile Int2ObjectHashMap<StoreGraph> graphs = new Int2ObjectHashMap<>();

    private volatile List<Column> columns;
    private volatile boolean closed;
    private volatile boolean isCompactionTarget;
    private long sequence;

    private PointStore(
            PointStoreConfig config,
            DirectoryLock lock,
            DiskBudget budget,
            RowTable rows,
            StoreManifest manifest,
            Executor idMapExecutor) {
        this.directory = config.directory();
        this.lock = lock;
        this.budget = budget;
        this.rows = rows;
        this.idOrder = new IdOrder(rows);
        this.scrubber = new Scrubber(rows);
        this.columns = manifest.columns().stream()
                .map(StoreManifest.ColumnState::column)
                .toList();
        this.sequence = manifest.sequence();
        requireSameDefinitions(config.columns());
        this.idMapLoader = new IdMapLoader(
                () -> IdMap.build(new TableIds(rows), manifest.counts().ids(), config.initialIdEntries(), budget, pins),
                idMapExecutor);
        this.writerView = new MappedView(this, rows.writerPrefetcher());
    }

    /** Creates an empty store in place of any earlier one, without syncing anything. Fails like {@link #open}. */
    public static PointStore create(PointStoreConfig config) {
        return open(config, StoreManifest.empty(config.sizes(), config.columns(), 0), Runnable::run);
    }

    /**
     * Opens the store at a state that was captured by {@link #captureManifest} and then synced, discarding all later
     * changes.
     *
     * <p>Searches work immediately, while the executor builds the id map. Until the map is ready, lookups scan the
     * ids, and the first write builds the map or waits for it. That write throws if the map cannot be built.
     *
     * @throws VectorsException with CORRUPT_FILE, SHAPE_MISMATCH, STORE_LOCKED, BUDGET_EXCEEDED, DISK_FULL or IO_FAILED
     */
    public static PointStore open(PointStoreConfig config, StoreManifest manifest, Executor background) {
        DirectoryLock lock = DirectoryLock.acquire(config.directory());
        RowTable rows = null;
        try {
            DiskBudget budget = new DiskBudget(config.budgetBytes(), config.diskSpace());
            rows = RowTable.open(config.directory(), manifest, budget, config.preallocator());
            Kernels.prepareFor(rows.idCount());
            return new PointStore(config, lock, budget, rows, manifest, background);
        } catch (RuntimeException e) {
            if (rows != null) {
                rows.close();
            }
            lock.close();
            throw e;
        }
    }

    /**
     * Inserts a point, or replaces the point with the same id. Values of unknown columns are ignored. Allocation-free
     * in steady state.
     *
     * <p>A point whose vectors are all unchanged keeps its row, as with {@link #setPayload}, and is not indexed again.
     * A store without columns has nothing to save, and always adds a row, so its rows are in the order of their writes.
     *
     * @throws VectorsException with INVALID_VECTOR, PAYLOAD_TOO_LARGE, BUDGET_EXCEEDED, DISK_FULL or STORE_CLOSED;
     *     the store is left unchanged
     */
    @HotPath
    public void put(Row row) {
        put(row, false);
    }

    /**
     * Like the other overload.
     *
     * @param mayReviseVectors whether a point also keeps its row if only its dense vectors are unchanged.
     */
    @HotPath
    public void put(Row row, boolean mayReviseVectors) {
        write(row, !columns.isEmpty(), mayReviseVectors);
    }

    /** Like {@link #put}, but always adds a row, so that a compacted copy has one for each row that it replays. */
    @HotPath
    void append(Row row) {
        write(row, false, false);
    }

    @HotPath
    private void write(Row row, boolean mayKeepRow, boolean mayReviseVectors) {
        IdMap idMap = beginWrite();
        checkPayload(row);
        for (StoredColumn column : rows.files().columns()) {
            checkVector(row, column.column());
        }
        idMap.ensureCapacity(rows.idCount());
        Kernels.prepareFor(rows.idCount());
        Change change;
        boolean keepsRow;
        int latest = idMap.beginUpdate(key.set(row.idHigh(), row.idLow()));
        try {
            change = mayKeepRow && isLive(latest) ? rows.changeTo(latest, row) : Change.ROW;
            keepsRow = change == Change.PAYLOAD || (change == Change.BLOBS && mayReviseVectors);
            if (!keepsRow) {
                idMap.setRow(rows.allocate(row), latest);
            }
        } finally {
            idMap.endUpdate();
        }
        if (keepsRow) {
            rows.revise(latest, row, change == Change.BLOBS, sequence + 1);
        } else {
            rows.append(row, latest, sequence + 1);
        }
        sequence++;
    }

    /**
     * Gives an existing point the version and payload of {@code row}, without moving or reindexing its vectors. Fails
     * like {@link #put}.
     *
     * @return whether the point exists
     */
    @HotPath
    public boolean setPayload(Row row) {
        return revise(row, false);
    }

    /** Applies {@link RowTable#revise} to a point, and returns whether it exists. */
    @HotPath
    boolean revise(Row row, boolean withVectors) {
        checkPayload(row);
        int number = findForWrite(row.idHigh(), row.idLow());
        if (number != StoreView.NO_ROW) {
            rows.revise(number, row, withVectors, sequence + 1);
            sequence++;
        }
        return number != StoreView.NO_ROW;
    }

    /** Deletes a point and returns whether it existed. Needs no disk space. */
    @HotPath
    public boolean delete(long idHigh, long idLow) {
        int number = findForWrite(idHigh, idLow);
        if (number != StoreView.NO_ROW) {
            rows.delete(number, sequence + 1);
            sequence++;
        }
        return number != StoreView.NO_ROW;
    }

    /** Makes all writes so far visible to readers at once. */
    @HotPath
    public void publish() {
        rows.adaptPageSize();
        publishInBulk();
    }

    /** Publishes part of a bulk load, which uses huge pages however small the part is. */
    @HotPath
    public void publishInBulk() {
        requireOpen();
        rows.publish(sequence);
    }

    /**
     * Adds and drops columns to match the list, and publishes the change. Existing rows have no value in a new column.
     * Needs no disk space.
     *
     * @throws VectorsException with SHAPE_MISMATCH if the definition of an existing column differs
     */
    public void setColumns(List<Column> next) {
        requireOpen();
        if (!next.equals(columns)) {
            requireSameDefinitions(next);
            // A drop changes the contents, so it must distinguish this state from the start of the last compaction.
            sequence += next.containsAll(columns) ? 0 : 1;
            rows.setColumns(next);
            columns = List.copyOf(next);
            publish();
        }
    }

    private void requireSameDefinitions(List<Column> expected) {
        for (Column column : expected) {
            StoredColumn stored = StoreFiles.find(rows.files().columns(), column.id());
            if (stored != null && !stored.column().equals(column)) {
                throw new VectorsException(
                        Reason.SHAPE_MISMATCH,
                        "store " + directory + " has " + stored.column() + ", but " + column + " was expected");
            }
        }
    }

    /** Returns the writer's own view, moved to include its unpublished writes. It must not be begun, ended or closed. */
    @HotPath
    public StoreView writerView() {
        requireOpen();
        idMapLoader.map();
        rows.flush();
        return writerView.moveToLatest(sequence);
    }

    @HotPath
    private int findForWrite(long idHigh, long idLow) {
        IdMap idMap = beginWrite();
        int latest = idMap.beginUpdate(key.set(idHigh, idLow));
        idMap.endUpdate();
        return isLive(latest) ? latest : StoreView.NO_ROW;
    }

    @HotPath
    private boolean isLive(int row) {
        return row >= 0 && rows.deletedAt(row) == RowTable.LATEST;
    }

    @HotPath
    private IdMap beginWrite() {
        requireOpen();
        IdMap idMap = idMapLoader.map();
        idMap.advanceResize(rows.idCount());
        if (pins.hasRetired()) {
            pins.reclaim();
        }
        return idMap;
    }

    private static void checkPayload(Row row) {
        if (row.length(Row.PAYLOAD) > Row.MAX_VALUE_BYTES) {
            throw new VectorsException(
                    Reason.PAYLOAD_TOO_LARGE,
                    "payload has " + row.length(Row.PAYLOAD) + " bytes, but the maximum is " + Row.MAX_VALUE_BYTES);
        }
    }

    private static void checkVector(Row row, Column column) {
        if (column.kind() == Column.Kind.DENSE
                && row.has(column.id())
                && row.length(column.id()) != column.vectorBytes()) {
            throw new VectorsException(
                    Reason.INVALID_VECTOR, "a value of " + row.length(column.id()) + " bytes does not match " + column);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new VectorsException(Reason.STORE_CLOSED, "store " + directory + " is closed");
        }
    }

    /** Throws a {@link VectorsException} with STORE_CLOSED if the store is closed or the column has been dropped. */
    public void requireColumn(int columnId) {
        requireOpen();
        if (StoreFiles.find(rows.files().columns(), columnId) == null) {
            throw new VectorsException(Reason.STORE_CLOSED, "store " + directory + " has no column " + columnId);
        }
    }

    /**
     * Returns whether writes to {@code points} points, with {@code blobBytes} of payloads, sparse vectors and
     * multi-vectors in total, fit within the budget. Lets a leader reject a batch before appending it to the log.
     */
    public boolean hasCapacityFor(long points, long blobBytes) {
        long bytes = newFileBytes(points, blobBytes);
        for (StoredColumn column : rows.files().columns()) {
            StoreGraph graph = graph(column.column().id());
            bytes += graph == null ? 0 : graph.graph().newFileBytes(rows.rowCount() + points);
        }
        return budget.fits(bytes);
    }

    /** Returns the space that such writes require. Excludes graph files, because indexing can be deferred. */
    @HotPath
    public long newFileBytes(long points, long blobBytes) {
        return rows.newFileBytes(points, blobBytes) + idMapLoader.growthBytes(rows.publishedIdCount() + points);
    }

    /** Returns the total size of all files and the id map. */
    @HotPath
    public long fileBytes() {
        return budget.reservedBytes();
    }

    /** Estimates the memory for the codes, graphs, row records and id map, without which searches wait for the disk. Thread-safe. */
    public long requiredMemoryBytes() {
        long rowBytes = MEMORY_PER_ROW_BYTES;
        for (StoredColumn column : rows.files().columns()) {
            StoreGraph graph = graph(column.column().id());
            rowBytes += graph == null ? 0 : graph.graph().nodeBytes();
        }
        return rowBytes * rows.rowCount();
    }

    /** Returns the number of bytes that compaction would free, excluding indexes. Writer thread only. */
    public long garbageBytes() {
        return rows.garbageBytes();
    }

    /** Measures the store's directory, including all indexes, less the unwritten ends of the files that hold points. */
    public long measureDiskBytes() {
        long unusedBytes = rows.files().unusedBytes();
        long bytes = treeBytes(directory.toFile());
        requireOpen();
        return bytes - unusedBytes;
    }

    /** Unlike {@code Files.walk}, tolerates index files that are deleted meanwhile. */
    private static long treeBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(PointStore::treeBytes).sum();
    }

    /** Creates a view for use by one thread. The caller must close it. */
    public StoreView newView() {
        return new MappedView(this);
    }

    /**
     * Captures the published state, which stays readable until the store is closed and does not delay that. Writer thread
     * only.
     *
     * @return a thread-safe action that begins one of this store's views at that state
     */
    public Consumer<StoreView> captureState() {
        long published = sequence();
        StoredColumn[] publishedColumns = rows.files().columns();
        return view -> ((MappedView) view).beginAt(published, publishedColumns);
    }

    /**
     * Begins a view at an earlier state. The caller must close it. A state before the {@link #oldestSequence} is incomplete, and only
     * {@link PastRows} can read it.
     */
    public StoreView viewAt(long earlierSequence) {
        MappedView view = new MappedView(this);
        try {
            view.beginAt(earlierSequence, rows.files().columns());
            return view;
        } catch (RuntimeException failure) {
            view.close();
            throw failure;
        }
    }

    /** Returns the sequence number of the earliest state that no compaction has affected. */
    public long oldestSequence() {
        return rows.oldestSequence();
    }

    /**
     * Attaches a graph index to a dense column and returns its indexer. A column has no graph by default. May be
     * called from any thread, but at most once per column.
     *
     * <p>The graph is derived state in separate files, which count against the budget and are included in
     * checkpoints. Rows indexed at the last checkpoint are available immediately. A corrupt graph is rebuilt.
     *
     * @throws VectorsException with DISK_FULL if there is no space to open the graph, or as {@link #requireColumn}
     */
    public GraphIndexer newIndexer(int columnId, GraphConfig graphConfig) {
        StoredColumn column = StoreFiles.find(rows.files().columns(), columnId);
        requireColumn(columnId);
        if (column == null
                || column.dense() == null
                || graph(columnId) != null
                || graphConfig.dimension() != column.column().dimension()) {
            throw new IllegalStateException(
                    "a dense column supports one graph with a matching dimension: column=" + columnId + " hasGraph="
                            + (graph(columnId) != null) + " graphDimension=" + graphConfig.dimension());
        }
        StoreRows vectors = new StoreRows(rows, column.column(), column.dense(), columns.contains(Column.SHARD_KEY));
        return GraphIndexer.open(this, () -> openGraph(columnId, graphConfig, vectors));
    }

    private synchronized StoreGraph openGraph(int columnId, GraphConfig graphConfig, StoreRows vectors) {
        try {
            Files.createDirectories(graphDirectory(columnId));
        } catch (IOException e) {
            throw new VectorsException(
                    Reason.DISK_FULL, "cannot create " + graphDirectory(columnId) + "; the disk may be full", e);
        }
        VectorGraph vectorGraph = VectorGraph.open(graphDirectory(columnId), graphConfig, vectors, budget);
        StoreGraph graph = new StoreGraph(vectorGraph, vectors, vectors.newCopyIndex());
        Int2ObjectHashMap<StoreGraph> updated = new Int2ObjectHashMap<>(graphs);
        updated.put(columnId, graph);
        graphs = updated;
        return graph;
    }

    /** Returns the directory of a column's graph files. Column 0, usually the only one, needs no subdirectory. */
    public Path graphDirectory(int columnId) {
        return columnId == 0 ? directory : directory.resolve("column-" + columnId);
    }

    /** Returns whether a column's graph is still being remapped, or has nodes that await reinsertion. */
    public boolean isRestoringGraph(Column column) {
        StoreGraph graph = graph(column.id());
        return graphTransfers.containsKey(column)
                || (graph != null && graph.graph().unreachableAcquire().count() > 0);
    }

    /** Returns whether a {@link StoreCompaction} into this store is in progress. Thread-safe. */
    public boolean isCompactionTarget() {
        return isCompactionTarget;
    }

    /** Returns whether any column has had a graph attached. */
    public boolean hasGraphs() {
        return !graphs.isEmpty();
    }

    /**
     * Copies the graphs to where a store in {@code target} expects them; see {@link VectorGraph#copyTo}. Thread-safe.
     *
     * @param state an earlier state of this store, at which the other one will be opened
     */
    public void copyGraphsTo(Path target, StoreManifest state) throws IOException {
        ReaderPins.Pin pin = pins.newPin();
        try {
            enter(pin);
            for (StoreManifest.ColumnState column : state.columns()) {
                StoreGraph graph = graph(column.column().id());
                if (graph != null) {
                    Path copy = target.resolve(
                            directory.relativize(graphDirectory(column.column().id())));
                    graph.graph()
                            .copyTo(
                                    Files.createDirectories(copy),
                                    state.counts().rows());
                }
            }
        } finally {
            pin.close();
        }
    }

    /** Verifies more of the stored data; see {@link Scrubber#step}. Must always be called from the same thread. */
    public long scrub(long maxBytes) {
        enter(scrubPin);
        try {
            return scrubber.step(maxBytes);
        } finally {
            scrubPin.leave();
        }
    }

    /** Returns the rows in which damaged values have been found. */
    @HotPath
    public StoreDamage damage() {
        return rows.damage();
    }

    /** Reads the live rows with known {@link #damage} again, and returns up to {@code limit} failures. */
    public List<DamagedPointException> damagedPoints(int limit) {
        if (damage().isEmpty()) {
            return List.of();
        }
        List<DamagedPointException> failures = new ArrayList<>();
        Row scratch = new Row();
        try (StoreView view = newView()) {
            PrimitiveIterator.OfInt liveRows =
                    damage().rows().filter(view.begin()::isLive).iterator();
            while (failures.size() < limit && liveRows.hasNext()) {
                try {
                    view.read(liveRows.nextInt(), scratch);
                } catch (DamagedPointException failure) {
                    failures.add(failure);
                }
            }
        }
        return failures;
    }

    /** Returns the directory that contains the store's files. */
    public Path directory() {
        return directory;
    }

    /** Returns the columns. */
    public List<Column> columns() {
        return columns;
    }

    /** Returns the number of rows, including deleted rows. */
    public long rowCount() {
        return rows.rowCount();
    }

    /** Returns the number of rows or of revisions, whichever is larger. Neither can exceed 2^31 - 1. */
    @HotPath
    public long recordCount() {
        return Math.max(rows.rowCount(), rows.files().revisions().count());
    }

    /** Returns the number of live points. */
    public long size() {
        return rows.size();
    }

    /** Returns the sequence number of the last published write. */
    public long sequence() {
        return rows.publishedAcquire();
    }

    /** Returns the sum of the {@linkplain Row#digest digests} of the live points, for comparing replicas. */
    public long stateHash() {
        return rows.stateHash();
    }

    /** Returns the number of rows of overwritten and deleted points that still occupy space. */
    public long deletedRows() {
        return Math.max(0, rowCount() - size());
    }

    /** Returns the number of data files. */
    public int fileCount() {
        return rows.files().fileCount();
    }

    /** Returns the capacity of the id map in entries, or 0 if it is still loading. */
    public long idMapEntries() {
        IdMap idMap = idMapIfReady();
        return idMap == null ? 0 : idMap.capacity();
    }

    /**
     * Publishes all writes and returns their manifest without syncing any files. Once {@link StoreImage#sync} has
     * returned, the manifest can be passed to {@link #open} for as long as
     * the files exist. Writer thread only.
     *
     * @param position the caller's log position
     */
    public StoreManifest captureManifest(long position) {
        publish();
        return rows.manifest(position);
    }

    /** Rejects new reads, waits for running ones, and unmaps the files without syncing them. */
    @Override
    public void close() {
        beginDiscard().run();
    }

    /**
     * Starts closing the store. Further use is rejected immediately. Writer thread only.
     *
     * @return a task that waits for running reads and indexers and then unmaps the files; run it once, on any thread,
     *     before deleting them
     */
    public Runnable beginDiscard() {
        if (closed) {
            return () -> {};
        }
        closed = true;
        writerView.close();
        pins.retire(this::closeFiles);
        return pins::reclaimAll;
    }

    private void closeFiles() {
        idMapLoader.close();
        graphs.forEachInt((_, graph) -> graph.graph().close());
        tokenIndexes.values().forEach(TokenIndex::close);
        rows.close();
        lock.close();
    }

    /** Makes the next write take the number after the given one, so that a compacted copy keeps the numbering. */
    void setSequence(long lastSequence) {
        sequence = lastSequence;
    }

    /** Returns the number of bytes that compaction would keep. Writer thread only. */
    public long liveBytes() {
        return rows.liveBytes();
    }

    /** Estimates the bytes of the live vectors, without padding or indexes. Thread-safe. */
    public long vectorBytes() {
        return rows.vectorBytes();
    }

    /** Estimates the bytes of the live payloads. Thread-safe. */
    public long payloadBytes() {
        return rows.payloadBytes();
    }

    /** Returns the maximum of {@link #fileBytes}. */
    public long budgetBytes() {
        return budget.limitBytes();
    }

    ReaderPins pins() {
        return pins;
    }

    @Nullable
    StoreGraph graph(int columnId) {
        return graphs.get(columnId);
    }

    Map<Column, GraphTransfer> graphTransfers() {
        return graphTransfers;
    }

    /** Returns the index of a multi-vector column, which the caller must close, or null. The caller must hold a reader pin. */
    @Nullable
    TokenIndex retainTokenIndex(int columnId) {
        TokenIndex index = tokenIndexes.get(columnId);
        // An index is closed only after its successor has taken its place.
        return index == null || index.retain() ? index : retainTokenIndex(columnId);
    }

    /** Takes over an index, and closes the column's previous one. The caller must hold a reader pin. */
    void serveTokenIndex(int columnId, TokenIndex index) {
        CloseHelper.close(tokenIndexes.put(columnId, index));
    }

    RecallAudit recallAudit(int columnId) {
        return recallAudits.computeIfAbsent(columnId, RecallAudit::new);
    }

    @Nullable
    RecallAudit findRecallAudit(int columnId) {
        return recallAudits.get(columnId);
    }

    /** Returns the measured recall of the searches with a target, by column. Thread-safe. */
    public List<RecallEstimate> recallEstimates() {
        return columns.stream()
                .map(column -> recallAudits.get(column.id()))
                .filter(Objects::nonNull)
                .flatMap(audit -> audit.estimates().stream())
                .toList();
    }

    void beginCompactionInto(PointStore source) {
        source.recallAudits.forEach((columnId, audit) -> recallAudits.put(columnId, audit.successor()));
        isCompactionTarget = true;
    }

    /** Also forgets the transfers that no indexer will end, because they keep the source store on the heap. */
    synchronized void endCompactionInto() {
        isCompactionTarget = false;
        graphTransfers.keySet().removeIf(column -> graph(column.id()) == null);
    }

    RowTable rows() {
        return rows;
    }

    IdOrder idOrder() {
        return idOrder;
    }

    IdOrder idOrder(RowPosition.Order order) {
        return keyedOrders.computeIfAbsent(order, _ -> new IdOrder(rows));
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

    private record TableIds(RowTable table) implements RowIds {
        @Override
        public long rowCount() {
            return table.files().rows().count();
        }

        @Override
        public long nextFileBytes() {
            return table.nextFileBytes();
        }

        @Override
        public void read(long row, PointKey keyOut, RowEntry entryOut) {
            long record = table.files().rows().verify((int) row);
            keyOut.set(RecordTable.field(record, StoreFiles.ID_HIGH), RecordTable.field(record, StoreFiles.ID_LOW));
            entryOut.set((int) row, (int) RecordTable.field(record, StoreFiles.PREVIOUS_ROW));
        }
    }
}
