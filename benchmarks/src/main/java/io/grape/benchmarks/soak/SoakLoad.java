package io.grape.benchmarks.soak;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.ScrollCursor;
import io.grape.client.SearchOptions;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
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

    private static final int BATCH = 20;
    private static final int K = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<String> endpoints;
    private final int points;
    private final LongAdder done = new LongAdder();
    private final Map<String, LongAdder> doneByKind = new TreeMap<>();
    private final Map<ErrorCode, LongAdder> asked = new TreeMap<>();
    private final Map<ErrorCode, LongAdder> errors = new TreeMap<>();
    private final List<Thread> workers;
    private volatile boolean isStopped;

    /** An operation that a worker repeats. It returns the name under which it is counted. */
    @FunctionalInterface
    private interface Turn {
        String take(GrapeClient client, CollectionInfo collection, Random random);
    }

    /**
     * @param endpoints node endpoints
     * @param points number of points, which are overwritten repeatedly
     * @param perSecond rate of the writer and of the reader
     */
    SoakLoad(List<String> endpoints, int points, int perSecond) {
        this.endpoints = endpoints;
        this.points = points;
        for (ErrorCode code : ErrorCode.values()) {
            asked.put(code, new LongAdder());
            errors.put(code, new LongAdder());
        }
        workers = List.of(
                worker("writer", perSecond, this::write),
                worker("reader", perSecond, this::read),
                worker("scanner", Math.max(1, perSecond / 10), this::scan),
                worker("visitor", 1, this::visit));
    }

    /** Creates the collection and inserts the initial points. */
    void fill() {
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN);
            Random random = new Random(1);
            PointBatch batch = new PointBatch(DIMENSION);
            for (int id = 0; id < points; id++) {
                batch.add(id, vector(random));
                if (batch.size() == BATCH || id == points - 1) {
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
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build());
    }

    private Thread worker(String name, int perSecond, Turn turn) {
        return new Thread(() -> work(name.hashCode(), perSecond, turn), "soak-" + name);
    }

    private void work(int seed, int perSecond, Turn turn) {
        Random random = new Random(seed);
        long stepNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.collection(COLLECTION);
            long nextNs = System.nanoTime();
            while (!isStopped) {
                try {
                    String kind = turn.take(client, collection, random);
                    done.increment();
                    count(kind);
                } catch (GrapeException refused) {
                    errors.get(refused.code()).increment();
                }
                nextNs = Math.max(nextNs + stepNs, System.nanoTime() - TimeUnit.SECONDS.toNanos(1));
                while (!isStopped && System.nanoTime() - nextNs < 0) {
                    LockSupport.parkNanos(nextNs - System.nanoTime());
                }
            }
        } catch (GrapeException unreachable) {
            errors.get(unreachable.code()).increment();
        }
    }

    private void count(String kind) {
        synchronized (doneByKind) {
            doneByKind.computeIfAbsent(kind, any -> new LongAdder()).increment();
        }
    }

    private static float[] vector(Random random) {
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
            PointBatch back = new PointBatch(DIMENSION);
            for (long id : ids) {
                back.add(id, vector(random));
            }
            client.upsert(collection, back);
            return "delete and write back";
        }
        if (choice == 1) {
            try {
                client.upsert(
                        collection,
                        new PointBatch(DIMENSION)
                                .add(random.nextInt(points), vector(random))
                                .ifAbsent());
            } catch (GrapeException refused) {
                if (refused.code() != ErrorCode.VERSION_MISMATCH) {
                    throw refused;
                }
                asked.get(refused.code()).increment();
            }
            return "conditional write";
        }
        PointBatch batch = new PointBatch(DIMENSION);
        int first = random.nextInt(points - BATCH);
        for (int i = 0; i < BATCH; i++) {
            batch.add(first + i, vector(random), new byte[random.nextInt(64)]);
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
                SearchOptions options = SearchOptions.DEFAULT.denying(random.nextInt(points));
                client.search(collection, vector(random), K, consistency, options);
                yield "filtered search";
            }
            default -> {
                client.search(collection, vector(random), K, consistency);
                yield "search";
            }
        };
    }

    private String scan(GrapeClient client, CollectionInfo collection, Random random) {
        CollectionClient whole = client.on(collection);
        return switch (random.nextInt(3)) {
            case 0 -> {
                whole.count(Consistency.LOCAL);
                yield "count";
            }
            case 1 -> {
                whole.scrollPage(ScrollCursor.START, 50, false, Consistency.LOCAL);
                yield "scroll";
            }
            default -> {
                whole.searchBatch(
                        new float[][] {vector(random), vector(random)}, K, SearchOptions.DEFAULT, Consistency.LOCAL);
                yield "batch search";
            }
        };
    }

    /** Opens a new session, requests the status or occasionally creates and drops a collection, and disconnects. */
    private String visit(GrapeClient unused, CollectionInfo collection, Random random) {
        try (GrapeClient visitor = connect()) {
            if (random.nextInt(5) != 0) {
                visitor.status();
                return "visit";
            }
            String name = "visit-" + random.nextInt(3);
            CollectionInfo made = visitor.createCollection(name, 4, Metric.DOT);
            visitor.upsert(made, new PointBatch(4).add(1, new float[] {1, 2, 3, 4}));
            visitor.dropCollection(name);
            return "create and drop collection";
        }
    }

    /** Returns the number of completed operations. */
    long done() {
        return done.sum();
    }

    /** Returns a summary of the completed operations by kind. */
    String kinds() {
        synchronized (doneByKind) {
            StringBuilder text = new StringBuilder();
            doneByKind.forEach((kind, times) -> text.append(text.isEmpty() ? "" : ", ")
                    .append(times.sum())
                    .append(' ')
                    .append(kind));
            return text.toString();
        }
    }

    /** Returns a summary of the expected or unexpected errors by code, or "none". */
    String errors(boolean isAsked) {
        StringBuilder text = new StringBuilder();
        (isAsked ? asked : errors).forEach((code, times) -> {
            if (times.sum() > 0) {
                text.append(text.isEmpty() ? "" : ", ")
                        .append(times.sum())
                        .append(' ')
                        .append(code);
            }
        });
        return text.isEmpty() ? "none" : text.toString();
    }

    boolean hasErrors() {
        return errors.values().stream().anyMatch(each -> each.sum() > 0);
    }

    @Override
    public void close() {
        isStopped = true;
        for (Thread worker : workers) {
            LockSupport.unpark(worker);
            try {
                worker.join(TIMEOUT.toMillis() * 2);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
