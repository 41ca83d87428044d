package io.grape.vectors.kernel;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The scalar implementations of {@link Kernels}. They copy their operands to arrays, because reading a memory segment
 * element by element is slow until C2 has compiled the loop, and they round exactly as {@link SimdKernels} does.
 * Thread-safe. A thread allocates only for operands that are larger than any it has had before.
 */
final class ArrayKernels {
    private static final int LANES = SimdSupport.VECTOR_BYTES / Float.BYTES;
    private static final int SHORT_LANES = SimdSupport.VECTOR_BYTES / Short.BYTES;
    private static final ValueLayout FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout CHAR = ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ThreadLocal<Operands> OPERANDS = ThreadLocal.withInitial(Operands::new);

    private ArrayKernels() {}

    /** One thread's copies of up to three operands. Each is valid until its slot is loaded again. */
    private static final class Operands {
        final float[] laneSums = new float[LANES];
        final byte[] laneMaxima = new byte[TokenScan.LANES];
        private final float[][] floats = new float[2][0];
        private final char[][] words = new char[3][0];
        private final long[][] longs = new long[2][0];
        private final byte[][] bytes = new byte[2][0];

        float[] floats(int slot, long address, int count) {
            if (floats[slot].length < count) {
                floats[slot] = new float[count];
            }
            MemorySegment.copy(AddressSpace.ALL, FLOAT, address, floats[slot], 0, count);
            return floats[slot];
        }

        char[] words(int slot, long address, int count) {
            if (words[slot].length < count) {
                words[slot] = new char[count];
            }
            MemorySegment.copy(AddressSpace.ALL, CHAR, address, words[slot], 0, count);
            return words[slot];
        }

        long[] longs(int slot, long address, int count) {
            if (longs[slot].length < count) {
                longs[slot] = new long[count];
            }
            MemorySegment.copy(AddressSpace.ALL, LONG, address, longs[slot], 0, count);
            return longs[slot];
        }

        byte[] bytes(int slot, long address, int count) {
            if (bytes[slot].length < count) {
                bytes[slot] = new byte[count];
            }
            MemorySegment.copy(AddressSpace.ALL, ValueLayout.JAVA_BYTE, address, bytes[slot], 0, count);
            return bytes[slot];
        }
    }

    @HotPath
    static float row(int operation, long a, float aScale, long b, float bScale, int bytes) {
        Operands operands = OPERANDS.get();
        int length = bytes / Float.BYTES;
        return sum(
                operation,
                operands.floats(0, a, length),
                aScale,
                operands.floats(1, b, length),
                bScale,
                length,
                operands.laneSums);
    }

    @HotPath
    static void fourRows(boolean isDot, long query, long rows, int bytes, int quarter, float[] out) {
        Operands operands = OPERANDS.get();
        int length = bytes / Float.BYTES;
        float[] x = operands.floats(0, query, length);
        for (int row = 0; row < Kernels.ROWS_PER_ITERATION * quarter; row++) {
            float[] y = operands.floats(1, rows + (long) row * bytes, length);
            out[row] = sum(isDot ? Kernels.DOT : Kernels.SQUARED, x, 1, y, 1, length, operands.laneSums);
        }
    }

    @HotPath
    static void maxSim(int operation, long queries, long vectors, int dimension, int count, float[] best) {
        Operands operands = OPERANDS.get();
        float[] stored = operands.floats(0, vectors, count * dimension);
        float[] sums = operands.laneSums;
        for (int first = 0; first < best.length; first += LANES) {
            float[] block = operands.floats(1, queries + (long) first * dimension * Float.BYTES, LANES * dimension);
            for (int vector = 0; vector < count; vector++) {
                Arrays.fill(sums, 0);
                for (int i = 0; i < LANES * dimension; i++) {
                    int lane = i & (LANES - 1);
                    float x = stored[vector * dimension + i / LANES];
                    if (operation == Kernels.DOT) {
                        sums[lane] = multiplyAdd(x, block[i], sums[lane]);
                    } else if (operation == Kernels.SQUARED) {
                        sums[lane] = multiplyAdd(x - block[i], x - block[i], sums[lane]);
                    } else {
                        sums[lane] += Math.abs(x - block[i]);
                    }
                }
                for (int lane = 0; lane < LANES; lane++) {
                    best[first + lane] =
                            Math.max(best[first + lane], operation == Kernels.DOT ? sums[lane] : -sums[lane]);
                }
            }
        }
    }

