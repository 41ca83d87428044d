package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;

/**
 * {@link LaneKernel} while {@link Kernels} says that the other one is not compiled yet, then the one that is chosen. Both give
 * the same bits, so nobody sees the change. Owned by one thread.
 */
final class StartingKernel implements DistanceKernel {
    private final DistanceKernel before = new LaneKernel();

    @HotPath
    @Override
    public void dot(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        if (Kernels.isWarm()) {
            Kernels.chosen().dot(query, rows, rowsOffset, strideBytes, rowCount, out);
        } else {
            before.dot(query, rows, rowsOffset, strideBytes, rowCount, out);
        }
    }

    @HotPath
    @Override
    public void squaredDistance(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        if (Kernels.isWarm()) {
            Kernels.chosen().squaredDistance(query, rows, rowsOffset, strideBytes, rowCount, out);
        } else {
            before.squaredDistance(query, rows, rowsOffset, strideBytes, rowCount, out);
        }
    }

    @HotPath
    @Override
    public float dot(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        return Kernels.isWarm()
                ? Kernels.chosen().dot(query, rows, rowOffset, strideBytes)
                : before.dot(query, rows, rowOffset, strideBytes);
    }

    @HotPath
    @Override
    public float squaredDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        return Kernels.isWarm()
                ? Kernels.chosen().squaredDistance(query, rows, rowOffset, strideBytes)
                : before.squaredDistance(query, rows, rowOffset, strideBytes);
    }
}
