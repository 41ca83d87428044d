package io.grape.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.LongStream;

/**
 * Clients that run throughout an upgrade. Each repeats a round of requests and checks its results. None retries, so the
 * first failed request fails the test.
 */
final class UpgradeLoad implements AutoCloseable {
    static final String NATIVE = "native";
    static final String REST = "rest";
    static final String WORDS = "words";
    private static final String LEASES = "leases";
    private static final String TENANTS = "tenants";
    private static final int ROUNDS_PER_STEP = 6;

    private final LocalCluster cluster;
    private final GrapeClient client;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Worker> workers;

    /** Held during a round of REST requests, and fair so that a node can be drained between two. */
    private final Lock balancerLock = new ReentrantLock(true);

    /** Each round holds the read lock. */
    private final ReadWriteLock pauseLock = new ReentrantReadWriteLock(true);

    private final Set<Integer> balancedNodes;
    private volatile boolean isStopping;

    private interface Round {
        void run(long number) throws Exception;
    }

    private record Worker(AtomicLong rounds, Future<Void> result) {}

    UpgradeLoad(LocalCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
        this.balancedNodes = new TreeSet<>(cluster.nodeIds());
        CollectionSchema schema = CollectionSchema.of(2, Metric.DOT).withIndex("text", IndexType.TEXT);
        client.createCollection(NATIVE, schema.withExpiry("until"));
        client.createCollection(LEASES, schema.withExpiry("until"));
        client.createCollection(REST, schema);
        client.createCollection(TENANTS, schema.sharding(Sharding.BY_KEY));
        client.createCollection(WORDS, CollectionSchema.empty().withVector("words", VectorSpec.bm25()));
        this.workers = List.of(
                start(this::writeAndCount),
                start(this::changeCatalog),
                start(this::callRest),
                start(this::embedAndSearch));
    }

    private Worker start(Round round) {
        var rounds = new AtomicLong();
        Callable<Void> loop = () -> {
            while (!isStopping) {
                pauseLock.readLock().lock();
                try {
                    round.run(rounds.get());
                } finally {
                    pauseLock.readLock().unlock();
                }
                rounds.incrementAndGet();
            }
            return null;
        };
        return new Worker(rounds, threads.submit(loop));
    }

    /** Each round also writes a point that has expired, so that leaders of both releases propose deletions. */
    private void writeAndCount(long round) {
        CollectionClient points = client.collection(NATIVE);
        points.upsert(
                Point.of(2 * round, new float[] {1, round}, Map.of("text", "Straße nach İzmir " + round)),
                Point.of(2 * round + 1, new float[] {1, 0}, Map.of("until", "2000-01-01T00:00:00Z")));
        assertThat(points.count(Filter.field("text").text("nach")).points()).isEqualTo(round + 1);
        takeOverExpiredLease(client, round);
        addTenant(round);
    }

    /** The delete and the history succeed only from the activation on, and all replicas must agree on whether the delete does. */
    private void addTenant(long round) {
        CollectionClient tenant = client.collection(TENANTS).withShardKey(ShardKey.of(round));
        succeedsOrFailsWith(ErrorCode.UNKNOWN_SHARD_KEY, () -> tenant.delete(1));
        assertThat(tenant.upsert(Point.of(1, new float[] {1, 0})).inserted()).isOne();
        succeedsOrFailsWith(ErrorCode.UNSUPPORTED_VERSION, tenant::history);
    }

    private static void succeedsOrFailsWith(ErrorCode code, Runnable request) {
        try {
            request.run();
        } catch (GrapeException failure) {
            assertThat(failure.code()).as("%s", failure).isEqualTo(code);
        }
    }

    /** The insert succeeds only from the activation on, and all replicas must agree on whether it does. */
    static WriteResult takeOverExpiredLease(GrapeClient client, long id) {
        CollectionClient leases = client.collection(LEASES);
        leases.upsert(Point.of(id, new float[] {1, 0}, Map.of("until", "2000-01-01T00:00:00Z")));
        return leases.update(Update.upsert(Point.of(id, new float[] {0, 1})).mode(Update.Mode.INSERT_ONLY));
    }

