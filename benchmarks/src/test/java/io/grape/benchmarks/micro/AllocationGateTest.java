package io.grape.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks bytes allocated per operation on the hot paths, using the JVM's per-thread allocation counter. Timing is
 * left to JMH.
 */
class AllocationGateTest {
    /** Ratio of measured operations to warm-up operations. */
    private static final int WARM_UP_PART = 4;

    private static final int WINDOWS = 4;
    private static final int OPERATIONS = 200_000;
    /** Non-zero because reading the counter may itself allocate. */
    private static final double ALLOWED_BYTES = 0.01;

    private static final double INDEX_BYTES_AN_ENTRY = 40;

    private static long sink;
    private static byte[] kept = {};

    @Test
    void routingAllocatesNothing() {
        RouterBenchmark router = new RouterBenchmark();
        router.shards = 1024;
        router.fill();
        assertAllocates(router::hash, ALLOWED_BYTES);
        assertAllocates(router::groupOf, ALLOWED_BYTES);
        assertAllocates(router::shardEpochGroupAndLeader, ALLOWED_BYTES);
    }

    @Test
    void encodingCheckingAndDecodingAllocateNothing() {
        CodecBenchmark codec = new CodecBenchmark();
        codec.count = 16;
        codec.encode();
        assertAllocates(codec::encodeUpsert, ALLOWED_BYTES);
        assertAllocates(codec::encodeAppend, ALLOWED_BYTES);
        assertAllocates(codec::decodeUpsert, ALLOWED_BYTES);
        assertAllocates(() -> codec.checkUpsert().value(), ALLOWED_BYTES);
        assertAllocates(() -> codec.checkAppend().value(), ALLOWED_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"8, EUCLIDEAN", "200, EUCLIDEAN", "200, DOT"})
    void searchingAndAddingAllocateNothing(int dimension, Metric metric) throws IOException {
        GraphBenchmark graph = new GraphBenchmark();
        graph.metric = metric;
        graph.points = 1_000;
        graph.dimension = dimension;
        graph.beam = 16;
        graph.fill();
        try {
            assertAllocates(graph::graphSearch, ALLOWED_BYTES);
            assertAllocates(graph::graphSearchOfHalf, ALLOWED_BYTES);
            assertAllocates(graph::graphSearchWithoutSome, ALLOWED_BYTES);
            assertAllocates(graph::searchAmongSome, ALLOWED_BYTES);
            assertAllocates(graph::add, ALLOWED_BYTES);
        } finally {
            graph.remove();
        }
    }

    @Test
    void theConsensusCoreAllocatesNothing() {
        for (int entries : new int[] {1, 16, 256}) {
            CoreBenchmark core = new CoreBenchmark();
            core.entries = entries;
            core.elect();
            assertAllocates(core::proposeAppendAndCommit, OPERATIONS / (4 * entries), ALLOWED_BYTES);
            assertAllocates(core::proposeAlone, OPERATIONS / entries, ALLOWED_BYTES);
        }
    }

    /**
     * The log index grows by one chunk about every thousand entries and segments roll over, which amortises to a few
     * bytes per entry.
     */
    @Test
    void theJournalAllocatesNoMoreThanItsIndex() throws IOException {
        JournalBenchmark journal = new JournalBenchmark();
        journal.entries = 16;
        journal.open();
        try {
            assertAllocates(journal::appendAndWrite, 4_000, 16 * INDEX_BYTES_AN_ENTRY);
        } finally {
            journal.remove();
        }
    }

    @Test
    void kernelsAllocateNothing() {
        KernelBenchmark kernels = new KernelBenchmark();
        kernels.dimension = 100;
        kernels.fill();
        assertAllocates(() -> (long) kernels.dot(), OPERATIONS, ALLOWED_BYTES);
        assertAllocates(() -> (long) kernels.squaredDistance(), OPERATIONS, ALLOWED_BYTES);
        assertAllocates(() -> (long) kernels.squaredDistanceOfAll(), OPERATIONS, ALLOWED_BYTES);
    }

    @Test
    void lookingAnIdUpAllocatesNothing() throws IOException {
        IdMapBenchmark maps = new IdMapBenchmark();
        maps.entries = 1_000;
        maps.fill();
        try {
            assertAllocates(maps::chronicleMap, OPERATIONS, ALLOWED_BYTES);
            assertAllocates(() -> maps.chronicleMapMiss() ? 1 : 0, OPERATIONS, ALLOWED_BYTES);
        } finally {
            maps.remove();
        }
    }

    @Test
    void theGateSeesAnAllocation() {
        assertThat(bytesPerOperation(() -> {
                    kept = new byte[(int) (sink & 15) + 16];
                    return kept.length;
                }))
                .isGreaterThan(16);
    }

    private static void assertAllocates(LongSupplier operation, double atMost) {
        assertThat(bytesPerOperation(operation)).as("bytes per operation").isLessThanOrEqualTo(atMost);
    }

    private static void assertAllocates(LongSupplier operation, int operations, double atMost) {
        assertThat(leastBytesPerOperation(operation, operations))
                .as("bytes per operation")
                .isLessThanOrEqualTo(atMost);
    }

    private static double bytesPerOperation(LongSupplier operation) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run(operation, OPERATIONS / WARM_UP_PART);
        long before = threads.getCurrentThreadAllocatedBytes();
        run(operation, OPERATIONS);
        return (double) (threads.getCurrentThreadAllocatedBytes() - before) / OPERATIONS;
    }

    /**
     * Returns the minimum over four measurement windows, for operations too slow to amortise sporadic JVM
     * allocations. Detects allocation on every operation, but may miss rare allocations.
     */
    private static double leastBytesPerOperation(LongSupplier operation, int operations) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run(operation, operations / WARM_UP_PART);
        double least = Double.POSITIVE_INFINITY;
        for (int window = 0; window < WINDOWS && least > 0; window++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            run(operation, operations / WINDOWS);
            double bytes = threads.getCurrentThreadAllocatedBytes() - before;
            least = Math.min(least, bytes / (operations / WINDOWS));
        }
        return least;
    }

    private static void run(LongSupplier operation, int times) {
        long sum = 0;
        for (int i = 0; i < times; i++) {
            sum += operation.getAsLong();
        }
        sink += sum;
    }
}
