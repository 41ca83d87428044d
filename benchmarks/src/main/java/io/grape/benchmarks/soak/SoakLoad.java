package io.grape.benchmarks.soak;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.SearchOptions;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.filter.Filter;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Metric;
import io.grape.testbed.RandomPayload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * The soak test's rate-limited workload over a fixed set of points. It covers upserts, conditional writes, deletes,
 * reads, searches, counts and scrolls, as well as short-lived sessions and collections. Each worker has its own
 * thread and client.
 */
final class SoakLoad implements AutoCloseable {
    static final int DIMENSION = 32;
    static final String COLLECTION = "soak";

    private static final int BATCH_SIZE = 20;
    private static final int K = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** The first connection also waits for the nodes to start. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

    private final List<String> endpoints;
    private final int points;
    private final LongAdder completedOperations = new LongAdder();
    private final Map<String, LongAdder> completedByKind = new TreeMap<>();
    private final Map<ErrorCode, LongAdder> expectedErrors = new TreeMap<>();
    private final Map<ErrorCode, LongAdder> unexpectedErrors = new TreeMap<>();
    private final List<Thread> workers;
    private volatile boolean isStopped;

    /** An operation that a worker repeats. It returns the name under which it is counted. */
    @FunctionalInterface
    private interface Operation {
        String execute(GrapeClient client, CollectionInfo collection, Random random);
    }

    /**
     * @param endpoints node endpoints
     * @param points number of points, which are overwritten repeatedly
     * @param operationsPerSecond rate of the writer and of the reader
     */
    SoakLoad(List<String> endpoints, int points, int operationsPerSecond) {
        this.endpoints = endpoints;
        this.points = points;
        for (ErrorCode code : ErrorCode.values()) {
            expectedErrors.put(code, new LongAdder());
            unexpectedErrors.put(code, new LongAdder());
        }
        workers = List.of(
                newWorker("writer", operationsPerSecond, this::write),
                newWorker("reader", operationsPerSecond, this::read),
                newWorker("scanner", Math.max(1, operationsPerSecond / 10), this::scan),
                newWorker("visitor", 1, this::runShortSession));
    }