    /** Keeps one sum per SIMD lane, and adds the lanes as a tree. */
    @HotPath
    private static float sum(
            int operation, float[] x, float xScale, float[] y, float yScale, int length, float[] sums) {
        for (int lane = 0; lane < LANES; lane++) {
            sums[lane] = 0;
        }
        for (int i = 0; i < length; i++) {
            int lane = i & (LANES - 1);
            if (operation == Kernels.DOT) {
                sums[lane] = multiplyAdd(x[i], y[i], sums[lane]);
            } else if (operation == Kernels.SQUARED) {
                float difference = x[i] * xScale - y[i] * yScale;
                sums[lane] = multiplyAdd(difference, difference, sums[lane]);
            } else {
                sums[lane] += Math.abs(x[i] - y[i]);
            }
        }
        for (int half = LANES / 2; half > 0; half >>= 1) {
            for (int lane = 0; lane < half; lane++) {
                sums[lane] += sums[lane + half];
            }
        }
        return sums[0];
    }

    @HotPath
    private static float multiplyAdd(float a, float b, float sum) {
        return SimdSupport.HAS_FMA ? Math.fma(a, b, sum) : a * b + sum;
    }

    @HotPath
    static void int4Query(long weights, int bytes, long[] codes, int offset, int count, int[] sums) {
        Operands operands = OPERANDS.get();
        int length = bytes / Short.BYTES;
        char[] query = operands.words(0, weights, 4 * length);
        for (int code = 0; code < count; code++) {
            sums[code] = weightedSum(operands.words(1, codes[code] + offset, length), query, length);
        }
    }

    @HotPath
    private static int weightedSum(char[] words, char[] weights, int length) {
        int sum = 0;
        for (int i = 0; i < length; i++) {
            int word = words[i];
            int first = i + 3 * (i & -SHORT_LANES);
            sum += (short) (word * weights[first]
                    + (word >> 4) * weights[first + SHORT_LANES]
                    + (word >> 8) * weights[first + 2 * SHORT_LANES]
                    + (word >> 12) * weights[first + 3 * SHORT_LANES]);
        }
        return sum;
    }

    @HotPath
    static int int4Weights(long code, long mask, int bytes, long weights) {
        Operands operands = OPERANDS.get();
        int length = bytes / Short.BYTES;
        char[] out = operands.words(0, weights, 4 * length);
        char[] words = operands.words(1, code, length);
        char[] used = operands.words(2, mask, length);
        int sum = 0;
        for (int i = 0; i < length; i++) {
            for (int nibble = 0, previous = 0; nibble < 4; nibble++) {
                int weight = used[i] == 0 ? 0 : 2 * ((words[i] >> (4 * nibble)) & 15) - 15;
                out[i + 3 * (i & -SHORT_LANES) + nibble * SHORT_LANES] = (char) (weight - 16 * previous);
                sum += weight;
                previous = weight;
            }
        }
        MemorySegment.copy(out, 0, AddressSpace.ALL, CHAR, weights, 4 * length);
        return sum;
    }

    @HotPath
    static void bitPlanes(long planes, int bytes, long[] codes, int count, int[] products) {
        Operands operands = OPERANDS.get();
        int length = bytes / Long.BYTES;
        long[] query = operands.longs(0, planes, 3 * length);
        for (int code = 0; code < count; code++) {
            long[] signs = operands.longs(1, codes[code], length);
            for (int i = 0; i < length; i++) {
                products[code] += Long.bitCount(signs[i] & query[i])
                        + 2 * Long.bitCount(signs[i] & query[length + i])
                        - 4 * Long.bitCount(signs[i] & query[2 * length + i]);
            }
        }
    }

    @HotPath
    static void hadamard(float[] vector, int start, int size) {
        for (int half = 1; half < size; half <<= 1) {
            for (int pair = 0; pair < size / 2; pair++) {
                int i = start + pair + (pair & -half);
                float a = vector[i];
                float b = vector[i + half];
                vector[i] = a + b;
                vector[i + half] = a - b;
            }
        }
    }

