package io.grape.vectors.id;

import net.openhft.chronicle.hash.serialization.SizeMarshaller;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;

/**
 * A Chronicle Map in native memory with a fixed capacity, using about 42 bytes per entry.
 *
 * <p>Chronicle Map tolerates some skew among its internal segments, and the map is resized well before it is full.
 * {@code put} and {@code get} do not allocate after warm-up.
 */
record IdTable(ChronicleMap<PointKey, RowEntry> map, long capacity) {
    /** Conservative size of an entry, as charged to the store's budget. */
    static final long BYTES_PER_ENTRY = 48;

    private static final double MAX_BLOAT = 2.0;

    static IdTable create(long capacity) {
        ChronicleMap<PointKey, RowEntry> map = ChronicleMapBuilder.of(PointKey.class, RowEntry.class)
                .name("grape-ids")
                .keyReaderAndDataAccess(PointKeyCodec.INSTANCE, new PointKeyAccess())
                .keySizeMarshaller(SizeMarshaller.constant(LongPairAccess.BYTES))
                .valueReaderAndDataAccess(RowEntryCodec.INSTANCE, new RowEntryAccess())
                .valueSizeMarshaller(SizeMarshaller.constant(LongPairAccess.BYTES))
                // The store closes the map, and still uses it during JVM shutdown.
                .skipCloseOnExitHook(true)
                .checksumEntries(false)
                .putReturnsNull(true)
                .maxBloatFactor(MAX_BLOAT)
                .entries(capacity)
                .create();
        return new IdTable(map, capacity);
    }

    /** Adds the rows from {@code from} up to {@code to} in order, so that the latest row of each point wins. */
    void putRows(RowIds rows, long from, long to, PointKey key, RowEntry entry) {
        for (long row = from; row < to; row++) {
            rows.read(row, key, entry);
            map.put(key, entry);
        }
    }
}