    /** Creates the collection and inserts the initial points. */
    void populate() {
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN);
            Random random = new Random(1);
            PointBatch batch = new PointBatch(DIMENSION);
            for (int id = 0; id < points; id++) {
                batch.add(id, randomVector(random));
                if (batch.size() == BATCH_SIZE || id == points - 1) {
                    client.upsert(collection, batch);
                    batch.clear();
                }
            }
        }
    }

    void start() {
        workers.forEach(Thread::start);
    }

    private GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints)
                .connectTimeout(CONNECT_TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build());
    }

    private Thread newWorker(String name, int operationsPerSecond, Operation operation) {
        return new Thread(() -> runWorker(name.hashCode(), operationsPerSecond, operation), "soak-" + name);
    }

    private void runWorker(int seed, int operationsPerSecond, Operation operation) {
        Random random = new Random(seed);
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / operationsPerSecond;
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.collection(COLLECTION);
            long nextNs = System.nanoTime();
            while (!isStopped) {
                try {
                    String kind = operation.execute(client, collection, random);
                    completedOperations.increment();
                    recordCompletion(kind);
                } catch (GrapeException e) {
                    unexpectedErrors.get(e.code()).increment();
                }
                nextNs = Math.max(nextNs + intervalNs, System.nanoTime() - TimeUnit.SECONDS.toNanos(1));
                while (!isStopped && System.nanoTime() - nextNs < 0) {
                    LockSupport.parkNanos(nextNs - System.nanoTime());
                }
            }
        } catch (GrapeException e) {
            unexpectedErrors.get(e.code()).increment();
        }
    }

    private void recordCompletion(String kind) {
        synchronized (completedByKind) {
            completedByKind.computeIfAbsent(kind, key -> new LongAdder()).increment();
        }
    }

    private static float[] randomVector(Random random) {
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    private String write(GrapeClient client, CollectionInfo collection, Random random) {
        int choice = random.nextInt(20);
        if (choice == 0) {
            long[] ids = {random.nextInt(points), random.nextInt(points)};
            client.delete(collection, ids);
            PointBatch reinserted = new PointBatch(DIMENSION);
            for (long id : ids) {
                reinserted.add(id, randomVector(random));
            }
            client.upsert(collection, reinserted);
            return "delete and write back";
        }
        if (choice == 1) {
            try {
                client.upsert(
                        collection,
                        new PointBatch(DIMENSION)
                                .add(random.nextInt(points), randomVector(random))
                                .ifAbsent());
            } catch (GrapeException e) {
                if (e.code() != ErrorCode.VERSION_MISMATCH) {
                    throw e;
                }
                expectedErrors.get(e.code()).increment();
            }
            return "conditional write";
        }
        PointBatch batch = new PointBatch(DIMENSION);
        int first = random.nextInt(points - BATCH_SIZE);
        for (int i = 0; i < BATCH_SIZE; i++) {
            batch.add(first + i, randomVector(random), RandomPayload.ofLength(random.nextInt(64), random));
        }
        client.upsert(collection, batch);
        return "upsert";
    }

    private String read(GrapeClient client, CollectionInfo collection, Random random) {
        Consistency consistency = random.nextInt(4) == 0 ? Consistency.LINEARIZABLE : Consistency.LOCAL;
        return switch (random.nextInt(4)) {
            case 0 -> {
                client.get(collection, new long[] {random.nextInt(points)}, true, consistency);
                yield "get";
            }
            case 1 -> {
                Filter others = Filter.not(Filter.hasId(random.nextInt(points)));
                client.on(collection)
                        .withConsistency(consistency)
                        .query(QueryRequest.nearest(randomVector(random))
                                .where(others)
                                .limit(K));
                yield "filtered search";
            }
            default -> {
                client.search(collection, randomVector(random), K, consistency);
                yield "search";
            }
        };
    }

    private String scan(GrapeClient client, CollectionInfo collection, Random random) {
        CollectionClient collectionClient = client.on(collection);
        return switch (random.nextInt(3)) {
            case 0 -> {
                collectionClient.count(Consistency.LOCAL);
                yield "count";
            }
            case 1 -> {
                collectionClient
                        .withConsistency(Consistency.LOCAL)
                        .scroll(ScrollRequest.all().limit(50));
                yield "scroll";
            }
            default -> {
                collectionClient.searchBatch(
                        new float[][] {randomVector(random), randomVector(random)},
                        K,
                        SearchOptions.DEFAULT,
                        Consistency.LOCAL);
                yield "batch search";
            }
        };
    }

    /** Opens a new session, requests the status or occasionally creates and drops a collection, and disconnects. */
    private String runShortSession(GrapeClient unused, CollectionInfo collection, Random random) {
        try (GrapeClient client = connect()) {
            if (random.nextInt(5) != 0) {
                client.status();
                return "visit";
            }
            String name = "visit-" + random.nextInt(3);
            CollectionInfo temporary = client.createCollection(name, 4, Metric.DOT);
            client.upsert(temporary, new PointBatch(4).add(1, new float[] {1, 2, 3, 4}));
            client.dropCollection(name);
            return "create and drop collection";
        }
    }

    /** Returns the number of completed operations. */
    long completedOperations() {
        return completedOperations.sum();
    }

    /** Returns a summary of the completed operations by kind. */
    String operationSummary() {
        synchronized (completedByKind) {
            StringBuilder text = new StringBuilder();
            completedByKind.forEach((kind, counter) -> text.append(text.isEmpty() ? "" : ", ")
                    .append(counter.sum())
                    .append(' ')
                    .append(kind));
            return text.toString();
        }
    }

    /** Returns a summary of the expected or unexpected errors by code, or "none". */
    String errorSummary(boolean expected) {
        StringBuilder text = new StringBuilder();
        (expected ? expectedErrors : unexpectedErrors).forEach((code, counter) -> {
            if (counter.sum() > 0) {
                text.append(text.isEmpty() ? "" : ", ")
                        .append(counter.sum())
                        .append(' ')
                        .append(code);
            }
        });
        return text.isEmpty() ? "none" : text.toString();
    }

    boolean hasErrors() {
        return unexpectedErrors.values().stream().anyMatch(counter -> counter.sum() > 0);
    }

    @Override
    public void close() {
        isStopped = true;
        for (Thread worker : workers) {
            LockSupport.unpark(worker);
            try {
                worker.join(TIMEOUT.toMillis() * 2);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