    @HotPath
    static int fastScan(long table, long block, int codeBytes, float scale, float shift, float limit) {
        int rows = FastScan.BLOCK_ROWS;
        int bytes = codeBytes * rows;
        Operands operands = OPERANDS.get();
        byte[] entries = operands.bytes(0, table, 2 * bytes);
        byte[] codes = operands.bytes(1, block, bytes);
        float[] terms = operands.floats(0, block + bytes, 2 * rows);
        int ruledOut = 0;
        for (int row = 0; row < rows; row++) {
            int lane = FastScan.laneOf(row, rows);
            int sum = 0;
            for (int group = 0; group < 2 * codeBytes; group++) {
                sum += entries[FastScan.entriesOf(group) + (codes[group / 2 * rows + lane] >> (group % 2 * 4) & 15)];
            }
            float factor = terms[rows + row];
            if (factor > 0 && terms[row] - factor * (sum * scale + shift) > limit) {
                ruledOut |= 1 << row;
            }
        }
        return ruledOut;
    }

    @HotPath
    static void countSlices(long block, char[] slices, int[] weightEnds, long[] counts) {
        Operands operands = OPERANDS.get();
        int words = SliceScan.WORDS;
        Arrays.fill(counts, 0);
        for (int run = 0, i = 0; run < weightEnds.length; run++) {
            int first = run / SliceScan.WEIGHTS * Byte.SIZE * words;
            int end = first + Byte.SIZE * words;
            System.arraycopy(counts, first + words, counts, first, end - first - words);
            Arrays.fill(counts, end - words, end, 0);
            for (; i < weightEnds[run]; i++) {
                long[] slice = operands.longs(0, block + (long) slices[i] * SliceScan.SLICE_BYTES, words);
                for (int word = 0; word < words; word++) {
                    long carry = i % 2 == 0 ? slice[word] : ~slice[word];
                    for (int bit = first + word; bit < end && carry != 0; bit += words) {
                        counts[bit] ^= carry;
                        carry &= ~counts[bit];
                    }
                }
            }
        }
    }

    @HotPath
    static void compareCounts(long[] counts, long terms, float scale, float shift, float limit, long[] ruledOut) {
        int rows = SliceScan.BLOCK_ROWS;
        float[] values = OPERANDS.get().floats(0, terms, 2 * rows);
        Arrays.fill(ruledOut, 0);
        for (int row = 0; row < rows; row++) {
            int position = SliceScan.bitOf(row);
            int sum = 0;
            for (int bit = 0; bit < counts.length / SliceScan.WORDS; bit++) {
                sum += (int) (counts[bit * SliceScan.WORDS + position / Long.SIZE] >>> position & 1)
                        << (bit % Byte.SIZE);
            }
            if (values[rows + row] > 0 && values[row] - values[rows + row] * (sum * scale + shift) > limit) {
                ruledOut[row / Long.SIZE] |= 1L << row;
            }
        }
    }

    @HotPath
    static void maxSigns(long table, long tokens, int codeBytes, int count, float step, float[] best) {
        int groupBytes = TokenScan.GROUP_ENTRIES * TokenScan.LANES;
        Operands operands = OPERANDS.get();
        byte[] entries = operands.bytes(0, table, 2 * codeBytes * groupBytes);
        Arrays.fill(best, Float.NEGATIVE_INFINITY);
        for (int token = 0; token < count; token++) {
            long code = tokens + token * (codeBytes + 2L * Float.BYTES);
            byte[] signs = operands.bytes(1, code, codeBytes);
            float[] terms = operands.floats(0, code + codeBytes, 2);
            for (int query = 0; query < TokenScan.LANES; query++) {
                int lane = FastScan.laneOf(query, TokenScan.LANES);
                int sum = 0;
                for (int group = 0; group < 2 * codeBytes; group++) {
                    int bits = (signs[group >> 1] >> ((group & 1) * TokenScan.GROUP_DIMENSIONS)) & 15;
                    sum += entries[group * groupBytes + bits * TokenScan.LANES + lane];
                }
                float score = step * terms[1] * sum + terms[0];
                best[query] = 0 + (score < best[query] ? best[query] : score);
            }
        }
    }

