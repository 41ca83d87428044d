package io.grape.engine.index;

import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * An entry of a BKD tree of numbers. The id sorts equal values nearly as ordered reads return them, so a page need not visit all
 * ties. The packed form is the value followed by the id in 6 big-endian bytes, which reaches Lucene's limit of 16 bytes.
 *
 * @param roundedId see {@link RowPosition#roundedId}
 */
record OrderKey(NumberKey value, long roundedId) {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final long ID_MASK = -1L >>> Short.SIZE;

    static long roundedId(StoreView view, int row, Row scratch) {
        return new RowPosition()
                .read(view, row, RowPosition.Order.ACROSS_KEYS, scratch)
                .roundedId();
    }

    static OrderKey unpack(byte[] packed) {
        return new OrderKey(NumberKey.unpack(packed), (long) LONGS.get(packed, Long.BYTES) & ID_MASK);
    }

    byte[] pack() {
        byte[] packed = Arrays.copyOf(value.pack(), 2 * Long.BYTES);
        LONGS.set(packed, Long.BYTES, (long) LONGS.get(packed, Long.BYTES) | roundedId);
        return packed;
    }

    /** Compares by value in the given direction, and then by ascending id. */
    int compare(OrderKey other, boolean descending) {
        int byValue = descending ? other.value.compareTo(value) : value.compareTo(other.value);
        return byValue != 0 ? byValue : Long.compare(roundedId, other.roundedId);
    }
}
