package io.grape.benchmarks.micro;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.client.CallbackClient;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.WriteCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the callback client on a cluster with three groups, all of which take part in every request. The nodes are
 * separate processes, so the allocation profiler sees only the client: the caller, its polling thread and its media
 * driver. JMH itself adds a few kilobytes to each iteration, and the teardown to the last one.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 10)
@Measurement(iterations = 3, time = 10)
@Fork(1)
public class ClientBenchmark {
    private static final int GROUPS = 3;
    private static final int POINTS = 16;
    private static final int WINDOW = 32;
    private static final long POLL_NS = 100_000;

    @Param("3")
    public int nodes;

    private final float[] vector = {1, 2, 3, 4};
    private final long[] ids = LongStream.range(0, POINTS).toArray();
    private final PointBatch batch = new PointBatch(vector.length);
    private final Window window = new Window();
    private Path directory;
    private BenchCluster cluster;
    private GrapeClient client;
    private CallbackClient callbacks;
    private CollectionInfo collection;

    @Setup
    public void setUp() throws IOException {
        directory = Files.createTempDirectory("grape-client-benchmark");
        cluster = BenchCluster.ofNodes(nodes)
                .set("groups", GROUPS)
                .syncPolicy("none")
                .start(directory);
        client = cluster.connect(config -> config.maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT));
        collection = client.createCollection("points", vector.length, Metric.EUCLIDEAN)
                .info();
        callbacks = client.callbacks(BenchCluster.TIMEOUT);
        for (long id : ids) {
            batch.add(id, vector);
        }
        int groups = client.bulk().upsert(collection, batch).positions().size();
        if (groups != GROUPS) {
            tearDown();
            throw new IllegalStateException("the batch spans " + groups + " groups, expected " + GROUPS);
        }
    }

    @TearDown
    public void tearDown() throws IOException {

        cluster.close();
        Directories.deleteRecursively(directory);
    }

    /** Upserts 16 points. */
    @Benchmark
    public void upsert() {
        window.await(callbacks.upsert(collection, batch, window));
    }

    /** Deletes 16 points. */
    @Benchmark
    public void delete() {
        window.await(callbacks.delete(collection, ids, window));
    }

    /** Finds the ten nearest points. */
    @Benchmark
    public void search() {
        window.await(callbacks.search(collection, vector, 10, Consistency.LINEARIZABLE, window));
    }

    /** Reads 16 points with their vectors. */
    @Benchmark
    public void get() {
        window.await(callbacks.get(collection, ids, true, Consistency.LINEARIZABLE, window));
    }

    /** Limits the requests in flight. A semaphore would allocate whenever the caller waits. */
    private static final class Window implements WriteCallback, SearchCallback, GetCallback {
        private final AtomicInteger inFlight = new AtomicInteger();
        private volatile @Nullable String failure;

        void await(boolean isSent) {
            if (!isSent || failure != null) {
                throw new IllegalStateException(isSent ? failure : "no request slot is free");
            }
            inFlight.incrementAndGet();
            while (inFlight.get() >= WINDOW) {
                LockSupport.parkNanos(POLL_NS);
            }
        }

        @Override
        public void onWritten(int groupId, long index, int changed, boolean duplicate) {
            inFlight.decrementAndGet();
        }

        @Override
        public void onHits(HitCursor hits) {
            inFlight.decrementAndGet();
        }

        @Override
        public void onPoints(PointCursor points) {
            inFlight.decrementAndGet();
        }

        @Override
        public void onError(GrapeException error) {
            failure = error.code() + ": " + error.getMessage();
            inFlight.decrementAndGet();
        }
    }
}
