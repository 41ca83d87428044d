package io.grape.benchmarks.vectors.driver;

import static java.util.Objects.requireNonNull;

import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.RecallAuditor;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.DiskReads;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Grape's point store and graph index, accessed through the same public API that a node uses. */
public final class GrapeIndex implements Index {
    private static final int BATCH = 1_000;
    private static final long BUDGET_BYTES = 32L << 30;
    private static final String MANIFEST = "manifest";
    private static final double THOUSAND = 1_000;
    private static final int AUDITS_PER_TARGET = 10;

    private final Job job;
    private final boolean hasTarget;
    private final Column column;
    private final UnsafeBuffer vector;
    private final PointStore store;
    private final SearchParameters parameters = new SearchParameters();
    private @Nullable GraphIndexer indexer;
    private @Nullable StoreView view;
    private int auditedQueries;

    /** With {@code hasTarget}, a recall target in thousandths takes the place of each {@code ef}. */
    GrapeIndex(Job job, boolean hasTarget) {
        this.job = job;
        this.hasTarget = hasTarget;
        this.column = Column.dense(0, job.dimension(), job.metric());
        this.vector = new UnsafeBuffer(new byte[column.vectorBytes()]);
        Kernels.startProbe().join();
        this.store = openStore(hasTarget ? copyOf(job.directory()) : job.directory(), column);
    }

    /** A store is locked while it is open, and the driver with an {@code ef} has the original. */
    private static Path copyOf(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Path copy = directory.resolveSibling("grape-copy");
            IoUtil.delete(copy.toFile(), false);
            Files.createDirectory(copy);
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens the store in a directory, or creates it. */
    public static PointStore openStore(Path directory, Column column) {
        PointStoreConfig config = PointStoreConfig.of(directory, List.of(column), BUDGET_BYTES);
        Path manifest = directory.resolve(MANIFEST);
        return Files.exists(manifest)
                ? PointStore.open(
                        config, StoreManifest.decode(DiskReads.readAllBytes(manifest), manifest), Runnable::run)
                : PointStore.create(config);
    }

    @Override
    public void build(int threads) throws IOException {
        GraphIndexer primary = createIndexer();
        FloatRows rows = FloatRows.map(job.baseFile(), job.dimension());
        List<Thread> workers = new ArrayList<>();
        if (threads == 1) {
            upsertRows(rows);
        }
        for (int i = 1; i < threads; i++) {
            GraphIndexer worker = primary.newWorker();
            boolean writesRows = i == 1;
            workers.add(Thread.ofPlatform().start(() -> {
                // Index concurrently with writes, as a node does.
                if (writesRows) {
                    upsertRows(rows);
                }
                // Loop on the backlog: a worker may briefly find no work while the primary indexer handles deleted
                // rows.
                while (primary.backlog() > 0) {
                    worker.buildWork(BATCH);
                }
                worker.close();
            }));
        }
        while (workers.stream().anyMatch(Thread::isAlive)) {
            primary.buildWork(BATCH);
        }
        if (store.size() != job.rows()) {
            throw new IOException("only " + store.size() + " of " + job.rows() + " rows were stored");
        }
        drain(primary);
        if (primary.backlog() > 0) {
            throw new IOException(
                    "indexing stalled: " + primary.backlog() + " of " + job.rows() + " rows are not indexed");
        }
        StoreManifest manifest = store.captureManifest(1);
        new StoreImage(job.directory(), manifest).sync();
        DurableFile.replace(job.directory(), MANIFEST, ByteBuffer.wrap(manifest.encode()));
        primary.checkpoint();
    }

    private void upsertRows(FloatRows rows) {
        float[] row = new float[job.dimension()];
        Row point = new Row();
        for (int i = 0; i < job.rows(); i++) {
            rows.read(i, row);
            encodeVector(row);
            store.put(point.reset(0, i, 1).putDense(column, vector, 0));
            store.publishInBulk();
        }
    }

    private static void drain(GraphIndexer indexer) {
        while (indexer.buildWork(BATCH) > 0) {
            Thread.onSpinWait();
        }
    }

    private GraphIndexer createIndexer() {
        GraphIndexer created = store.newIndexer(0, GraphConfig.of(job.dimension()));
        indexer = created;
        return created;
    }

    @Override
    public void open() {
        drain(createIndexer());
        view = store.newView();
    }

    /**
     * Builds what earlier searches have asked for. Also audits each query twice at the first target, and then just enough of them for
     * the calibration to follow a new one.
     */
    @Override
    public void prepare(float[][] queries, int ef) {
        drain(requireNonNull(indexer));
        if (!hasTarget || parameters.recallTarget() == ef / THOUSAND) {
            return;
        }
        int audits = parameters.recallTarget() == SearchParameters.NO_TARGET ? 2 * queries.length : AUDITS_PER_TARGET;
        try (RecallAuditor auditor = new RecallAuditor(store, column)) {
            for (int i = 0; i < audits; i++) {
                // A calibration that saw the same few queries again and again would fit only those.
                search(queries[auditedQueries++ % queries.length], ef, new int[DriverMain.K]);
                auditor.hasSample(false);
                drain(requireNonNull(indexer));
                auditor.auditNext(false);
            }
        }
    }

    private void encodeVector(float[] row) {
        for (int i = 0; i < row.length; i++) {
            vector.putFloat(i << 2, row[i], ByteOrder.LITTLE_ENDIAN);
        }
    }

    @Override
    public int search(float[] query, int ef, int[] resultIds) {
        StoreView current = view;
        if (current == null) {
            throw new IllegalStateException("index is not open");
        }
        encodeVector(query);
        try {
            Hits hits = current.begin()
                    .search(
                            column,
                            vector,
                            0,
                            DriverMain.K,
                            hasTarget ? parameters.recallTarget(ef / THOUSAND) : parameters.ef(ef));
            for (int i = 0; i < hits.count(); i++) {
                resultIds[i] = (int) current.idLow(hits.row(i));
            }
            return hits.count();
        } finally {
            current.end();
        }
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
        }
        if (indexer != null) {
            indexer.close();
        }
        store.close();
    }
}
