package io.grape.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.model.update.Updates;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bound holds without escape analysis, so the code need not be compiled. */
@Tag("extended")
class UpsertAllocationTest {
    private static final int VECTOR_BYTES = UpsertCodecBenchmark.POINTS * UpsertCodecBenchmark.DIMENSION * Float.BYTES;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void codecsAllocateAtMostFiveTimesTheVectors(boolean named) throws Exception {
        UpsertCodecBenchmark benchmark = new UpsertCodecBenchmark();
        benchmark.named = named;
        benchmark.setUp();

        assertThat(benchmark.rest()).isEqualTo(benchmark.grpc());
        assertThat(Updates.points(benchmark.rest().getFirst())).hasSize(UpsertCodecBenchmark.POINTS);
        assertThat(allocatedPerVectorByte(benchmark::rest)).as("REST").isLessThanOrEqualTo(5);
        assertThat(allocatedPerVectorByte(benchmark::grpc)).as("gRPC").isLessThanOrEqualTo(5);
    }

    private static double allocatedPerVectorByte(Callable<?> upsert) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rounds = 10;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < rounds; i++) {
            upsert.call();
        }
        return (double) (threads.getCurrentThreadAllocatedBytes() - before) / rounds / VECTOR_BYTES;
    }
}
