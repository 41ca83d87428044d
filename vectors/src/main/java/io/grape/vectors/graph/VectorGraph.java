package io.grape.vectors.graph;

import static java.util.Objects.requireNonNull;

import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single-layer proximity graph over a prefix of a store's rows. Node ids are row numbers.
 *
 * <p>Distances between nodes are defined by {@link RowSpace}. The graph
 * is derived state: {@link #checkpoint} makes it durable, and it is rebuilt if it is corrupt or its parameters have
 * changed.
 *
 * <p>Each {@link GraphInserter} and the single {@link GraphMaintenance} are confined to a thread. Readers search
 * concurrently, each holding a pin and using its own {@link GraphSearcher}.
 */
public final class VectorGraph implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(VectorGraph.class);
    /** Number of rows at the start of a backlog that {@link #catchUp} examines. */
    private static final int CATCH_UP_ROWS = 1_024;

    private static final int CATCH_UP_INTERVAL_ROWS = 64;

    private final Path directory;
    private final GraphConfig config;
    private final RowVectors rows;
    private final NodeFiles nodes;
    private final NodeLocks locks = new NodeLocks();
    private final Rotation rotation;
    private final EntryPoints entries = new EntryPoints();
    private final DistanceGrowth growth = new DistanceGrowth();
    private final List<GraphInserter> inserters = new ArrayList<>();
    private final Object checkpointLock = new Object();
    private final DirtyMarker dirtyMarker;
    private final Consolidation consolidation;
    private final Counters<GraphCounter> counters = new Counters<>(GraphCounter.class);
    private float[] centroid = {};
    private volatile @Nullable QuantizationTransform transform;
    private volatile int claimed;
    private volatile int indexed;
    private volatile boolean verified = true;
    private boolean reachabilityChecked;
    private volatile UnreachableNodes unreachable = UnreachableNodes.NONE;
    private final CodeChecksums checksums;
    private final CodeBounds bounds;
    private final SignBlocks signs;
    private final NeighborBlocks neighborBlocks;
    private final Batches batches;
    /** Holds the expected code checksums until a reopened graph has been verified. */
    private volatile @Nullable GraphManifest manifestToVerify;

    private volatile long insertedCount;
    private volatile long removedCount;
    private long nextCatchUpRow;
    /** Rows appended before this sequence number are inserted as of it. */
    private volatile long minInsertSequence;

    private VectorGraph(Path directory, GraphConfig config, RowVectors rows, DiskBudget budget) {
        this.directory = directory;
        this.config = config;
        this.rows = rows;
        NodeLayout layout = new NodeLayout(config.dimension(), config.nodesPerFile());
        this.nodes = new NodeFiles(directory, layout, config.seed(), budget, GraphMemory.LISTS);
        this.dirtyMarker = new DirtyMarker(directory);
        this.consolidation = new Consolidation(this, nodes, rows);
        this.checksums = new CodeChecksums(nodes);
        this.bounds = new CodeBounds(this, nodes, rows);
        this.signs = new SignBlocks(this, nodes, rows);
        this.neighborBlocks = new NeighborBlocks(this, nodes, GraphMemory.NEIGHBOR_BLOCKS);
        this.batches = new Batches(this, budget, GraphMemory.BATCHES);
        this.rotation = new Rotation(layout.paddedDimension(), config.seed());
    }

    /**
     * Loads the graph at its last checkpoint, or creates an empty one. A graph that is corrupt or does not match the
     * store is discarded with a warning.
     *
     * @throws VectorsException with {@code IO_FAILED} or {@code DISK_FULL}; these errors do not cause the graph to be
     *     discarded
     */
    public static VectorGraph open(Path directory, GraphConfig config, RowVectors rows, DiskBudget budget) {
        if (GraphManifest.exists(directory)) {
            VectorGraph graph = new VectorGraph(directory, config, rows, budget);
            try {
                graph.restore(GraphManifest.read(directory, config));
                return graph;
            } catch (VectorsException e) {
                graph.close();
                graph.nodes.releaseBudget();
                if (e.reason() == Reason.IO_FAILED || e.reason() == Reason.DISK_FULL) {
                    throw e;
                }
                LOGGER.warn("Rebuilding graph index: directory={} reason=\"{}\"", directory, e.getMessage());
            }
        }
        deleteFiles(directory);
        return new VectorGraph(directory, config, rows, budget);
    }

    /** Returns whether the directory contains a graph checkpoint. */
    public static boolean exists(Path directory) {
        return GraphManifest.exists(directory);
    }

    private void restore(GraphManifest manifest) {
        // The store may be behind the graph, but the rows that they share must match.
        GraphManifest.Progress progress = manifest.progress();
        int upTo = (int) Math.min(progress.indexed(), rows.rowCount());
        if (upTo < config.trainingRows()
                || rows.fingerprint(0) != manifest.fingerprints().first()
                || (upTo == progress.indexed()
                        && rows.fingerprint(upTo - 1) != manifest.fingerprints().last())) {
            throw new VectorsException(Reason.SHAPE_MISMATCH, "graph does not match the rows in the store");
        }
        nodes.open(upTo);
        int preloaded = nodes.preload(upTo, GraphMemory.PRELOAD);
        if (preloaded < upTo) {
            LOGGER.warn(
                    "Graphs exceed 75 % of memory, so searches will read them from disk; add memory or nodes:"
                            + " directory={} rows={} preloadedRows={}",
                    directory, upTo, preloaded);
        }
        entries.restore(manifest.entries(), upTo, progress.offered());
        if (entries.count() == 0) {
            throw new VectorsException(Reason.CORRUPT_FILE, "graph has no entry point");
        }
        growth.restore(manifest.growth().sum(), manifest.growth().samples());
        initTransform(manifest.centroid());
        manifestToVerify = manifest;
        verified = false;
        boolean dirty = dirtyMarker.restore();
        if (dirty || upTo < progress.indexed() || rows.sequence() < progress.sequence()) {

            checkReachability(upTo);
        }
        claimed = upTo;
        indexed = upTo;
    }

    /** Runs crash recovery on neighbor lists that may be ahead of the recovered state. */
    private void checkReachability(int upTo) {
        dirtyMarker.beginUpdate();
        try (Arena arena = Arena.ofConfined()) {
            ReachabilityCheck check = new ReachabilityCheck(nodes, rows, entries, upTo, arena);
            check.step(Long.MAX_VALUE);
            unreachable = check.collectUnreachable();
            insertedCount = check.nodeCount();
            reachabilityChecked = true;
            entries.regroup(nodes, rows);
        } finally {
            dirtyMarker.endUpdate();
        }
        LOGGER.info(
                "Recovering graph modified after its checkpoint: directory={} nodesToReinsert={} nodes={}",
                directory,
                unreachable.count(),
                upTo);
    }

    /** Makes the nodes that a {@link GraphRemap} has written, as of a sequence number, available to all threads. */
    synchronized void publishRemapped(
            int end, long sequence, EntryPoints sample, ReachabilityCheck check, VectorGraph source) {
        // Only a dirty graph is checkpointed.
        dirtyMarker.beginUpdate();
        dirtyMarker.endUpdate();
        entries.replaceAll(sample);
        entries.regroup(nodes, rows);
        unreachable = check.collectUnreachable();
        insertedCount = check.nodeCount();
        synchronized (source) {
            growth.restore(source.growth.sum(), source.growth.samples());
        }
        minInsertSequence = sequence;
        claimed = end;
        indexed = end;
    }

    private static void deleteFiles(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "graph{-*,.manifest,.changed}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete graph files in " + directory, e);
        }
    }

    /** Returns the dimension of transformed vectors, including padding. */
    public int paddedDimension() {
        return nodes.layout().paddedDimension();
    }

    /** Returns the size of a node's code and neighbor list. */
    public int nodeBytes() {
        return nodes.layout().nodeBytes();
    }

    /** Returns the construction parameters. */
    public GraphConfig config() {
        return config;
    }

    /** Returns the size of the additional files needed to index {@code rowCount} rows. Thread-safe. */
    public long newFileBytes(long rowCount) {
        return nodes.newFileBytes(rowCount);
    }

    /** Returns the number of leading rows that have been inserted, or skipped as deleted. */
    @HotPath
    public int indexedAcquire() {
        return indexed;
    }

    /** Returns the number of nodes inserted and not yet removed. Thread-safe, but approximate during updates. */
    @HotPath
    public long nodeCount() {
        return insertedCount - removedCount;
    }

    /** Adds nodes found during recovery to the node count. */
    synchronized void addInserted(long count) {
        insertedCount += count;
    }

    synchronized void setNodeCount(long count) {
        removedCount = insertedCount - count;
    }

    synchronized void addRemoved(long count) {
        removedCount += count;
    }

    /** Creates an inserter for use by one thread. */
    public synchronized GraphInserter newInserter() {
        GraphInserter inserter = new GraphInserter(this, nodes, locks, rows);
        inserters.add(inserter);
        return inserter;
    }

    /**
     * Creates the maintenance task, which must run on the given inserter's thread. Only one may be in use at a time.
     */
    public GraphMaintenance newMaintenance(GraphInserter inserter) {
        return new GraphMaintenance(this, inserter, nodes, rows);
    }

    synchronized void unregister(GraphInserter inserter) {
        inserters.remove(inserter);
    }

    /**
     * Claims the next row to insert. Returns -1 if no row is ready, the graph is still
     * being verified, or a {@link Batch} has steps left.
     */
    synchronized int claim(GraphInserter inserter) {
        int node = claimed;
        if (!verified || node >= rows.rowCount() || node == Integer.MAX_VALUE) {
            return -1;
        }
        if (transform == null) {
            if (rows.rowCount() < config.trainingRows()) {
                return -1;
            }
            initTransform(QuantizationTransform.mean(rows, config, config.trainingRows()));
        }
        if (node >= nextCatchUpRow && rows.rowCount() - node >= CATCH_UP_ROWS) {
            nextCatchUpRow = (long) node + CATCH_UP_INTERVAL_ROWS;
            catchUp(node);
        }
        if (batches.holdsBack(node)) {
            return -1;
        }
        nodes.allocate(node, rows.nextFileBytes());
        dirtyMarker.beginUpdate();
        inserter.currentNode = node;
        claimed = node + 1;
        return node;
    }

    /** Completes an insertion started by {@link #claim}. */
    synchronized void complete(GraphInserter inserter, boolean inserted, double growthSample) {
        if (inserted) {
            insertedCount++;
            growth.add(growthSample, nodeCount());
            consolidation.onInserted(inserter.currentNode);
            entries.offer(inserter.currentNode);
        }
        inserter.currentNode = GraphInserter.IDLE;
        dirtyMarker.endUpdate();
        int completedPrefix = claimed;
        for (int i = 0; i < inserters.size(); i++) {
            completedPrefix = Math.min(completedPrefix, inserters.get(i).currentNode);
        }
        indexed = completedPrefix;
        batches.onIndexed(completedPrefix);
    }

    /**
     * Inserts as of the current sequence number from now on, if most of the next rows are already deleted. That skips
     * them, and so bounds the backlog when points are overwritten faster than they are indexed.
     */
    private void catchUp(int first) {
        long sequence = rows.sequence();
        int live = 0;
        int deleted = 0;
        for (int row = first; row < first + CATCH_UP_ROWS; row++) {
            if (rows.isLiveAt(row, sequence)) {
                live++;
            } else if (rows.hasVector(row)) {
                deleted++;
            }
        }
        if (deleted > live) {
            minInsertSequence = Math.max(minInsertSequence, sequence);
        }
    }

    /** Returns the sequence number as of which a row is inserted. Rows deleted by then get no edges. */
    @HotPath
    long insertSequence(int row) {
        return Math.max(minInsertSequence, rows.createdAt(row));
    }

    /** Returns a sequence number such that every row deleted by then is either indexed or will be skipped. */
    long indexedSequence() {
        long sequence = rows.sequence();
        int next = indexed;
        return next < rows.rowCount() ? Math.min(sequence, insertSequence(next)) : sequence;
    }

    synchronized void initTransform(float[] mean) {
        float[] padded = new float[nodes.layout().paddedDimension()];
        System.arraycopy(mean, 0, padded, 0, mean.length);
        centroid = mean;
        transform = new QuantizationTransform(rotation, padded);
    }

    /**
     * Makes the graph durable while searches and insertions continue. The caller must be the writer or hold a reader
     * pin.
     */
    public void checkpoint() {
        synchronized (checkpointLock) {
            GraphManifest manifest = manifest();
            if (manifest != null) {
                nodes.sync(manifest.progress().indexed());
                manifest.write(directory);
                dirtyMarker.onCheckpointComplete();
            }
        }
    }

    /** Deletes the manifest, so that the graph is rebuilt when next opened. */
    void deleteCheckpoint() {
        synchronized (checkpointLock) {
            GraphManifest.delete(directory);
        }
    }

    private synchronized @Nullable GraphManifest manifest() {
        int upTo = indexed;
        // Keep the previous manifest until all unreachable nodes are reinserted, because it has the checksums of the
        // original codes.
        if (upTo < config.trainingRows() || !verified || unreachable.count() > 0) {
            return null;
        }
        dirtyMarker.onCheckpointStart();
        return manifest(upTo, rows.sequence(), checksums.computeUpTo(upTo));
    }

    /**
     * Copies the graph over at most {@code maxRows} rows into a directory, for a store with the same rows. Insertions
     * continue meanwhile, so opening the copy runs crash recovery. The caller must hold a reader pin.
     *
     * @throws VectorsException with {@code IO_FAILED} or {@code DISK_FULL}
     */
    public void copyTo(Path target, int maxRows) {
        int upTo = Math.min(indexed, maxRows);
        if (upTo < config.trainingRows()) {
            return;
        }
        // Unverified codes must not get new checksums.
        GraphManifest saved = manifestToVerify;
        int[] codeChecksums = saved == null
                ? checksums.computeUpTo(upTo)
                : Arrays.copyOf(
                        saved.fingerprints().codeChecksums(), CodeChecksums.chunkCount(upTo, config.nodesPerFile()));
        manifest(upTo, RowVectors.LATEST, codeChecksums).write(target);
        nodes.copyTo(target, upTo);
    }

    private synchronized GraphManifest manifest(int upTo, long sequence, int[] codeChecksums) {
        int[] entryNodes = new int[entries.count()];
        for (int i = 0; i < entryNodes.length; i++) {
            // With concurrent inserters, an entry point may be beyond the indexed prefix. Recovery drops it.
            entryNodes[i] = entries.node(i);
        }
        return new GraphManifest(
                config,
                new GraphManifest.Progress(upTo, entries.offered(), sequence),
                new GraphManifest.Fingerprints(rows.fingerprint(0), rows.fingerprint(upTo - 1), codeChecksums),
                new GraphManifest.Growth(growth.sum(), growth.samples()),
                centroid,
                entryNodes);
    }

    /**
     * Verifies the chunk of codes that starts at {@code first} against the checkpoint.
     *
     * @return the number of indexed nodes in the chunk if its checksum differs; 0 if it matches or no chunk starts
     *     there
     */
    int countCorruptCodes(int first) {
        GraphManifest manifest = manifestToVerify;
        int size = checksums.chunkNodes();
        if (manifest == null || first % size != 0) {
            return 0;
        }
        int count = Math.min(size, manifest.progress().indexed() - first);
        return checksums.matches(first, count, manifest.fingerprints().codeChecksums()[first / size])
                ? 0
                : Math.min(count, indexed - first);
    }

    /**
     * Returns whether a reachability check counted the nodes during opening. Set before the graph is shared with
     * other threads.
     */
    boolean isReachabilityChecked() {
        return reachabilityChecked;
    }

    boolean isVerified() {
        return verified;
    }

    void markVerified() {
        manifestToVerify = null;
        verified = true;
    }

    /** Returns the nodes that searches must score directly because the graph may not reach them. */
    @HotPath
    public UnreachableNodes unreachableAcquire() {
        return unreachable;
    }

    void setUnreachableRelease(UnreachableNodes remaining) {
        unreachable = remaining;
    }

    /** Returns the work done since the graph was opened. */
    public Counters<GraphCounter> counters() {
        return counters;
    }

    /** Returns the bounds by which exact searches use the codes. */
    public CodeBounds bounds() {
        return bounds;
    }

    /** Returns the binary codes that searches sweep. */
    public SignBlocks signs() {
        return signs;
    }

    @HotPath
    NeighborBlocks neighborBlocks() {
        return neighborBlocks;
    }

    /** Extends or refreshes the data that searches have asked to be derived from the codes, and returns the work count. Builder thread only. */
    public int deriveForSearches() {
        return bounds.doWork() + neighborBlocks.doWork();
    }

    /** Returns whether the next rows would form a new {@link Batch} if there were enough of them. Thread-safe. */
    public boolean isBetweenBatches() {
        return batches.current() == null && batches.isPossible() && verified && indexed >= Batches.MIN_NODES;
    }

    /** See {@link Batches#current}. */
    @HotPath
    @Nullable
    Batch batch() {
        return batches.current();
    }

    Consolidation consolidation() {
        return consolidation;
    }

    DirtyMarker dirtyMarker() {
        return dirtyMarker;
    }

    /** Returns whether neighbor lists may have changed since the last checkpoint. Thread-safe. */
    public boolean isDirty() {
        return dirtyMarker.isDirty();
    }

    @HotPath
    int claimed() {
        return claimed;
    }

    @HotPath
    DistanceGrowth growth() {
        return growth;
    }

    EntryPoints entries() {
        return entries;
    }

    NodeFiles nodes() {
        return nodes;
    }

    RowVectors rows() {
        return rows;
    }

    /** Returns the transform, which exists once a row has been indexed. */
    @HotPath
    QuantizationTransform transform() {
        return requireNonNull(transform);
    }

    /** Unmaps all files. No search or insertion may be in progress. */
    @Override
    public void close() {
        batches.close();
        neighborBlocks.close();
        nodes.close();
    }
}