    @HotPath
    static int maxCentroids(long table, long numbers, int count) {
        byte[] best = OPERANDS.get().laneMaxima;
        Arrays.fill(best, Byte.MIN_VALUE);
        for (int token = 0; token < count; token++) {
            int number = AddressSpace.ALL.get(ValueLayout.JAVA_CHAR_UNALIGNED, numbers + 2L * token);
            byte[] entry = OPERANDS.get().bytes(0, table + (long) number * best.length, best.length);
            for (int lane = 0; lane < best.length; lane++) {
                best[lane] = (byte) Math.max(best[lane], entry[lane]);
            }
        }
        int sum = 0;
        for (byte value : best) {
            sum += value;
        }
        return sum;
    }

    @HotPath
    static void unpackLevels(int[] words, int count, int highOffset, float highScale, long levels) {
        float[] values = OPERANDS.get().floats(0, levels, CodeTiles.NIBBLES * count);
        for (int nibble = 0; nibble < CodeTiles.NIBBLES; nibble++) {
            for (int i = 0; i < count; i++) {
                int low = (words[i] >>> (4 * nibble) & 0xF) - CodeTiles.ZERO_LEVEL;
                int high = (words[highOffset + i] >>> (4 * nibble) & 0xF) - CodeTiles.ZERO_LEVEL;
                values[nibble * count + i] = high * highScale + low;
            }
        }
        MemorySegment.copy(values, 0, AddressSpace.ALL, FLOAT, levels, CodeTiles.NIBBLES * count);
    }

    @HotPath
    static void multiplyTile(long queries, long targets, int dimension, float[] sums) {
        int lanes = CodeTiles.QUERIES / 2;
        float[] x = OPERANDS.get().floats(0, queries, dimension * lanes);
        float[] y = OPERANDS.get().floats(1, targets, dimension * CodeTiles.TILE_TARGETS);
        Arrays.fill(sums, 0);
        for (int i = 0; i < dimension; i++) {
            for (int target = 0; target < CodeTiles.TILE_TARGETS; target++) {
                for (int lane = 0; lane < lanes; lane++) {
                    int out = target * lanes + lane;
                    sums[out] = multiplyAdd(x[i * lanes + lane], y[i * CodeTiles.TILE_TARGETS + target], sums[out]);
                }
            }
        }
    }

    @HotPath
    static void keepNearest(
            float[] sums, float[] queries, int[] limits, float[] targets, int first, int k, int[] results) {
        int width = CodeTiles.QUERIES;
        for (int query = 0; query < width; query++) {
            for (int target = first; target < Math.min(limits[query], first + CodeTiles.TILE_TARGETS); target++) {
                int terms = CodeTiles.TERMS * target;
                float sum = sums[(target - first) * width / 2 + query % (width / 2)];
                float rounded = sum + CodeTiles.ROUNDER - CodeTiles.ROUNDER;
                float product = query < width / 2 ? sum - rounded : rounded / CodeTiles.HIGH_SCALE;
                float centered = product + (queries[2 * width + query] + targets[terms + 2]);
                float distance =
                        centered * (queries[query] * targets[terms]) + (queries[width + query] + targets[terms + 1]);
                int result = (Float.floatToRawIntBits(Math.abs(distance)) | CodeTiles.INDEX_MASK) - target;
                for (int rank = query; rank < k * width; rank += width) {
                    int kept = results[rank];
                    results[rank] = Math.min(kept, result);
                    result = Math.max(kept, result);
                }
            }
        }
    }

    @HotPath
    static long gridSums(float[] vector, int from, int to, float inverseStep, float scale) {
        int products = 0;
        int squares = 0;
        for (int i = from; i < to; i++) {
            int doubled = 2 * Math.clamp(Kernels.round(vector[i] * inverseStep + 7.5f), 0, 15) - 15;
            products += doubled * Kernels.round(vector[i] * scale);
            squares += doubled * doubled;
        }
        return ((long) products << Integer.SIZE) + squares;
    }

    @HotPath
    static void fletcher(long address, int bytes, long[] sums) {
        int lanes = SimdSupport.VECTOR_BYTES / Long.BYTES;
        int length = bytes / Long.BYTES;
        long[] words = OPERANDS.get().longs(0, address, length);
        Arrays.fill(sums, 0);
        for (int i = 0; i < length; i++) {
            int lane = i & (lanes - 1);
            sums[lane] += words[i];
            sums[lanes + lane] += sums[lane];
            sums[2 * lanes + lane] += words[i] >>> Integer.SIZE;
            sums[3 * lanes + lane] += sums[2 * lanes + lane];
        }
    }
}
