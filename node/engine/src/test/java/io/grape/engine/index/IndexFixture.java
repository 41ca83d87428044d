package io.grape.engine.index;

import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.StoreManifest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A real store whose index advances only when a test says so. */
final class IndexFixture implements AutoCloseable {
    static final CollectionSchema BASE_SCHEMA = CollectionSchema.empty().withVector("s", VectorSpec.sparse());
    static final Column SPARSE = Column.sparse(0);

    final Path indexDirectory;
    final List<Long> scheduledDelaysNs = new ArrayList<>();
    final List<VectorsException> corruptions = new ArrayList<>();
    final Path automaticDirectory;
    private final List<Runnable> maintenance = new ArrayList<>();
    private final PointStoreConfig config;
    private StoreManifest saved;
    PointStore store;
    IndexTask task;
    AutomaticIndexes automatic;
    StoreIndex index;
    CollectionSchema schema;
    int maxAutomatic;
    long nowNs;

    /** The time that passes whenever the automatic indexes read the clock. */
    long tickNs;

    IndexFixture(Path directory, CollectionSchema schema) {
        this(directory, schema, 0);
    }

    IndexFixture(Path directory, CollectionSchema schema, int maxAutomatic) {
        this(directory, schema, maxAutomatic, SPARSE);
    }

    IndexFixture(Path directory, CollectionSchema schema, int maxAutomatic, Column column) {
        this.maxAutomatic = maxAutomatic;
        this.automaticDirectory = directory.resolve("automatic");
        this.config = PointStoreConfig.of(directory.resolve("store"), List.of(column), 1L << 32);
        this.saved = StoreManifest.empty(config.sizes(), config.columns(), 0);
        this.indexDirectory = directory.resolve("index");
        this.schema = schema;
        open();
    }

    /** Opens the store at its last checkpoint. */
    void open() {
        store = PointStore.open(config, saved, Runnable::run);
        task = new IndexTask(
                indexDirectory, store, corruptions::add, (_, delayNs) -> scheduledDelaysNs.add(delayNs), () -> nowNs);
        var automaticTask =
                new IndexTask(automaticDirectory, store, corruptions::add, (_, _) -> {}, () -> nowNs += tickNs);
        automatic = new AutomaticIndexes(
                store, automaticTask, task, maxAutomatic, (work, _) -> maintenance.add(work), () -> nowNs);
        automatic.load();
        index = new StoreIndex(new BitmapCache(1 << 24), task, automatic);
        define(schema);
    }

    void checkpoint() {
        saved = store.captureManifest(0);
    }

    /** Runs one round of the background work for automatic indexes. */
    void runAutomatic() {
        List<Runnable> due = List.copyOf(maintenance);
        maintenance.clear();
        due.forEach(Runnable::run);
        automatic.task().run();
    }

    void define(CollectionSchema next) {
        schema = next;
        index.define(next);
    }

    /** All rows have the same version, so that recovery cannot rely on it. */
    static Row row(long id, String payload) {
        return new Row().reset(0, id, 1).putPayload(payload.getBytes(StandardCharsets.UTF_8));
    }

    <T> T search(Function<PayloadSearcher, T> read) {
        try (StoreView view = store.newView().begin();
                PayloadSearcher searcher = index.searcher(view, schema, WorkMeter.UNLIMITED)) {
            return read.apply(searcher);
        }
    }

    @Override
    public void close() {
        index.close();
        store.close();
    }
}
