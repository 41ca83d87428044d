package io.grape.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.platform.testing.Wait;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks bytes allocated per operation on the hot paths, using the JVM's per-thread allocation counter. Timing is
 * left to JMH.
 */
@Tag("extended")
class AllocationGateTest {
    /** Ratio of measured operations to warm-up operations. */
    private static final int WARM_UP_DIVISOR = 4;

    private static final int WINDOWS = 4;
    private static final int OPERATIONS = 200_000;
    /** Non-zero because reading the counter may itself allocate. */
    private static final double ALLOWED_BYTES = 0.01;

    private static final double INDEX_BYTES_PER_ENTRY = 40;

    private static long sink;
    private static byte[] retained = {};

    @Test
    void routingAllocatesNothing() {
        RouterBenchmark router = new RouterBenchmark();
        router.shards = 1024;
        router.setUp();
        assertAllocatesAtMost(router::hash, ALLOWED_BYTES);
        assertAllocatesAtMost(router::groupOf, ALLOWED_BYTES);
        assertAllocatesAtMost(router::shardEpochGroupAndLeader, ALLOWED_BYTES);
    }

    @Test
    void encodingCheckingAndDecodingAllocateNothing() {
        CodecBenchmark codec = new CodecBenchmark();
        codec.count = 16;
        codec.setUp();
        assertAllocatesAtMost(codec::encodeUpsert, ALLOWED_BYTES);
        assertAllocatesAtMost(codec::encodeAppend, ALLOWED_BYTES);
        assertAllocatesAtMost(codec::decodeUpsert, ALLOWED_BYTES);
        assertAllocatesAtMost(() -> codec.validateUpsert().value(), ALLOWED_BYTES);
        assertAllocatesAtMost(() -> codec.validateAppend().value(), ALLOWED_BYTES);
    }

    @Test
    void searchingAndAddingShortVectorsAllocateNothing() throws IOException {
        searchingAndAddingAllocateNothing(8, Metric.EUCLIDEAN);
    }

    @ParameterizedTest
    @CsvSource({"200, EUCLIDEAN", "200, DOT"})
    @Tag("slow")
    void searchingAndAddingAllocateNothing(int dimension, Metric metric) throws IOException {
        compileWritePath(metric);
        GraphBenchmark graph = new GraphBenchmark();
        graph.metric = metric;
        graph.points = 1_000;
        graph.dimension = dimension;
        graph.ef = 16;
        graph.setUp();
        try {
            awaitNoAllocation(graph::graphSearch);
            awaitNoAllocation(graph::graphSearchWithRowFilter);
            assertAllocatesAtMost(graph::add, ALLOWED_BYTES);
        } finally {
            graph.tearDown();
        }
    }

    /**
     * The thread that first requests C2 code for a class allocates the class's string constants, and on a busy machine
     * that happens late. A separate store is used, so that the measured one still has to grow.
     */
    private static void compileWritePath(Metric metric) throws IOException {
        GraphBenchmark graph = new GraphBenchmark();
        graph.metric = metric;
        graph.points = 100;
        graph.dimension = 8;
        graph.setUp();
        try {
            run(graph::add, 2 * OPERATIONS);
        } finally {
            graph.tearDown();
        }
    }

    @Test
    void raftCoreAllocatesNothing() {
        for (int entries : new int[] {1, 16, 256}) {
            CoreBenchmark core = new CoreBenchmark();
            core.entries = entries;
            core.electLeaders();
            assertAllocatesAtMost(core::proposeAppendAndCommit, OPERATIONS / (4 * entries), ALLOWED_BYTES);
            assertAllocatesAtMost(core::proposeSingleVoter, OPERATIONS / entries, ALLOWED_BYTES);
        }
    }

    /**
     * The log index grows by one chunk about every thousand entries and segments roll over, which amortises to a few
     * bytes per entry.
     */
    @Test
    void journalAllocatesOnlyForItsIndex() throws IOException {
        JournalBenchmark journal = new JournalBenchmark();
        journal.entries = 16;
        journal.setUp();
        try {
            assertAllocatesAtMost(journal::appendAndWrite, 4_000, 16 * INDEX_BYTES_PER_ENTRY);
        } finally {
            journal.tearDown();
        }
    }

    @Test
    void kernelsAllocateNothing() {
        KernelBenchmark kernels = new KernelBenchmark();
        kernels.dimension = 100;
        kernels.setUp();
        assertAllocatesAtMost(() -> (long) kernels.dot(), OPERATIONS, ALLOWED_BYTES);
        assertAllocatesAtMost(() -> (long) kernels.squaredDistance(), OPERATIONS, ALLOWED_BYTES);
        assertAllocatesAtMost(() -> (long) kernels.squaredDistanceBulk(), OPERATIONS, ALLOWED_BYTES);
    }

    @Test
    void idLookupAllocatesNothing() throws IOException {
        IdMapBenchmark maps = new IdMapBenchmark();
        maps.entries = 1_000;
        maps.setUp();
        try {
            assertAllocatesAtMost(maps::chronicleMap, OPERATIONS, ALLOWED_BYTES);
            assertAllocatesAtMost(() -> maps.chronicleMapMiss() ? 1 : 0, OPERATIONS, ALLOWED_BYTES);
        } finally {
            maps.tearDown();
        }
    }

    @Test
    void detectsAllocatingOperation() {
        assertThat(bytesPerOperation(() -> {
                    retained = new byte[(int) (sink & 15) + 16];
                    return retained.length;
                }))
                .isGreaterThan(16);
    }

    /** Compilation finishes in the background, which no number of warm-up calls ensures. */
    private static void awaitNoAllocation(LongSupplier operation) {
        Wait.until("a measurement without allocation", () -> {
            double bytes = bytesPerOperation(operation);
            System.out.println("Bytes per operation: " + bytes);
            return bytes <= ALLOWED_BYTES;
        });
    }

    private static void assertAllocatesAtMost(LongSupplier operation, double maxBytes) {
        assertThat(bytesPerOperation(operation)).as("bytes per operation").isLessThanOrEqualTo(maxBytes);
    }

    private static void assertAllocatesAtMost(LongSupplier operation, int operations, double maxBytes) {
        assertThat(minBytesPerOperation(operation, operations))
                .as("bytes per operation")
                .isLessThanOrEqualTo(maxBytes);
    }

    private static double bytesPerOperation(LongSupplier operation) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run(operation, OPERATIONS / WARM_UP_DIVISOR);
        long before = threads.getCurrentThreadAllocatedBytes();
        run(operation, OPERATIONS);
        return (double) (threads.getCurrentThreadAllocatedBytes() - before) / OPERATIONS;
    }

    /**
     * Returns the minimum over four measurement windows, for operations too slow to amortise sporadic JVM
     * allocations. Detects allocation on every operation, but may miss rare allocations.
     */
    private static double minBytesPerOperation(LongSupplier operation, int operations) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run(operation, operations / WARM_UP_DIVISOR);
        double minBytes = Double.POSITIVE_INFINITY;
        for (int window = 0; window < WINDOWS && minBytes > 0; window++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            run(operation, operations / WINDOWS);
            double bytes = threads.getCurrentThreadAllocatedBytes() - before;
            minBytes = Math.min(minBytes, bytes / (operations / WINDOWS));
        }
        return minBytes;
    }

    private static void run(LongSupplier operation, int times) {
        long sum = 0;
        for (int i = 0; i < times; i++) {
            sum += operation.getAsLong();
        }
        sink += sum;
    }
}
