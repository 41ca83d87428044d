package io.grape.vectors;

import static io.grape.vectors.search.RowPosition.PARTS;

import io.grape.vectors.search.RowPosition;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Sorts the positions of a range of rows. A comparator would be several times as slow, so it sorts longs that hold the leading bits
 * in which the positions differ, and repeats that among those that tie.
 */
final class PositionSort {
    private final long[] parts;

    /** Each has the index of a position in its low bits. */
    private final long[] keys;

    private final int indexBits;

    private PositionSort(int count) {
        this.parts = new long[count * PARTS];
        this.keys = new long[count];
        this.indexBits = Integer.SIZE - Integer.numberOfLeadingZeros(count);
    }

    /** Returns the indexes below {@code count} in the order of their positions, each of which is read once. */
    static int[] sort(int count, ObjIntConsumer<RowPosition> reader) {
        PositionSort sort = new PositionSort(count);
        RowPosition position = new RowPosition();
        for (int i = 0; i < count; i++) {
            reader.accept(position, i);
            position.copyTo(sort.parts, i * PARTS);
            sort.keys[i] = i;
        }
        sort.sort(0, count, 0);
        int[] order = new int[count];
        Arrays.setAll(order, sort::index);
        return order;
    }

    /** Sorts a range of keys whose positions are equal before a part. */
    private void sort(int from, int to, int part) {
        if (to - from < 2 || part == PARTS) {
            return;
        }
        long first = parts[index(from) * PARTS + part];
        long differing = 0;
        for (int i = from; i < to; i++) {
            differing |= parts[index(i) * PARTS + part] ^ first;
        }
        if (differing == 0) {
            sort(from, to, part + 1);
            return;
        }
        int commonBits = Long.numberOfLeadingZeros(differing);
        for (int i = from; i < to; i++) {
            // The shift to the right keeps the key positive.
            long leading = (parts[index(i) * PARTS + part] << commonBits) >>> 1;
            keys[i] = (leading & (-1L << indexBits)) | index(i);
        }
        Arrays.sort(keys, from, to);
        for (int start = from, end = from + 1; start < to; end++) {
            if (end == to || keys[end] >>> indexBits != keys[start] >>> indexBits) {
                sort(start, end, part);
                start = end;
            }
        }
    }

    private int index(int i) {
        return (int) (keys[i] & ((1L << indexBits) - 1));
    }
}
