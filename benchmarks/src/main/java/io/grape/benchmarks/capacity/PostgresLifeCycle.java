package io.grape.benchmarks.capacity;

import io.grape.benchmarks.capacity.Documents.Subset;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.stores.EfTuning;
import io.grape.benchmarks.stores.PostgresStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Takes PostgreSQL with pgvector through the load, the searches and the delete of {@link NodeLifeCycle}. Not thread-safe. */
final class PostgresLifeCycle {
    private static final String NAME = "pgvector: ";

    private final PostgresStore store;
    private final Documents documents;
    private final long points;
    private final CapacityReports reports;
    private final SearchMeter meter;

    PostgresLifeCycle(
            PostgresStore store, Documents documents, long points, NearestDocuments nearest, CapacityReports reports) {
        this.store = store;
        this.documents = documents;
        this.points = points;
        this.reports = reports;
        this.meter = new SearchMeter(
                documents, nearest, reports.searches(), () -> store.pids().getFirst(), "postgres");
    }

    /** Measures with the smallest candidate list that reaches a recall without a filter. */
    void run(double recall) throws IOException {
        Path data = store.dataDirectories().getFirst();
        reports.time(NAME + "load and index", pid(), () -> {
            for (long batch = 0; batch * BenchCollection.BATCH_POINTS < points; batch++) {
                store.upsert(documents.batch(batch, points));
            }
            store.finishIndexing();
        });
        reports.time(NAME + "index two fields", pid(), () -> {
            for (Subset subset : List.of(Subset.OWNER, Subset.TOPIC)) {
                store.execute("CREATE INDEX ON points ((payload->>'" + subset.field + "'))");
            }
            store.execute("ANALYZE points");
        });
        reports.addSpace(
                NAME + "disk, table and indexes",
                Long.parseLong(store.execute("SELECT pg_total_relation_size('points')")),
                points);
        reports.addSpace(NAME + "indexes", Long.parseLong(store.execute("SELECT pg_indexes_size('points')")), points);

        // Otherwise a filtered search returns only the matches that are in its first candidate list.
        store.execute("ALTER ROLE grape SET hnsw.iterative_scan = strict_order");
        int ef = EfTuning.smallestEf(candidate -> {
            store.setEf(candidate);
            return meter.recall(this::search, Subset.ALL) >= recall;
        });
        store.setEf(ef);
        reports.searches().metadata("pgvector", store.settings() + ", iterative scans, ef_search " + ef);
        meter.measureCached(NAME + "cached", this::search, Subset.ALL);
        meter.measureCached(NAME + "cached, 0.5 % match", this::search, Subset.OWNER);
        meter.measureCached(NAME + "cached, 10 % match", this::search, Subset.TOPIC);

        store.execute("CHECKPOINT");
        store.close();
        DiskUsage.evict(data);
        store.reopen();
        meter.measure(NAME + "first after a restart", this::search, Subset.ALL);
        reports.time(
                NAME + "delete a quarter by filter",
                pid(),
                () -> store.execute("DELETE FROM points WHERE " + condition(Subset.SOURCE)));
    }

    private int[] search(float[] query, Subset subset) {
        return store.searchWhere(condition(subset), query);
    }

    private static String condition(Subset subset) {
        return subset.field.isEmpty() ? "true" : "payload->>'" + subset.field + "' = '" + subset.value + "'";
    }

    private long pid() {
        return store.pids().getFirst();
    }
}
