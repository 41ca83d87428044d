package io.grape.benchmarks.soak;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Points;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;

/**
 * The soak test's rate-limited workload over a fixed set of points. It covers upserts, conditional writes, deletes,
 * reads, searches, counts and scrolls, as well as short-lived sessions and collections. Each worker has its own
 * thread and client.
 */
final class SoakLoad implements AutoCloseable {
    private static final int DIMENSION = 32;
    private static final String COLLECTION = "soak";
    private static final int BATCH_SIZE = 20;

    private final BenchCluster cluster;
    private final int points;
    private final Map<String, Long> completed = new ConcurrentHashMap<>();
    private final Map<String, Long> expectedErrors = new ConcurrentHashMap<>();
    private final Map<String, Long> unexpectedErrors = new ConcurrentHashMap<>();
    private final List<BackgroundTask<?>> workers = new ArrayList<>();

    /** An operation that a worker repeats. It returns the name under which it is counted. */
    private interface Operation {
        String execute(CollectionClient collection, Random random);
    }

    SoakLoad(BenchCluster cluster, int points) {
        this.cluster = cluster;
        this.points = points;
    }

    /** Loads the points and starts the workers. The rate applies to the writer and to the reader. */
    void start(int perSecond) {
        BenchCollection collection = cluster.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN);
        collection.load(points, collection::randomVector);
        startWorker("writer", perSecond, this::write);
        startWorker("reader", perSecond, this::read);
        startWorker("scanner", Math.max(1, perSecond / 10), SoakLoad::scan);
        startWorker("visitor", 1, (_, random) -> runShortSession(random));
    }

    private void startWorker(String name, int maxPerSecond, Operation operation) {
        CollectionClient collection = cluster.connect(config -> config).collection(COLLECTION);
        Random random = new Random(name.hashCode());
        workers.add(BackgroundTask.run(name, isStopped -> {
            while (!isStopped.getAsBoolean()) {
                long startNs = System.nanoTime();
                try {
                    completed.merge(operation.execute(collection, random), 1L, Long::sum);
                } catch (GrapeException e) {
                    unexpectedErrors.merge(e.code().name(), 1L, Long::sum);
                }
                BenchCluster.pause(1.0 / maxPerSecond - (System.nanoTime() - startNs) / 1e9);
            }
        }));
    }

    private static Point point(long id, Random random) {
        return Points.of(id, Points.randomVector(random.nextLong(), DIMENSION));
    }

    private static QueryRequest query(Random random) {
        return Points.nearest(Points.randomVector(random.nextLong(), DIMENSION));
    }

    private String write(CollectionClient collection, Random random) {
        long id = random.nextInt(points);
        return switch (random.nextInt(20)) {
            case 0 -> {
                collection.update(Update.delete(Selector.ids(id)));
                collection.upsert(point(id, random));
                yield "delete and write back";
            }
            case 1 -> {
                try {
                    collection.update(Update.upsert(point(id, random)).ifVersion(0));
                } catch (GrapeException e) {
                    if (e.code() != ErrorCode.VERSION_MISMATCH) {
                        throw e;
                    }
                    expectedErrors.merge(e.code().name(), 1L, Long::sum);
                }
                yield "conditional write";
            }
            default -> {
                collection.upsert(LongStream.range(id, Math.min(points, id + BATCH_SIZE))
                        .mapToObj(each -> point(each, random))
                        .toList());
                yield "upsert";
            }
        };
    }

    private String read(CollectionClient collection, Random random) {
        CollectionClient reader = random.nextInt(4) == 0 ? collection : collection.withConsistency(Consistency.LOCAL);
        long id = random.nextInt(points);
        return switch (random.nextInt(4)) {
            case 0 -> {
                reader.retrieve(RetrieveRequest.of(id).withVectors(VectorSelector.ALL));
                yield "get";
            }
            case 1 -> {
                Points.checkedIds(reader.query(query(random).where(Filter.not(Filter.hasId(id)))));
                yield "filtered search";
            }
            default -> {
                Points.checkedIds(reader.query(query(random)));
                yield "search";
            }
        };
    }

    private static String scan(CollectionClient collection, Random random) {
        CollectionClient local = collection.withConsistency(Consistency.LOCAL);
        return switch (random.nextInt(3)) {
            case 0 -> {
                local.count(Filter.all());
                yield "count";
            }
            case 1 -> {
                local.scroll(ScrollRequest.all().limit(50));
                yield "scroll";
            }
            default -> {
                local.queryBatch(List.of(query(random), query(random)));
                yield "batch search";
            }
        };
    }

    /** Opens a new session, requests the status or occasionally creates and drops a collection, and disconnects. */
    private String runShortSession(Random random) {
        ClientConfig config = cluster.processes()
                .clientConfig()
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .build();
        try (GrapeClient client = GrapeClient.connect(config)) {
            if (random.nextInt(5) != 0) {
                client.status();
                return "visit";
            }
            String name = "visit-" + random.nextInt(3);
            client.createCollection(name, DIMENSION, Metric.DOT).upsert(point(1, random));
            client.dropCollectionPermanently(name);
            return "create and drop collection";
        }
    }

    String completed() {
        return summary(completed);
    }

    String expectedErrors() {
        return summary(expectedErrors);
    }

    String unexpectedErrors() {
        return summary(unexpectedErrors);
    }

    boolean hasErrors() {
        return !unexpectedErrors.isEmpty();
    }

    private static String summary(Map<String, Long> counts) {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("none");
        new TreeMap<>(counts).forEach((name, count) -> text.add(count + " " + name));
        return text.toString();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(workers);
    }
}
