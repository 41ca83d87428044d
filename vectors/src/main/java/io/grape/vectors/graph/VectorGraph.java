package io.grape.vectors.graph;

import static java.util.Objects.requireNonNull;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single-layer proximity graph over a prefix of a store's rows. Node ids are row numbers.
 *
 * <p>Distances are squared Euclidean; other metrics are supported by scaling rows, see {@link RowVectors}. The graph
 * is derived state: {@link #checkpoint} makes it durable, and it is rebuilt if it is corrupt or its parameters have
 * changed.
 *
 * <p>Each {@link Linker} and the single {@link GraphSweep} are confined to a thread. Readers search concurrently,
 * each holding a pin and using its own {@link GraphSearcher}.
 */
public final class VectorGraph implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(VectorGraph.class);
    /**
     * Minimum number of operations between consolidation barriers. The interval grows with the number of indexed
     * rows.
     */
    private static final long LEAST_OPERATIONS = 64;

    private static final int ROWS_DIVISOR = 16;
    private static final long FAR_BEHIND_ROWS = 16_384;

    private final Path directory;
    private final GraphConfig config;
    private final RowVectors rows;
    private final NodeFiles nodes;
    private final NodeLocks locks = new NodeLocks();
    private final Rotation rotation;
    private final EntryPoints entries = new EntryPoints();
    private final DistanceGrowth growth = new DistanceGrowth();
    private final List<Linker> linkers = new ArrayList<>();
    private final Object checkpointing = new Object();
    private final ChangeMark changes;
    private float[] centre = {};
    private volatile @Nullable QuerySpace space;
    private volatile int claimed;
    private volatile int indexed;
    private volatile boolean counted = true;
    private boolean surveyed;
    private volatile LostNodes lost = LostNodes.NONE;
    private final CodeChecks checks;
    /** Holds the expected code checksums until a reopened graph has been verified. */
    private volatile @Nullable GraphManifest checked;
    private volatile long linked;
    private volatile long retired;
    private volatile long mark = LEAST_OPERATIONS;
    /** Rows appended before this sequence number are inserted as of it. */
    private volatile long since;

    private VectorGraph(Path directory, GraphConfig config, RowVectors rows, DiskBudget budget) {
        this.directory = directory;
        this.config = config;
        this.rows = rows;
        NodeLayout layout = new NodeLayout(config.dimension(), config.nodesPerFile());
        this.nodes = new NodeFiles(directory, layout, config.seed(), budget);
        this.changes = new ChangeMark(directory);
        this.checks = new CodeChecks(nodes);
        this.rotation = new Rotation(layout.paddedDimension(), config.seed());
    }

    /**
     * Opens the graph at its last checkpoint, or creates an empty one. A graph that is corrupt or does not match the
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
                graph.nodes.releaseAll();
                if (e.reason() == Reason.IO_FAILED || e.reason() == Reason.DISK_FULL) {
                    throw e;
                }
                LOGGER.warn("Rebuilding graph index: directory={} reason=\"{}\"", directory, e.getMessage());
            }
        }
        discard(directory);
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
        if (upTo < config.firstRows()
                || rows.fingerprint(0) != manifest.fingerprints().first()
                || (upTo == progress.indexed()
                        && rows.fingerprint(upTo - 1) != manifest.fingerprints().last())) {
            throw new VectorsException(Reason.SHAPE_MISMATCH, "graph does not match the rows in the store");
        }
        nodes.open(upTo);
        entries.restore(manifest.entries(), upTo, progress.offered());
        if (entries.count() == 0) {
            throw new VectorsException(Reason.CORRUPT_FILE, "graph has no entry point");
        }
        growth.restore(manifest.growth().sum(), manifest.growth().samples());
        makeSpace(manifest.centre());
        mark = progress.mark();
        since = beginning(upTo);
        checked = manifest;
        counted = false;
        boolean changed = changes.restore();
        if (changed || upTo < progress.indexed() || rows.sequence() < progress.sequence()) {
            nodes.requireReadable(0, upTo);
            survey(upTo);
        }
        claimed = upTo;
        indexed = upTo;
    }

    /** Runs crash recovery on neighbor lists that may be ahead of the recovered state. */
    private void survey(int upTo) {
        changes.begin();
        try {
            GraphSurvey survey = new GraphSurvey(nodes, rows, entries, upTo);
            lost = survey.run();
            linked = survey.linked();
            surveyed = true;
            entries.group(rows);
        } finally {
            changes.end();
        }
        LOGGER.info(
                "Recovering graph modified after its checkpoint: directory={} nodesToReinsert={} nodes={}",
                directory,
                lost.count(),
                upTo);
    }

    private static void discard(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "graph{-*,.manifest,.changed}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete graph files in " + directory, e);
        }
    }

    /** Returns the dimension of transformed vectors, including padding. */
    public int codedDimension() {
        return nodes.layout().paddedDimension();
    }

    /**
     * Rotates and centers a vector in place. The vector must be zero-padded to {@link #codedDimension}. Thread-safe,
     * but requires at least one indexed row.
     */
    @HotPath
    public void enter(float[] vector) {
        space().enter(vector);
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
        return linked - retired;
    }

    /** Adds nodes found during recovery to the node count. */
    synchronized void addLinked(long count) {
        linked += count;
    }

    synchronized void addRetired(long count) {
        retired += count;
    }

    /** Creates an inserter for use by one thread. */
    public synchronized Linker newLinker() {
        Linker linker = new Linker(this, nodes, locks, rows);
        linkers.add(linker);
        return linker;
    }

    /**
     * Creates the maintenance task, which must run on the given inserter's thread. Only one may be in use at a time.
     */
    public GraphSweep newSweep(Linker linker) {
        return new GraphSweep(this, linker, nodes, rows);
    }

    synchronized void leave(Linker linker) {
        linkers.remove(linker);
    }

    /**
     * Claims the next row to insert. Returns -1 if no row is ready, the barrier blocks it, or the graph is still
     * being verified.
     */
    synchronized int claim(Linker linker) {
        int node = claimed;
        if (!counted || node >= rows.rowCount() || node == Integer.MAX_VALUE) {
            return -1;
        }
        if (space == null) {
            if (rows.rowCount() < config.firstRows()) {
                return -1;
            }
            makeSpace(QuerySpace.mean(rows, config));
            since = beginning(0);
            mark = Math.max(mark, since);
        }
        if (rows.createdAt(node) > mark) {
            return -1;
        }
        nodes.prepare(node, rows.nextFileBytes());
        changes.begin();
        linker.current = node;
        claimed = node + 1;
        return node;
    }

    /** Completes an insertion started by {@link #claim}. */
    synchronized void complete(Linker linker, boolean isLinked, double grown) {
        if (isLinked) {
            linked++;
            growth.add(grown);
            entries.offer(linker.current);
        }
        linker.current = Linker.IDLE;
        changes.end();
        int done = claimed;
        for (int i = 0; i < linkers.size(); i++) {
            done = Math.min(done, linkers.get(i).current);
        }
        indexed = done;
    }

    /**
     * Returns the current sequence number if most rows from {@code first} onwards are already deleted, otherwise 0.
     * Inserting as of that number skips the deleted rows, which saves work when points are overwritten faster than
     * they are indexed.
     */
    private long beginning(int first) {
        long sequence = rows.sequence();
        return rows.areMostlyDead(first, sequence) ? sequence : 0;
    }

    /** Returns the sequence number as of which a row is inserted. Rows deleted by then get no edges. */
    @HotPath
    long linksAsOf(int row) {
        return Math.max(since, rows.createdAt(row));
    }

    /**
     * Returns the sequence number of the next consolidation check. Later rows are not inserted until the barrier
     * advances.
     */
    long mark() {
        return mark;
    }

    /** Returns whether exactly the rows up to the barrier have been indexed. */
    synchronized boolean isMarkReached() {
        return rows.sequence() >= mark
                && claimed == indexed
                && space != null
                && (claimed >= rows.rowCount() || rows.createdAt(claimed) > mark);
    }

    /** Returns whether the next row is waiting for the barrier to advance. */
    synchronized boolean isMarkWaitedFor() {
        return claimed < rows.rowCount() && rows.createdAt(claimed) > mark;
    }

    /**
     * Advances to the first later barrier at or after the given sequence number. Skips to the current sequence number
     * if the backlog is large and mostly deleted.
     */
    synchronized void passMark(long operation) {
        long step = Math.max(LEAST_OPERATIONS, indexed / ROWS_DIVISOR);
        mark += step * Math.max(1, Math.ceilDiv(operation - mark, step));
        if (rows.rowCount() - claimed >= FAR_BEHIND_ROWS) {
            since = Math.max(since, beginning(claimed));
            mark = Math.max(mark, since);
        }
    }

    private void makeSpace(float[] mean) {
        float[] padded = new float[nodes.layout().paddedDimension()];
        System.arraycopy(mean, 0, padded, 0, mean.length);
        centre = mean;
        space = new QuerySpace(rotation, padded);
    }

    /**
     * Makes the graph durable while searches and insertions continue. The caller must be the writer or hold a reader
     * pin.
     */
    public void checkpoint() {
        synchronized (checkpointing) {
            GraphManifest manifest = manifest();
            if (manifest != null) {
                nodes.force(manifest.progress().indexed());
                manifest.write(directory);
                changes.reached();
            }
        }
    }

    /** Deletes the manifest, so that the graph is rebuilt when next opened. */
    void forgetCheckpoint() {
        synchronized (checkpointing) {
            GraphManifest.delete(directory);
        }
    }

    private synchronized @Nullable GraphManifest manifest() {
        int upTo = indexed;
        // Keep the previous manifest until all unreachable nodes are reinserted, because it has the checksums of the
        // original codes.
        if (upTo < config.firstRows() || !counted || lost.count() > 0) {
            return null;
        }
        changes.cut();
        int[] starts = new int[entries.count()];
        for (int i = 0; i < starts.length; i++) {
            // With concurrent inserters, an entry point may be beyond the indexed prefix. Recovery drops it.
            starts[i] = entries.node(i);
        }
        return new GraphManifest(
                config,
                new GraphManifest.Progress(upTo, entries.offered(), rows.sequence(), mark),
                new GraphManifest.Fingerprints(rows.fingerprint(0), rows.fingerprint(upTo - 1), checks.upTo(upTo)),
                new GraphManifest.Growth(growth.sum(), growth.samples()),
                centre,
                starts);
    }

    /**
     * Verifies the chunk of codes that starts at {@code first} against the checkpoint.
     *
     * @return the number of indexed nodes in the chunk if its checksum differs; 0 if it matches or no chunk starts
     *     there
     */
    int damagedCodes(int first) {
        GraphManifest manifest = checked;
        int size = checks.chunkNodes();
        if (manifest == null || first % size != 0) {
            return 0;
        }
        int count = Math.min(size, manifest.progress().indexed() - first);
        return checks.matches(first, count, manifest.fingerprints().codes()[first / size])
                ? 0
                : Math.min(count, indexed - first);
    }

    /**
     * Returns whether a reachability check rebuilt the in-degrees during opening. Set before the graph is shared with
     * other threads.
     */
    boolean isSurveyed() {
        return surveyed;
    }

    boolean isCounted() {
        return counted;
    }

    void setCounted() {
        checked = null;
        counted = true;
    }

    /** Returns the nodes that searches must score directly because the graph may not reach them. */
    @HotPath
    public LostNodes lostAcquire() {
        return lost;
    }

    void lostRelease(LostNodes left) {
        lost = left;
    }

    ChangeMark changes() {
        return changes;
    }

    /** Returns whether neighbor lists may have changed since the last checkpoint. Thread-safe. */
    public boolean isChanged() {
        return changes.isSet();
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

    /** Returns whether searches maximize the inner product. */
    @HotPath
    boolean isOfProducts() {
        return rows.areInverted();
    }

    /** Returns the transform, which exists once a row has been indexed. */
    @HotPath
    QuerySpace space() {
        return requireNonNull(space);
    }

    /** Unmaps all files. No search or insertion may be in progress. */
    @Override
    public void close() {
        nodes.close();
    }
}
