package io.grape.benchmarks.growth;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.benchmarks.vectors.data.VectorSets;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionClient;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One synthetic collection on an otherwise idle node, and the requests to it. A tenant, a user and a document have the
 * same number of points at any size, so the results of a request do not grow with the collection. Not thread-safe.
 */
final class QueryWorkload {
    static final int NODE = 1;
    static final int TOKENS = 32;

    private static final int TENANT_POINTS = 200;
    private static final int USER_POINTS = 20;
    private static final int DOCUMENT_POINTS = 5;
    private static final int TEXT_WORDS = 30;
    private static final int QUERY_WORDS = 8;
    private static final int MIN_REQUESTS = 3;
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    /** The median latency and the mean rows read of a request. */
    record Cost(double medianMs, double rowsRead) {}

    private final BenchCluster cluster;
    private final String name;
    private final int points;
    private final int dimension;
    private final LatentVectors vectors;
    private final SplittableRandom random = new SplittableRandom(1);
    private int documents;
    private long requests;

    private QueryWorkload(BenchCluster cluster, String prefix, int points, int dimension) {
        this.cluster = cluster;
        this.name = prefix + points;
        this.points = points;
        this.dimension = dimension;
        this.vectors = new LatentVectors(dimension);
        this.documents = points / DOCUMENT_POINTS;
    }

    /** Loads chunks of documents. {@code user} and {@code source} have no index, as most frameworks create none. */
    static QueryWorkload loadChunks(BenchCluster cluster, int points, int dimension) {
        var workload = new QueryWorkload(cluster, "chunks", points, dimension);
        workload.load(
                CollectionSchema.empty()
                        .withVector("dense", VectorSpec.dense(dimension, Metric.COSINE))
                        .withVector("words", VectorSpec.bm25())
                        .withIndex("tenant", IndexType.KEYWORD)
                        .withIndex("document", IndexType.KEYWORD)
                        .withIndex("time", IndexType.INTEGER)
                        .withIndex("stars", IndexType.INTEGER),
                workload::chunk);
        return workload;
    }

    /** Loads the points for {@link QueryKind#MULTI_VECTOR}. */
    static QueryWorkload loadMultiVectors(BenchCluster cluster, int points, int dimension) {
        var workload = new QueryWorkload(cluster, "tokens", points, dimension);
        workload.load(
                CollectionSchema.empty().withVector("tokens", VectorSpec.multi(dimension, Metric.COSINE)),
                id -> Point.of(id).vector("tokens", Vector.multi(workload.tokens(id))));
        return workload;
    }

    private void load(CollectionSchema schema, LongFunction<Point> point) {
        CollectionClient collection = cluster.client().createCollection(name, schema);
        int batch = BenchCollection.BATCH_POINTS;
        Load.serial(number -> collection.upsert(LongStream.range(number * batch, Math.min(points, (number + 1) * batch))
                        .mapToObj(point)
                        .toList()))
                .runRequests(Math.ceilDiv(points, batch))
                .requireSuccess();
    }

    private Point chunk(long id) {
        String text = VectorSets.syntheticText(id, TEXT_WORDS);
        return Point.of(id)
                .vector("dense", vector(id))
                .vector("words", Vector.text(text))
                .payload(Map.of(
                        "text", text,
                        "tenant", "t" + id / TENANT_POINTS,
                        "user", "u" + id / USER_POINTS,
                        "document", "d" + id / DOCUMENT_POINTS,
                        "source", "d" + id / DOCUMENT_POINTS,
                        "time", id,
                        "stars", id % 5));
    }

    private float[] vector(long row) {
        float[] vector = new float[dimension];
        vectors.read(row, vector);
        return vector;
    }

    private float[][] tokens(long id) {
        return LongStream.range(id * TOKENS, (id + 1) * TOKENS)
                .mapToObj(this::vector)
                .toArray(float[][]::new);
    }

    /** Waits until the payload indexes are up to date. */
    void awaitPayloadIndexes() {
        CollectionClient collection = cluster.client().collection(name);
        Await.until(
                "the payload indexes",
                BenchCluster.TIMEOUT,
                () -> collection.describe().unindexedPayloads() == 0);
    }

    /** Repeats the reads of unindexed fields until the node decides to index both, and waits for those indexes. */
    void awaitAutomaticIndexes() {
        CollectionClient collection = cluster.client().collection(name);
        Await.until("automatic indexes", BenchCluster.TIMEOUT, () -> {
            send(QueryKind.NEAREST_UNINDEXED);
            send(QueryKind.GROUPS_UNINDEXED);
            return collection.describe().automaticIndexes().containsAll(List.of("user", "source"));
        });
        awaitPayloadIndexes();
    }

    /** Sends requests one at a time until either limit is reached. Deletes also stop at 1 % of the points. */
    Cost measure(QueryKind kind, int maxRequests, double maxSeconds) {
        int limit = kind.isDelete() ? Math.min(maxRequests, points / DOCUMENT_POINTS / 100) : maxRequests;
        double rowsBefore = rowsRead();
        DoubleStream.Builder latenciesMs = DoubleStream.builder();
        long startNs = System.nanoTime();
        int sent = 0;
        while (sent < limit && (sent < MIN_REQUESTS || System.nanoTime() - startNs < maxSeconds * 1e9)) {
            latenciesMs.add(send(kind));
            sent++;
        }
        return new Cost(Report.median(latenciesMs.build().toArray()), (rowsRead() - rowsBefore) / sent);
    }

    private double rowsRead() {
        return cluster.scrape(NODE).sum("grape_rows_read_total");
    }

    /** Returns the latency in milliseconds. */
    private double send(QueryKind kind) {
        requests++;
        String json = VARIABLE.matcher(kind.body).replaceAll(variable -> valueOf(variable.group(1)));
        JsonNode body = JsonMapper.shared().readTree(json.replace('\'', '"'));
        String url = cluster.processes().httpUrl(NODE) + "/collections/" + name + kind.route;
        long startNs = System.nanoTime();
        JsonHttp.call("POST", url, body);
        return (System.nanoTime() - startNs) / 1e6;
    }

    /**
     * Deletes take documents from the end, and other requests refer to the first half, so each finds its points. Filter
     * values repeat as late as possible, because the node caches their matches.
     */
    private String valueOf(String variable) {
        int half = points / 2;
        return switch (variable) {
            case "id" -> String.valueOf(random.nextInt(half));
            case "vector" -> Arrays.toString(vector(-requests));
            case "tokens" -> Arrays.deepToString(tokens(-requests));
            case "words" ->
                "{'model': 'qdrant/bm25', 'text': '" + VectorSets.syntheticText(random.nextInt(half), QUERY_WORDS)
                        + "'}";
            case "tenant" -> "'t" + requests % (half / TENANT_POINTS) + "'";
            case "user" -> "'u" + requests % (half / USER_POINTS) + "'";
            case "lastDocument" -> "'d" + --documents + "'";
            default -> throw new IllegalArgumentException("unknown variable " + variable);
        };
    }
}
