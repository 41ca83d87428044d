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
 * A graph over the rows 0, 1, 2... of a store, as far as they were linked.
 *
 * <p>Distances are squared Euclidean; rows are scaled for other metrics, see {@link RowVectors}. Threads: each {@link Linker} and
 * the one {@link GraphSweep} belong to a thread; searches by pinned readers meanwhile, each with a {@link
 * GraphSearcher}. The graph is derived state: {@link #checkpoint} makes it durable, and what is damaged or was built otherwise is built again.
 */
public final class VectorGraph implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(VectorGraph.class);
    /** Operations from one mark to the next, at least, and as a part of the rows. */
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
    /** What the codes of an opened graph are compared with before anything is linked. */
    private volatile @Nullable GraphManifest checked;
    private volatile long linked;
    private volatile long retired;
    private volatile long mark = LEAST_OPERATIONS;
    /** Rows that are older are linked as of this operation. */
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
     * Opens the graph of a directory at its last checkpoint, or begins an empty one, also where the one there is damaged
     * or belongs to other rows; a warning says why.
     *
     * @throws VectorsException IO_FAILED, DISK_FULL; what there is stays as it is then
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
                LOGGER.warn("graph of {} is built again: {}", directory, e.getMessage());
            }
        }
        discard(directory);
        return new VectorGraph(directory, config, rows, budget);
    }

    /** Whether a directory holds the checkpoint of a graph. */
    public static boolean exists(Path directory) {
        return GraphManifest.exists(directory);
    }

    private void restore(GraphManifest manifest) {
        // The store may be at an earlier state; what it has of these rows must be the same.
        GraphManifest.Progress progress = manifest.progress();
        int upTo = (int) Math.min(progress.indexed(), rows.rowCount());
        if (upTo < config.firstRows()
                || rows.fingerprint(0) != manifest.fingerprints().first()
                || (upTo == progress.indexed()
                        && rows.fingerprint(upTo - 1) != manifest.fingerprints().last())) {
            throw new VectorsException(Reason.SHAPE_MISMATCH, "the graph belongs to other rows than the store has");
        }
        nodes.open(upTo);
        entries.restore(manifest.entries(), upTo, progress.offered());
        if (entries.count() == 0) {
            throw new VectorsException(Reason.CORRUPT_FILE, "the graph has no node to start from");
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

    /** Finds out what the lists are, as they are not those of the state that is opened. */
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
                "graph of {} changed after its checkpoint: {} of {} nodes are linked again",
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
            throw new VectorsException(Reason.IO_FAILED, "cannot clean " + directory, e);
        }
    }

    /** Components of a vector in the space of the codes. */
    public int codedDimension() {
        return nodes.layout().paddedDimension();
    }

    /**
     * Moves a vector of {@link #codedDimension} components, zeros behind its own, into the space of the codes, in place. Any thread, once
     * a row is linked.
     */
    @HotPath
    public void enter(float[] vector) {
        space().enter(vector);
    }

    /** How it is built. */
    public GraphConfig config() {
        return config;
    }

    /** Bytes of new files that linking rows below {@code rowCount} would need. Any thread. */
    public long newFileBytes(long rowCount) {
        return nodes.newFileBytes(rowCount);
    }

    /** Rows below this are in the graph, or were dead when their turn came. */
    @HotPath
    public int indexedAcquire() {
        return indexed;
    }

    /** Nodes that were linked and not taken out again. Any thread; not a snapshot. */
    @HotPath
    public long nodeCount() {
        return linked - retired;
    }

    /** Adds nodes that an opened graph turned out to have. */
    synchronized void addLinked(long count) {
        linked += count;
    }

    synchronized void addRetired(long count) {
        retired += count;
    }

    /** A linker, for one thread. */
    public synchronized Linker newLinker() {
        Linker linker = new Linker(this, nodes, locks, rows);
        linkers.add(linker);
        return linker;
    }

    /** What keeps the graph in shape; one at a time, for the thread of a linker. */
    public GraphSweep newSweep(Linker linker) {
        return new GraphSweep(this, linker, nodes, rows);
    }

    synchronized void leave(Linker linker) {
        linkers.remove(linker);
    }

    /** The next row to link, or -1: none is there, or the lists of an opened graph are not counted yet. */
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

    /** Ends what {@link #claim} began. */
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
     * As of which operation rows from a number on are linked, if they are older than that: as of their own, unless most of them have died
     * since, as where few points are replaced faster than rows are linked. Linking those would only be work.
     */
    private long beginning(int first) {
        long sequence = rows.sequence();
        return rows.areMostlyDead(first, sequence) ? sequence : 0;
    }

    /** As of which operation a row is linked: what is dead by then gets no edge. */
    @HotPath
    long linksAsOf(int row) {
        return Math.max(since, rows.createdAt(row));
    }

    /** The operation as of which is looked next whether a sweep is due; rows behind it wait for that. */
    long mark() {
        return mark;
    }

    /** Whether all rows up to the mark are linked, and no other. */
    synchronized boolean isMarkReached() {
        return rows.sequence() >= mark
                && claimed == indexed
                && space != null
                && (claimed >= rows.rowCount() || rows.createdAt(claimed) > mark);
    }

    /** Whether rows wait for the mark to be passed. */
    synchronized boolean isMarkWaitedFor() {
        return claimed < rows.rowCount() && rows.createdAt(claimed) > mark;
    }

    /** Goes on to a later mark, the first from an operation on; to the present if the linkers are far behind and most of what waits is dead. */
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

    /** Makes the graph durable as it is now. Any thread that is pinned or the writer; searches and linkers go on. */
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

    /** Lets the next opening begin an empty graph. */
    void forgetCheckpoint() {
        synchronized (checkpointing) {
            GraphManifest.delete(directory);
        }
    }

    private synchronized @Nullable GraphManifest manifest() {
        int upTo = indexed;
        // While nodes are lost, the one before stays: it knows which codes were there.
        if (upTo < config.firstRows() || !counted || lost.count() > 0) {
            return null;
        }
        changes.cut();
        int[] starts = new int[entries.count()];
        for (int i = 0; i < starts.length; i++) {
            // With several linkers an entry may be newer than the prefix that is complete; an opening drops it.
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
     * Compares the codes of the chunk that begins at a node with what the checkpoint says of them.
     *
     * @return nodes that it has below {@link #indexedAcquire} if they do not match, else 0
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

    /** Whether the lists were counted at the opening, which was before any thread had the graph. */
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

    /** Nodes that searches have to look at beside the graph. */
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

    /** Whether lists may have changed since the last checkpoint. Any thread. */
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

    /** Whether searches ask for the largest inner product. */
    @HotPath
    boolean isOfProducts() {
        return rows.areInverted();
    }

    /** There is one as soon as a row is linked. */
    @HotPath
    QuerySpace space() {
        return requireNonNull(space);
    }

    /** Unmaps everything. No reader and no linker may be at work. */
    @Override
    public void close() {
        nodes.close();
    }
}
