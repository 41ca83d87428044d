package io.grape.benchmarks.micro;

import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the distance kernel selected for this machine, scoring one query against rows that fit in the CPU cache. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class KernelBenchmark {
    private static final int ROWS = 64;

    @Param({"100", "384"})
    public int dimension;

    private final float[] scores = new float[ROWS];
    private MemorySegment query;
    private MemorySegment rows;
    private int stride;
    private int next;

    /** Generates a random query and random rows. */
    @Setup(Level.Trial)
    public void setUp() {
        Kernels.startProbe().join();
        Arena arena = Arena.ofAuto();
        stride = Kernels.strideBytes(dimension);
        query = arena.allocate(stride, Kernels.ROW_ALIGNMENT_BYTES);
        rows = arena.allocate((long) ROWS * stride, Kernels.ROW_ALIGNMENT_BYTES);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < dimension; i++) {
            query.setAtIndex(ValueLayout.JAVA_FLOAT, i, (float) random.nextDouble());
            for (int row = 0; row < ROWS; row++) {
                rows.set(ValueLayout.JAVA_FLOAT, (long) row * stride + i * 4L, (float) random.nextDouble());
            }
        }
    }

    private long nextRowOffset() {
        next = (next + 1) % ROWS;
        return (long) next * stride;
    }

    @Benchmark
    public float dot() {
        return Kernels.dot(query.address(), rows.address() + nextRowOffset(), stride);
    }

    @Benchmark
    public float squaredDistance() {
        return Kernels.squaredDistance(query.address(), rows.address() + nextRowOffset(), stride);
    }

    /** Scores all 64 rows in one call. */
    @Benchmark
    public float squaredDistanceBulk() {
        Kernels.squaredDistances(query.address(), rows.address(), stride, ROWS, scores);
        return scores[ROWS - 1];
    }
}
