package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * What {@link PanamaKernel} computes, bit by bit, in loops over arrays: a sum for each lane of the vectors, folded as
 * {@link LaneSum} does.
 *
 * <p>It is for the time before the Vector API is compiled: these loops are a hundred times as fast when interpreted, and
 * compiled in a tenth of the time. Owned by one thread, because of its scratch.
 */
final class LaneKernel implements DistanceKernel {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int LANES = Kernels.vectorBytes() / Float.BYTES;

    /** Their sums stay in registers. Vectors have four lanes at least. */
    private static final int LANES_AT_A_TIME = 4;

    private final float[] lanes = new float[LANES];
    private float[] queryFloats = {};
    private float[] rowFloats = {};

    @HotPath
    @Override
    public void dot(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        int floats = load(query, strideBytes);
        for (int row = 0; row < rowCount; row++) {
            out[row] = dotOf(rows, rowsOffset + (long) row * strideBytes, floats);
        }
    }

    @HotPath
    @Override
    public void squaredDistance(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        int floats = load(query, strideBytes);
        for (int row = 0; row < rowCount; row++) {
            out[row] = squaredDistanceOf(rows, rowsOffset + (long) row * strideBytes, floats);
        }
    }

    @HotPath
    @Override
    public float dot(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        return dotOf(rows, rowOffset, load(query, strideBytes));
    }

    @HotPath
    @Override
    public float squaredDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        return squaredDistanceOf(rows, rowOffset, load(query, strideBytes));
    }

    @HotPath
    private float dotOf(MemorySegment rows, long offset, int floats) {
        float[] q = queryFloats;
        float[] r = rowFloats;
        MemorySegment.copy(rows, FLOAT, offset, r, 0, floats);
        for (int lane = 0; lane < LANES; lane += LANES_AT_A_TIME) {
            float a = 0;
            float b = 0;
            float c = 0;
            float d = 0;
            for (int i = lane; i < floats; i += LANES) {
                a = Math.fma(r[i], q[i], a);
                b = Math.fma(r[i + 1], q[i + 1], b);
                c = Math.fma(r[i + 2], q[i + 2], c);
                d = Math.fma(r[i + 3], q[i + 3], d);
            }
            keep(lane, a, b, c, d);
        }
        return fold(lanes);
    }

    @HotPath
    private float squaredDistanceOf(MemorySegment rows, long offset, int floats) {
        float[] q = queryFloats;
        float[] r = rowFloats;
        MemorySegment.copy(rows, FLOAT, offset, r, 0, floats);
        for (int lane = 0; lane < LANES; lane += LANES_AT_A_TIME) {
            float a = 0;
            float b = 0;
            float c = 0;
            float d = 0;
            for (int i = lane; i < floats; i += LANES) {
                float ofA = r[i] - q[i];
                float ofB = r[i + 1] - q[i + 1];
                float ofC = r[i + 2] - q[i + 2];
                float ofD = r[i + 3] - q[i + 3];
                a = Math.fma(ofA, ofA, a);
                b = Math.fma(ofB, ofB, b);
                c = Math.fma(ofC, ofC, c);
                d = Math.fma(ofD, ofD, d);
            }
            keep(lane, a, b, c, d);
        }
        return fold(lanes);
    }

    @HotPath
    private void keep(int lane, float a, float b, float c, float d) {
        lanes[lane] = a;
        lanes[lane + 1] = b;
        lanes[lane + 2] = c;
        lanes[lane + 3] = d;
    }

    @HotPath
    private static float fold(float[] sums) {
        for (int half = LANES / 2; half > 0; half /= 2) {
            for (int lane = 0; lane < half; lane++) {
                sums[lane] += sums[lane + half];
            }
        }
        return sums[0];
    }

    @HotPath
    private int load(MemorySegment query, int strideBytes) {
        int floats = strideBytes / Float.BYTES;
        if (queryFloats.length < floats) {
            grow(floats);
        }
        MemorySegment.copy(query, FLOAT, 0, queryFloats, 0, floats);
        return floats;
    }

    private void grow(int floats) {
        queryFloats = new float[floats];
        rowFloats = new float[floats];
    }
}
