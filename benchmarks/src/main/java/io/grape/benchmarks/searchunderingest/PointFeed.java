package io.grape.benchmarks.searchunderingest;

import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.vectors.collection.VectorCollection;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Adds the rows of a dataset to a collection in order, using the row number as the point id. Not thread-safe. */
final class PointFeed {
    /** Points are added in bursts about 1 ms apart to mimic batched writes. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final VectorCollection collection;
    private final FloatRows rows;
    private final float[] row;
    private final UnsafeBuffer vector;
    private int addedCount;

    PointFeed(VectorCollection collection, FloatRows rows, int dimension) {
        this.collection = collection;
        this.rows = rows;
        this.row = new float[dimension];
        this.vector = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
    }

    /** Returns the number of points added so far. */
    int addedCount() {
        return addedCount;
    }

    void addUpTo(int count) {
        while (addedCount < count) {
            rows.read(addedCount, row);
            for (int i = 0; i < row.length; i++) {
                vector.putFloat(i * Float.BYTES, row[i], ByteOrder.LITTLE_ENDIAN);
            }
            collection.add(0, addedCount, 1, vector, 0, vector, 0, 0);
            addedCount++;
        }
    }

    /** Adds points at a fixed rate until stopped or until the total reaches {@code count}. */
    void addAtRate(int perSecond, int count, BooleanSupplier stopSignal) {
        long startNs = System.nanoTime();
        int first = addedCount;
        while (!stopSignal.getAsBoolean() && addedCount < count) {
            long due = first + (System.nanoTime() - startNs) * perSecond / TimeUnit.SECONDS.toNanos(1);
            addUpTo((int) Math.min(due, count));
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
