package io.grape.server.metrics;

import io.grape.platform.HotPath;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Counts and times the requests of applications by protocol, route, status and collection. Thread-safe. Recording
 * allocates and locks only for the first request of a series.
 *
 * <p>Routes and statuses come from fixed tables. Only collections in the catalog are named, and only in the first
 * {@value #MAX_SERIES} series.
 */
public final class ApiMetrics {
    static final int MAX_SERIES = 500;

    private static final List<String> LABELS = List.of("protocol", "route", "status", "collection");
    private static final int COLLECTION = 3;
    private static final String OTHER_COLLECTIONS = "<other>";
    private static final double[] BOUNDS_S = {
        0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60, Double.POSITIVE_INFINITY
    };
    private static final int SUM_NS = BOUNDS_S.length;
    private static final int COUNT = SUM_NS + 1;

    /** From label values to the buckets, the sum and the count. An {@link ArrayList} is compared without an iterator. */
    private final Map<List<String>, AtomicLongArray> series = new ConcurrentHashMap<>();

    private volatile Supplier<Catalog<?>> catalog = Catalog::empty;

    /** Sets the thread-safe source of the node's latest catalog. */
    public void setCatalog(Supplier<Catalog<?>> source) {
        catalog = source;
    }

    /** Records a REST or gRPC request that gave the name or alias {@code name}, which need not exist. */
    public void record(String protocol, String route, String status, String name, long durationNs) {
        CollectionDescriptor collection = catalog.get().byName(name);
        record(
                new ArrayList<>(List.of(protocol, route, status, collection == null ? "" : collection.name())),
                durationNs);
    }

    /** Records a request whose duration is negative if unknown. The list of label values is modified, but not kept. */
    @HotPath
    void record(List<String> labels, long durationNs) {
        AtomicLongArray values = series.get(labels);
        if (values == null
                && series.size() >= MAX_SERIES
                && !labels.get(COLLECTION).isEmpty()) {
            labels.set(COLLECTION, OTHER_COLLECTIONS);
            values = series.get(labels);
        }
        if (values == null) {
            values = add(labels);
        }
        values.incrementAndGet(COUNT);
        if (durationNs >= 0) {
            int bucket = 0;
            while (durationNs / 1e9 > BOUNDS_S[bucket]) {
                bucket++;
            }
            values.incrementAndGet(bucket);
            values.addAndGet(SUM_NS, durationNs);
        }
    }

    /** Returns the label value of a collection id, which need not exist. */
    @HotPath
    String nameOf(int collectionId) {
        CollectionDescriptor collection = catalog.get().live(collectionId);
        return collection == null ? "" : collection.name();
    }

    private AtomicLongArray add(List<String> labels) {
        return series.computeIfAbsent(new ArrayList<>(labels), _ -> new AtomicLongArray(COUNT + 1));
    }

    void register(MetricRegistrar registrar) {
        registrar.family(
                MetricType.COUNTER,
                "grape_api_requests",
                "Finished requests of applications.",
                LABELS,
                metadata -> new CounterSnapshot(
                        metadata,
                        collect((labels, values) ->
                                new CounterDataPointSnapshot((double) values.get(COUNT), labels, null, 0))));
        registrar.family(
                MetricType.HISTOGRAM,
                "grape_api_request_seconds",
                "Time from a request's arrival to its response.",
                LABELS,
                metadata -> new HistogramSnapshot(metadata, collect(ApiMetrics::histogram)));
    }

    /** Removes the series of collections that were dropped or renamed, and converts the others. */
    private <T> List<T> collect(BiFunction<Labels, AtomicLongArray, T> converter) {
        Catalog<?> current = catalog.get();
        series.keySet().removeIf(labels -> {
            String name = labels.get(COLLECTION);
            CollectionDescriptor collection = current.byName(name);
            return collection == null
                    ? !name.isEmpty() && !name.equals(OTHER_COLLECTIONS)
                    : !collection.name().equals(name);
        });
        return series.entrySet().stream()
                .map(entry -> converter.apply(Labels.of(LABELS, entry.getKey()), entry.getValue()))
                .toList();
    }

    private static HistogramDataPointSnapshot histogram(Labels labels, AtomicLongArray values) {
        long[] counts =
                IntStream.range(0, BOUNDS_S.length).mapToLong(values::get).toArray();
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_S, counts))
                .sum(values.get(SUM_NS) / 1e9)
                .build();
    }
}