    /** The vector records its analysis only from the activation on, and its earlier texts must still be found. */
    private void embedAndSearch(long round) {
        CollectionClient points = client.collection(WORDS);
        points.upsert(Point.of(round % 100).vector("words", Vector.text("adding " + round)));
        assertThat(countAdding(points)).isEqualTo(Math.min(round + 1, 100));
    }

    static int countAdding(CollectionClient points) {
        return points.query(QueryRequest.text("adding").using("words").limit(1000))
                .hits()
                .size();
    }

    private void changeCatalog(long round) {
        String name = "catalog-" + round;
        CollectionClient points = client.createCollection(name, 2, Metric.COSINE);
        points.upsert(LongStream.range(0, 10)
                .mapToObj(id -> Point.of(id, new float[] {1, id}, Map.of("n", id)))
                .toList());
        points.createIndex("n", IndexType.INTEGER);
        client.updateAliases(AliasAction.create("latest", name));
        client.dropCollection(name);
        client.undropCollection(name, name);
        assertThat(client.collection("latest").count().points()).isEqualTo(10);
        // How many dropped collections the catalog keeps changes at the activation.
        client.dropCollection(name);
    }

    /** Sends each round to the next node, as a load balancer does, so gateways and leaders of both releases meet. */
    private void callRest(long round) throws IOException, InterruptedException {
        balancerLock.lock();
        try {
            int node = List.copyOf(balancedNodes).get((int) (round % balancedNodes.size()));
            String points = cluster.httpUrl(node) + "/collections/" + REST + "/points";
            String point = "{\"points\": [{\"id\": %d, \"vector\": %s, \"payload\": {\"text\": \"new\"}}]}";
            send("PUT", points, point.formatted(round, "[1, 2]"), 200);
            send("POST", points + "/payload", """
                    {"payload": {"text": "seen"}, "filter": {"must": [{"key": "text", "match": {"text": "new"}}]}}""", 200);
            assertThat(send("POST", points + "/count", """
                    {"filter": {"must": [{"key": "text", "match": {"text": "seen"}}]}}""", 200)).contains("\"count\":" + (round + 1) + "}");
            send("POST", points + "/query", "{\"query\": [1, 2], \"limit\": 3}", 200);
            // Rejections must keep their status, whichever release detects them.
            send("PUT", points, point.formatted(round, "[1, 2, 3]"), 400);
            send("POST", points + "/payload", "{\"payload\": {\"a\": 1}, \"points\": [1000000000]}", 404);
            send(
                    "PUT",
                    cluster.httpUrl(node) + "/collections/" + REST,
                    "{\"vectors\": {\"size\": 1, \"distance\": \"Dot\"}}",
                    409);
        } finally {
            balancerLock.unlock();
        }
    }

    private String send(String method, String url, String body, int expectedStatus)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isEqualTo(expectedStatus);
        return response.body();
    }

    /** Adds a node to the targets of the REST client, or removes it once its requests have finished. */
    void setBalanced(int node, boolean isBalanced) {
        balancerLock.lock();
        try {
            if (isBalanced) {
                balancedNodes.add(node);
            } else {
                balancedNodes.remove(node);
            }
        } finally {
            balancerLock.unlock();
        }
    }

    /** Runs an action between the rounds of all clients. */
    void whilePaused(Runnable action) {
        pauseLock.writeLock().lock();
        try {
            action.run();
        } finally {
            pauseLock.writeLock().unlock();
        }
    }

    /** Waits for several more rounds of every client, and throws the failure of any that has stopped. */
    void awaitProgress() throws ExecutionException, InterruptedException {
        for (Worker worker : workers) {
            long target = worker.rounds().get() + ROUNDS_PER_STEP;
            Wait.until(
                    "more rounds",
                    () -> worker.result().isDone() || worker.rounds().get() >= target);
            if (worker.result().isDone()) {
                worker.result().get();
            }
        }
    }

    /** Stops the clients, and returns the number of points in {@link #NATIVE} that do not expire. */
    long finish() throws ExecutionException, InterruptedException {
        isStopping = true;
        for (Worker worker : workers) {
            worker.result().get();
        }
        return workers.getFirst().rounds().get();
    }

    @Override
    public void close() {
        isStopping = true;
        threads.close();
        http.close();
    }
}
