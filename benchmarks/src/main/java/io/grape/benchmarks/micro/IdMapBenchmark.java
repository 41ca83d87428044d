package io.grape.benchmarks.micro;

import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.id.RowIds;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures lookups in the id map of a store. Ids are drawn at random to defeat prefetching. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class IdMapBenchmark {
    private static final int SAMPLE_SIZE = 1 << 16;

    @Param({"65536", "1048576"})
    public int entries;

    private IdMap idMap;
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final long[] sampledIds = new long[SAMPLE_SIZE];
    private int next;

    /** Fills the map. */
    @Setup(Level.Trial)
    public void setUp() {
        DiskBudget budget = new DiskBudget(Long.MAX_VALUE / 2, path -> Long.MAX_VALUE / 2);
        idMap = IdMap.build(new NoRows(), 0, 2L * entries, budget, new ReaderPins());
        for (int row = 0; row < entries; row++) {
            idMap.setRow(row, idMap.beginUpdate(key.set(0, id(row))));
            idMap.endUpdate();
        }
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < SAMPLE_SIZE; i++) {
            sampledIds[i] = id(random.nextInt(entries));
        }
    }

    /** Returns a sparse id, as is typical of applications. */
    private static long id(int row) {
        return row * 1_000_003L;
    }

    private long nextId() {
        next = (next + 1) & (SAMPLE_SIZE - 1);
        return sampledIds[next];
    }

    @Benchmark
    public long chronicleMap() {
        idMap.get(key.set(0, nextId()), entry);
        return entry.row();
    }

    /** Looks up an absent id. */
    @Benchmark
    public boolean chronicleMapMiss() {
        return idMap.get(key.set(1, nextId()), entry);
    }

    /** Frees the map. */
    @TearDown(Level.Trial)
    public void tearDown() {
        idMap.close();
    }

    private static final class NoRows implements RowIds {
        @Override
        public long rowCount() {
            return 0;
        }

        @Override
        public void read(long row, PointKey target, RowEntry value) {
            throw new IndexOutOfBoundsException(row);
        }
    }
}
